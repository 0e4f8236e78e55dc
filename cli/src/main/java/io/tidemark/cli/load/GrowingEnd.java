package io.tidemark.cli.load;

import io.tidemark.cli.client.Progress;
import io.tidemark.cli.input.FileBytes;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.LineEnds;
import io.tidemark.cli.input.RecordHashes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Reads on at the end of a loaded file, and writes what is appended in parts. It reads each new line only once. */
final class GrowingEnd {
    /** A record waits so long for others to share its part. Each part costs a checkpoint. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    /** A record of a log is complete if no line has followed it for so long. */
    static final Duration QUIET = Duration.ofSeconds(2);

    /** A service can print stack traces without a pause. What a record has after so long is written anyway. */
    private static final Duration MAX_OPEN = Duration.ofSeconds(10);

    /** The next part shows that this one is finished. Only a longer pause is worth a checkpoint of its own. */
    private static final Duration IDLE = Duration.ofSeconds(30);

    private static final long MAX_PART_BYTES = 8 << 20;
    private static final int MAX_PART_RECORDS = 50_000;

    private final CheckedFile file;
    private final Loader loader;
    private final LoadClock clock;
    private final Progress progress;
    private final RecordHashes hashes;
    private final List<InputRecord> collected = new ArrayList<>();
    private Prefix loaded;
    private Optional<InputRecord> open = Optional.empty();
    private boolean isLastHashedOpen;
    private boolean hasEnded;
    private long collectedBytes;
    private long written;
    private Instant firstCollectedAt = Instant.EPOCH;
    private Instant changedAt;

    /** When the first line of the open record arrived that is not written yet. */
    private Instant openedAt = Instant.EPOCH;

    /** Leaves the parser, which otherwise reads until the file ends. */
    private static final class Stop extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** The topic has all records of the checked file, which are those of {@code loaded}. */
    GrowingEnd(CheckedFile file, Prefix loaded, Loader loader, LoadClock clock, Progress progress) {
        this.file = file;
        this.hashes = new RecordHashes(file.hashes().salt());
        this.loaded = loaded;
        this.loader = loader;
        this.clock = clock;
        this.progress = progress;
        this.changedAt = clock.now();
    }

    /**
     * Returns when another run has continued the file, a line needs a new check, or {@code awaitMore} says false. The
     * caller must then load the file again, because records may be left.
     */
    void follow(BooleanSupplier awaitMore, Consumer<String> skippedRows) {
        try {
            read(awaitMore, skippedRows);
        } catch (Stop _) {
            progress.clear();
        }
    }

    private void read(BooleanSupplier awaitMore, Consumer<String> skippedRows) {
        try {
            file.content().follow(this::takeComplete, skippedRows, last -> {
                writeWhatIsDue(last);
                if (hasEnded) {
                    writeRest();
                    throw new Stop();
                }
                // After the end, one more read gets what has arrived during the pause.
                hasEnded = !awaitMore.getAsBoolean();
            });
            writePart();
        } catch (FileBytes.ChangedException e) {
            // The log was emptied, perhaps without a copy. Then only this run has its last lines.
            open.ifPresent(this::takeOpen);
            writePart();
            throw e;
        } catch (InputException e) {
            writePart();
            throw e;
        }
    }

    private void takeComplete(InputRecord record) {
        take(record);
        isLastHashedOpen = false;
        open = Optional.empty();
        if (collectedBytes >= MAX_PART_BYTES || collected.size() >= MAX_PART_RECORDS || hasLingered()) {
            writePart();
        }
    }

    private void takeOpen(InputRecord record) {
        take(record);
        isLastHashedOpen = true;
    }

    private boolean hasLingered() {
        return !collected.isEmpty() && clock.hasPassed(LINGER, firstCollectedAt);
    }

    private void take(InputRecord record) {
        if (isLastHashedOpen) {
            hashes.replaceLast(record);
        } else {
            hashes.add(record);
        }
        if (loaded.after(hashes.count(), record).isPresent()) {
            changedAt = clock.now();
            if (collected.isEmpty()) {
                firstCollectedAt = changedAt;
            }
            collected.add(record);
            collectedBytes += record.record().payloadBytes();
        }
    }

    private void writeWhatIsDue(Optional<InputRecord> last) {
        if (open.isEmpty()) {
            openedAt = clock.now();
        }
        if (!last.equals(open)) {
            open = last;
            changedAt = clock.now();
        }
        if (open.isPresent() && (clock.hasPassed(QUIET, changedAt) || clock.hasPassed(MAX_OPEN, openedAt))) {
            takeOpen(open.get());
            writePart();
            openedAt = clock.now();
        } else if (hasLingered()) {
            writePart();
        }
        if (clock.hasPassed(IDLE, changedAt) && !loader.checkpoints().history().isFinished(loaded.hash())) {
            loader.finish(loaded.hash());
        }
    }

    /** The caller's next pass over a long pipe can take more time than a process has after a signal. */
    private void writeRest() {
        FileBytes all = file.source().firstBytes(file.source().size());
        // A last line without an end can belong to the open record, and only that pass reads it.
        if (LineEnds.sizeOfWholeLines(all, file.content().options()) == all.size()) {
            open.ifPresent(this::takeOpen);
        }
        writePart();
    }

    private void writePart() {
        if (collected.isEmpty()) {
            return;
        }
        long first = hashes.count() - collected.size() + 1;
        Consumer<CheckedFile.RecordSink> records = sink -> {
            for (int i = 0; i < collected.size(); i++) {
                sink.accept(first + i, collected.get(i));
            }
        };
        InputSummary summary = requireKept();
        // Only the whole file shows whether a stored record is an earlier copy of its own.
        if (loader.checkpoints().history().childCount(Optional.of(loaded)) > 0
                || (summary.isExport()
                        && loader.doubledLine(file, records, 0, summary).isPresent())) {
            throw new Stop();
        }
        Part part = loader.begin(file, LoadHistory.STILL_GROWING, Optional.of(loaded), hashes, summary)
                .orElseThrow(Stop::new);
        written += loader.write(file, part, records);
        loaded = part.to();
        collected.clear();
        collectedBytes = 0;
        progress.show(() -> "following " + file.name() + ": wrote " + Report.count(written));
    }

    private InputSummary requireKept() {
        InputSummary.Builder builder = new InputSummary.Builder();
        collected.forEach(builder);
        InputSummary summary = builder.build(file.summary().format(), List.of(), List.of());
        FirstPass.requireFitsRequest(file, summary);
        loader.requireKept(file, summary);
        return summary;
    }
}
