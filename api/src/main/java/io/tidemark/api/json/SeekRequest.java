package io.tidemark.api.json;

import io.tidemark.api.invocation.Change;
import java.time.Instant;
import java.util.List;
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
        JsonFieldReader body = JsonFieldReader.ofBody(
                text, List.of("timestamp", "partition_id", "offset", "forward_only", "validate_only", "allow"));
        Optional<Long> timestampMs = body.text("timestamp")
                .map(time -> TimestampParser.parse(time)
                        .orElseThrow(() -> body.invalid("timestamp", "is not a time: " + TimestampParser.EXPECTED)));
        Optional<Long> partition = body.number("partition_id", 0, Integer.MAX_VALUE);
        Optional<Long> offset = body.number("offset", 0, Long.MAX_VALUE);
        boolean hasPosition = partition.isPresent() || offset.isPresent();
        if (timestampMs.isPresent() == hasPosition) {
            String problem = hasPosition ? "cannot be combined with partition_id or offset" : "is missing";
            throw body.invalid("timestamp", problem + ": give either a time, or partition_id and offset");
        }
        boolean isForwardOnly = body.flag("forward_only").orElse(false);
        if (timestampMs.isPresent() && isForwardOnly) {
            throw body.invalid("forward_only", "needs partition_id and offset");
        }
        if (timestampMs.isPresent()) {
            return new SeekRequest(timestampMs, 0, 0, /* isForwardOnly= */ false, new SeekReport(body));
        }
        if (body.flag("validate_only").orElse(false)) {
            throw body.invalid("validate_only", "needs timestamp");
        }
        return new SeekRequest(
                timestampMs,
                body.required("partition_id", partition).intValue(),
                body.required("offset", offset),
                isForwardOnly,
                new SeekReport(body));
    }

    /** Describes the seek for the change log. */
    public Change logged() {
        return timestampMs
                .map(time -> Change.of("time", Instant.ofEpochMilli(time)))
                .orElseGet(() -> Change.of("partition", partition).with("offset", offset));
    }
}
