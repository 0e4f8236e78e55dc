package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Prints the pages of a time range for {@code read}, with their warnings and the progress. Used once. */
final class RangePrinter {
    private static final Duration POLL_PAUSE = Duration.ofMillis(500);

    private final ApiClient api;
    private final RangePages.Selection selection;
    private final RecordPrinter printer;
    private final Optional<SearchHints> hints;
    private final HeldBackWarning heldBack;
    private final Optional<ReadPosition> position;
    private final PrintWriter err;
    private final int maxParallel;
    private final UncomparedWarning uncompared;

    private boolean hasGaps;
    private boolean isCompacted;
    private boolean isFirstQuery = true;
    private long printed;
    private boolean hasScannedLong;

    RangePrinter(
            ApiClient api,
            RangePages.Selection selection,
            RecordPrinter printer,
            Optional<SearchHints> hints,
            HeldBackWarning heldBack,
            Optional<ReadPosition> position,
            int maxParallel) {
        this.maxParallel = maxParallel;
        this.uncompared = new UncomparedWarning(selection.conditions());
        this.api = api;
        this.selection = selection;
        this.printer = printer;
        this.hints = hints;
        this.heldBack = heldBack;
        this.position = position;
        this.err = selection.conditions().spec.commandLine().getErr();
    }

    /** Returns whether records are missing in the output. */
    boolean hasGaps() {
        return hasGaps;
    }

    UncomparedWarning uncompared() {
        return uncompared;
    }

    /**
     * Returns the number of printed records.
     *
     * @param follows whether to go on after the present end
     */
    long print(Optional<String> firstToken, long limit, boolean follows) {
        try {
            read(selection, firstToken, limit, follows, this::print);
        } finally {
            uncompared.print();
        }
        return printed;
    }

    /** Prints the first or newest records by timestamp. In a compacted topic, the written order decides the state of a key. */
    long printByTime(long limit) {
        try {
            new TimeRanking(selection.query(), this::readForRanking, TimeRanking.MAX_BYTES).print(limit, this::print);
        } finally {
            uncompared.print();
        }
        return printed;
    }

    /** The records of a compacted topic are printed at once, so the ranking gets none and ends after one read. */
    private boolean readForRanking(ObjectNode query, long wanted, Predicate<List<ReadRecord>> ranking) {
        Predicate<List<ReadRecord>> sink = records -> {
            if (isCompacted) {
                return print(records);
            }
            return ranking.test(records);
        };
        boolean hasEnded = read(selection.forRanking(query), Optional.empty(), wanted, /* follows= */ false, sink);
        return hasEnded || isCompacted;
    }

    /** Reads up to the limit, or until the sink returns false. Returns whether it has come to the end of the range. */
    private boolean read(
            RangePages.Selection range,
            Optional<String> firstToken,
            long limit,
            boolean follows,
            Predicate<List<ReadRecord>> sink) {
        boolean knowsTheEnd = position.map(ReadPosition::endsAtNextEnd).orElse(true);
        boolean hasEnded = false;
        long count = 0;
        try (Progress progress = new Progress(err);
                RangePages pages = new RangePages(
                        api,
                        range,
                        position.flatMap(ReadPosition::token).or(() -> firstToken),
                        limit,
                        position.map(ReadPosition::seenBefore).orElse(Map.of()),
                        maxParallel)) {
            SplitProgress bytes = new SplitProgress(progress, err);
            position.filter(saved -> saved.token().isEmpty() && saved.hasPrinted())
                    .ifPresent(this::checkWithoutToken);
            boolean goesOn = true;
            while (goesOn) {
                Page page = pages.take(limit - count);
                isCompacted |= isFirstQuery && page.fields().compacted();
                List<ReadRecord> records =
                        page.records().subList(0, (int) Math.min(page.records().size(), limit - count));
                count += records.size();
                long read = count;
                boolean isCaughtUp = page.isCaughtUp();
                goesOn = page.nextToken().isPresent() && read < limit && (follows || !isCaughtUp || !knowsTheEnd);
                knowsTheEnd |= isCaughtUp;
                hasEnded = page.nextToken().isEmpty()
                        && records.size() == page.records().size();
                if (goesOn) {
                    pages.askAfter(page, limit - read, isCaughtUp && follows ? POLL_PAUSE : Duration.ZERO);
                }
                progress.clear();
                // A narrower query would count the same records again.
                if (isFirstQuery) {
                    uncompared.add(page.fields());
                }
                heldBack.add(page.heldBack());
                // A read that follows has no end, and the next program of a pipe can end this one.
                if ((isCaughtUp && follows) || (read > 0 && !Terminal.showsOutput())) {
                    hints.ifPresent(own -> own.print(read > 0));
                }
                // A run that is stopped inside a page has passed its losses, so they come first.
                pages.unseenLosses(page)
                        .forEach(lost -> reportLoss(lost.partitionId(), lost.fromOffset(), lost.toOffset() - 1));
                if (position.isPresent()) {
                    position.get().move(page, records, this::print);
                } else {
                    goesOn &= sink.test(records);
                }
                if (!hasScannedLong && goesOn && !isCaughtUp && records.size() < RangePages.PAGE_RECORDS) {
                    hasScannedLong = true;
                    KeyIndexHint.afterLongScan(api, selection.source(), selection.conditions())
                            .ifPresent(err::println);
                }
                if (!follows || pages.progress().isPresent()) {
                    progress.show(() -> "reading: " + read + " records"
                            + pages.progress().map(bytes::describe).orElse(""));
                }
            }
        }
        isFirstQuery = false;
        return hasEnded;
    }

    /** Returns true, as a sink that takes more. */
    private boolean print(List<ReadRecord> records) {
        printed += records.size();
        printer.print(records);
        records.stream()
                .filter(ReadRecord::isTooLarge)
                .forEach(record -> reportGap("partition " + record.partition() + ": the record at offset "
                        + record.offset() + " is too large for HTTP. Read it with a Kafka client."));
        return true;
    }

    /** Release 0.10.0 saved only offsets inside its first page. They show a trim of their own partitions, and no new topic. */
    private void checkWithoutToken(ReadPosition saved) {
        err.println("tidemark: " + saved.name()
                + " was saved during the first page of results, so it cannot show whether the topic"
                + " has been recreated since then. If it has, records are missing: delete that file,"
                + " and start again.");
        for (PartitionTail partition : PartitionTail.of(api, selection.source(), Map.of())) {
            Long seen = saved.seenBefore().get(partition.number());
            if (seen != null) {
                reportLoss(partition.number(), seen + 1, partition.start() - 1);
            } else if (partition.start() > 0) {
                err.println("tidemark: partition " + partition.number() + " begins at offset " + partition.start()
                        + ", and " + saved.name()
                        + " cannot show whether the records before it were deleted after the read began."
                        + " If they were, they are missing from the output.");
            }
        }
    }

    private void reportLoss(int partition, long first, long last) {
        if (first <= last) {
            reportGap("partition " + partition + ": "
                    + (first == last ? "offset " + first + " was" : "the offsets " + first + " to " + last + " were")
                    + " deleted before the read got that far");
        }
    }

    private void reportGap(String gap) {
        err.println("tidemark: " + gap);
        hasGaps = true;
    }
}
