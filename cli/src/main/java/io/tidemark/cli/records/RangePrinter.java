package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Output;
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

    /** The last printed record of a read backwards, and the first one of another read. */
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
            place.filter(saved -> saved.token().isEmpty() && saved.hasPrinted()).ifPresent(this::checkWithoutToken);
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
            } else if (limit == 1 && place.filter(ReadPlace::isResumed).isEmpty()) {
                previous.flatMap(answer -> olderBehind(answer, pages)).ifPresent(this::warnOfOlder);
            }
        } catch (Output.ClosedException e) {
            place.ifPresent(ReadPlace::warnOfPipe);
            // A closed pipe ends the command with status 0, and a later run would not name the gap again.
            if (place.isEmpty() || !hasGaps) {
                throw e;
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
        } else {
            previous = previous.or(() -> records.stream().findFirst());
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
        return firstOf(newer, pages).filter(found -> found.offset() < answer.offset());
    }

    /** Looks between --from and the one record that was printed. On sorted data, no record has such a time. */
    private Optional<ReadRecord> olderBehind(ReadRecord answer, RangePages pages) {
        ObjectNode older = selection.query().deepCopy().without("follow");
        Instant time = Instant.ofEpochMilli(answer.timestampMs());
        if (!older.has("from") || !Instant.parse(older.path("from").asText()).isBefore(time)) {
            return Optional.empty();
        }
        if (older.path("order").asText().equalsIgnoreCase("partition")) {
            older.put("partition", answer.partition());
        }
        return firstOf(older.put("to", time.toString()), pages);
    }

    private static Optional<ReadRecord> firstOf(ObjectNode query, RangePages pages) {
        try {
            return pages.read(query, 1).records().stream().findFirst();
        } catch (CommandFailure onlyAWarningIsLost) {
            return Optional.empty();
        }
    }

    private void warnOfOlder(ReadRecord record) {
        err.println("tidemark: partition " + record.partition() + " is not sorted by time: offset " + record.offset()
                + " has the time " + Instant.ofEpochMilli(record.timestampMs())
                + ", which is nearer to --from than that"
                + " of the printed record. A partition is read in the order in which it was written.");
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
            reportLoss(
                    lost.path("partition_id").asInt(),
                    lost.path("from_offset").asLong(),
                    lost.path("to_offset").asLong() - 1);
        }
    }

    /** Release 0.10.0 saved only offsets inside its first page. They show a trim of their own partitions, and no new topic. */
    private void checkWithoutToken(ReadPlace saved) {
        err.println(
                "tidemark: " + saved.name() + " was saved inside the first page, so it cannot show whether the"
                        + " topic was created again since then. If it was, records are missing: delete that file, and start again.");
        for (PartitionTail partition : PartitionTail.of(api, selection.source(), selection.filter())) {
            Long seen = saved.seenBefore().get(partition.number());
            if (seen != null) {
                reportLoss(partition.number(), seen + 1, partition.start() - 1);
            } else if (partition.start() > 0) {
                err.println("tidemark: partition " + partition.number() + " begins at offset " + partition.start()
                        + ", and " + saved.name() + " cannot show whether the records before it were deleted after"
                        + " the read began. If they were, they are missing in the output.");
            }
        }
    }

    private void reportLoss(int partition, long first, long last) {
        if (first <= last) {
            reportGap("partition " + partition + ": "
                    + (first == last ? "offset " + first + " was" : "the offsets " + first + " to " + last + " were")
                    + " deleted during the read");
        }
    }

    private void reportGap(String gap) {
        err.println("tidemark: " + gap);
        hasGaps = true;
    }
}
