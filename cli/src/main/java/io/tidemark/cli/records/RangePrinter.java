package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prints the pages of a time range for {@code read}, with their warnings and the progress. Used once. */
final class RangePrinter {
    private static final Duration POLL_PAUSE = Duration.ofMillis(500);

    private final ApiClient api;
    private final RangePages.Selection selection;
    private final RecordPrinter printer;
    private final Optional<SearchHints> hints;
    private final HeldBackWarning heldBack;
    private final Optional<ReadPlace> place;
    private final PrintWriter err;

    private Optional<ReadRecord> previous = Optional.empty();
    private boolean hasGaps;
    private boolean hasRisen;
    private boolean hasScannedLong;

    RangePrinter(
            ApiClient api,
            RangePages.Selection selection,
            RecordPrinter printer,
            Optional<SearchHints> hints,
            HeldBackWarning heldBack,
            Optional<ReadPlace> place) {
        this.api = api;
        this.selection = selection;
        this.printer = printer;
        this.hints = hints;
        this.heldBack = heldBack;
        this.place = place;
        this.err = selection.conditions().spec.commandLine().getErr();
    }

    /** Returns whether records are missing in the output. */
    boolean hasGaps() {
        return hasGaps;
    }

    /**
     * Returns the number of printed records.
     *
     * @param follows whether to go on after the present end
     */
    long print(Optional<String> firstToken, long limit, boolean follows, int maxParallel) {
        boolean knowsTheEnd = place.map(ReadPlace::endsAtNextEnd).orElse(true);
        UncomparedWarning uncompared = new UncomparedWarning(selection.conditions());
        long count = 0;
        try (Progress progress = new Progress(err);
                RangePages pages = new RangePages(
                        api, selection, place.map(ReadPlace::seenBefore).orElse(Map.of()), maxParallel)) {
            SplitProgress bytes = new SplitProgress(progress, err);
            pages.begin(place.flatMap(ReadPlace::token).or(() -> firstToken), limit);
            for (boolean goesOn = true; goesOn; ) {
                RecordPage page = pages.take(limit - count);
                List<ReadRecord> records =
                        page.records().stream().limit(limit - count).toList();
                long read = count += records.size();
                boolean isCaughtUp = page.fields().path("caught_up").asBoolean();
                goesOn = page.fields().has("next_page_token")
                        && read < limit
                        && (follows || !isCaughtUp || !knowsTheEnd);
                knowsTheEnd |= isCaughtUp;
                if (goesOn) {
                    pages.askAfter(page, limit - read, isCaughtUp && follows ? POLL_PAUSE : Duration.ZERO);
                }
                progress.clear();
                uncompared.add(page.fields());
                heldBack.add(page.fields());
                // A read that follows has no end, and the next program of a pipe can end this one.
                if ((isCaughtUp && follows) || (read > 0 && !Terminal.showsOutput())) {
                    hints.ifPresent(own -> own.print(read > 0));
                }
                // A run that is stopped inside a page has passed its losses, so they come first.
                reportLosses(page.fields());
                place.ifPresentOrElse(
                        saved -> saved.move(
                                page.fields(),
                                records,
                                records.size() == page.records().size(),
                                pages.passed(),
                                this::print),
                        () -> print(records));
                if (!hasScannedLong && goesOn && !isCaughtUp && records.size() < RangePages.PAGE_RECORDS) {
                    hasScannedLong = true;
                    KeyIndexHint.afterLongScan(api, selection.source(), selection.conditions())
                            .ifPresent(err::println);
                }
                if (!follows || pages.isSplit()) {
                    progress.show(() -> "reading: " + read + " records"
                            + pages.progress().map(bytes::describe).orElse(""));
                }
            }
            progress.clear();
            if (selection.isBackward() && limit == 1) {
                previous.flatMap(answer -> newerBefore(answer, pages)).ifPresent(this::warnIfTimeRises);
            }
        } finally {
            uncompared.print();
        }
        return count;
    }

    private void print(List<ReadRecord> records) {
        printer.print(records);
        records.stream()
                .filter(record -> record.flags().contains("too_large"))
                .forEach(record -> reportGap("partition " + record.partition() + ": the record at offset "
                        + record.offset() + " is too large for HTTP. Read it with a Kafka client."));
        if (selection.isBackward()) {
            records.forEach(this::warnIfTimeRises);
        }
    }

    /** One record cannot show that times rise. On sorted data, this looks only at the time that the read has searched. */
    private Optional<ReadRecord> newerBefore(ReadRecord answer, RangePages pages) {
        ObjectNode newer = selection
                .query()
                .deepCopy()
                .put("order", "partition")
                .put("partition", answer.partition())
                .put(
                        "from",
                        Instant.ofEpochMilli(answer.timestampMs()).plusMillis(1).toString());
        try {
            return pages.read(newer, 1).records().stream()
                    .findFirst()
                    .filter(found -> found.offset() < answer.offset());
        } catch (CommandFailure onlyAWarningIsLost) {
            return Optional.empty();
        }
    }

    private void warnIfTimeRises(ReadRecord record) {
        if (!hasRisen
                && previous.filter(last -> last.timestampMs() < record.timestampMs())
                        .isPresent()) {
            hasRisen = true;
            err.println("tidemark: partition " + record.partition() + " is not sorted by time: offset "
                    + record.offset() + " has a later time than a record that --newest puts before it."
                    + " --newest begins with the record that was written last, whatever its time is.");
        }
        previous = Optional.of(record);
    }

    private void reportLosses(JsonNode page) {
        for (JsonNode lost : page.path("lost")) {
            if (lost.path("from_offset").asLong() < lost.path("to_offset").asLong()) {
                reportGap("partition " + lost.path("partition_id") + ": the offsets from " + lost.path("from_offset")
                        + " to " + lost.path("to_offset") + " were deleted during the read");
            }
        }
    }

    private void reportGap(String gap) {
        err.println("tidemark: " + gap);
        hasGaps = true;
    }
}
