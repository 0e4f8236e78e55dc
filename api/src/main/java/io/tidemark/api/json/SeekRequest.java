package io.tidemark.api.json;

import static io.tidemark.api.json.RequestBinder.invalid;

import io.tidemark.api.invocation.Change;
import io.tidemark.wire.Seek;
import java.time.Instant;
import java.util.Optional;

/**
 * A request to change where a subscription or a queue continues: at a time, or at an offset of one partition.
 *
 * @param timestampMs if present, {@code partition} and {@code offset} are ignored
 * @param isForwardOnly whether a partition stays as it is if it has passed the offset
 */
public record SeekRequest(
        Optional<Long> timestampMs, int partition, long offset, boolean isForwardOnly, SeekReport report) {
    public static SeekRequest read(String text) {
        Seek seek = RequestBinder.read(text, Seek.class);
        Optional<Long> timestampMs = seek.timestamp()
                .map(time -> TimestampParser.parse(time)
                        .orElseThrow(() -> invalid("timestamp", "is not a time: " + TimestampParser.EXPECTED)));
        boolean hasPosition = seek.partitionId().isPresent() || seek.offset().isPresent();
        if (timestampMs.isPresent() == hasPosition) {
            String problem = hasPosition ? "cannot be combined with partition_id or offset" : "is missing";
            throw invalid("timestamp", problem + ". Specify either a time, or partition_id and offset");
        }
        boolean validateOnly = seek.validateOnly().orElse(false);
        SeekReport report = new SeekReport(timestampMs.isPresent(), validateOnly, seek.allow());
        if (timestampMs.isPresent() && seek.forwardOnly()) {
            throw invalid("forward_only", "needs partition_id and offset");
        }
        if (timestampMs.isPresent()) {
            return new SeekRequest(timestampMs, 0, 0, /* isForwardOnly= */ false, report);
        }
        if (validateOnly) {
            throw invalid("validate_only", "needs timestamp");
        }
        return new SeekRequest(
                timestampMs,
                seek.partitionId().orElseThrow(() -> invalid("partition_id", "is missing")),
                seek.offset().orElseThrow(() -> invalid("offset", "is missing")),
                seek.forwardOnly(),
                report);
    }

    /** Describes the seek for the change log. */
    public Change logged() {
        return timestampMs
                .map(time -> Change.of("time", Instant.ofEpochMilli(time)))
                .orElseGet(() -> Change.of("partition", partition).with("offset", offset));
    }
}
