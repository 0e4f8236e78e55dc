package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * How far {@code read --cursor-file} has printed. The position is a page token, and the last offset of each partition
 * that the read has passed behind that token.
 *
 * <p><b>What must hold.</b> The position moves only after the output is flushed, so a later run leaves no gap. It is
 * saved at each end but a kill, also after Ctrl-C, and a file loses what the saved position does not count. So a later
 * run repeats nothing. The position has a token before the first record is printed, because only a token shows a trim
 * or a new topic.
 */
final class ReadPosition implements AutoCloseable {
    private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Ctrl-C waits until so many records are printed, at most. It says so after this time. */
    private static final int RECORDS_AT_ONCE = 100;

    private static final long QUIET_STOP_SECONDS = 2;

    private final PrintWriter err;
    private final CursorFile file;
    private final AppendedOutput output;
    private final boolean isResumed;
    private final Instant startedAt = Instant.now();
    private final Map<Integer, Long> seenBefore = new HashMap<>();
    private final Thread onStop = new Thread(this::saveAtStop, "save-cursor");
    private final Lock printing = new ReentrantLock(/* fair= */ true);

    // guarded by printing
    private final ObjectNode position;
    private Optional<Long> savedAtNanos = Optional.empty();
    private Optional<ObjectNode> written = Optional.empty();

    /**
     * @param options gets the saved options, and returns those that decide the records, by name. Both must be the same.
     * @param range gives the parameters of the API for the typed times
     */
    ReadPosition(
            Path path,
            Function<JsonNode, Map<String, String>> options,
            Supplier<Map<String, String>> range,
            AppendedOutput output,
            PrintWriter err) {
        this.err = err;
        this.output = output;
        this.file = new CursorFile(path, output);
        try {
            Optional<ObjectNode> saved = file.read();
            Map<String, String> typed = options.apply(
                    saved.orElseGet(JsonNodeFactory.instance::objectNode).path("typed"));
            saved.ifPresent(json -> requireSame(json.path("typed"), typed));
            saved.filter(json -> json.path("finished").asBoolean())
                    .ifPresent(json -> requireSameEnd(
                            json.at("/range/to").asText(), range.get().getOrDefault("to", "")));
            this.isResumed = saved.isPresent();
            this.position = saved.orElseGet(() -> {
                ObjectNode first = JsonNodeFactory.instance.objectNode().put("caught_up", true);
                typed.forEach(first.putObject("typed")::put);
                range.get().forEach(first.putObject("range")::put);
                return first;
            });
            position.path("seen")
                    .forEachEntry((partition, offset) -> seenBefore.put(Integer.valueOf(partition), offset.asLong()));
        } catch (RuntimeException e) {
            file.close();
            throw e;
        }
        Runtime.getRuntime().addShutdownHook(onStop);
    }

    private void requireSame(JsonNode saved, Map<String, String> typed) {
        typed.forEach((name, value) -> {
            if (!saved.path(name).asText().equals(value)) {
                throw new CommandFailure("The cursor file " + file.name() + " was created for another " + name + ": "
                        + (saved.path(name).asText().isEmpty()
                                ? "none"
                                : saved.path(name).asText())
                        + ". Repeat the original command, or use a new cursor file and a new output file.");
            }
        });
    }

    private void requireSameEnd(String saved, String present) {
        if (!saved.equals(present)) {
            throw new CommandFailure("The read of " + file.name() + " has already reached its --to, " + saved
                    + ", but --to now means " + present
                    + ". For a nightly export, omit --to, and use a new cursor file and a new output file.");
        }
    }

    Path name() {
        return file.name();
    }

    boolean isResumed() {
        return isResumed;
    }

    boolean hasPrinted() {
        return position.path("has_printed").asBoolean();
    }

    boolean isFinished() {
        return position.path("finished").asBoolean() && !endsEarly();
    }

    /** Returns whether the ends of the token were fixed before the time of {@code --to}. More records are then to come. */
    private boolean endsEarly() {
        return position.path("ends_early").asBoolean(isEndAhead());
    }

    private boolean isEndAhead() {
        return position.path("range").has("to")
                && Instant.parse(position.at("/range/to").asText()).isAfter(startedAt);
    }

    /** Returns false if the token only leads to the end of an earlier run, and this run must look at the present one too. */
    boolean endsAtNextEnd() {
        return position.path("caught_up").asBoolean() || (isCompleteAtNextEnd() && !endsEarly());
    }

    /** A read with an end is not finished while an open transaction holds back records that may be in its range. */
    private boolean isCompleteAtNextEnd() {
        return position.path("range").has("to") && !position.path("held_back").asBoolean();
    }

    Optional<String> token() {
        return Optional.ofNullable(position.path("token").textValue());
    }

    /** Returns the parameters of the API with the times of the first run. */
    Map<String, String> range() {
        Map<String, String> range = new LinkedHashMap<>();
        position.path("range").forEachEntry((name, value) -> range.put(name, value.asText()));
        return range;
    }

    /** Returns the last offset of each partition that an earlier run has passed. */
    Map<Integer, Long> seenBefore() {
        return seenBefore;
    }

    /** Prints the first records of a page, or all, and moves behind them. */
    void move(Page page, List<ReadRecord> records, Consumer<List<ReadRecord>> print) {
        // An empty page takes a step too, because it moves the token.
        int from = 0;
        do {
            int to = Math.min(records.size(), from + RECORDS_AT_ONCE);
            boolean isWhole = to == page.records().size();
            step(page, records.subList(from, to), isWhole, print);
            from = to;
        } while (from < records.size());
    }

    private void step(Page page, List<ReadRecord> records, boolean isWhole, Consumer<List<ReadRecord>> print) {
        printing.lock();
        try {
            if (page.fields().endOffsets().isPresent()) {
                position.put("held_back", !page.heldBack().isEmpty()).put("ends_early", isEndAhead());
            }
            page.token().ifPresent(token -> position.put("token", token).put("caught_up", false));
            if (savedAtNanos.isEmpty()) {
                save();
            }
            output.append(() -> print.accept(records));
            Map<Integer, Long> last = new HashMap<>();
            records.forEach(record -> last.put(record.partition(), record.offset()));
            if (isWhole) {
                page.passed().forEach((partition, offset) -> last.merge(partition, offset, Math::max));
                position.put("finished", page.isCaughtUp() && isCompleteAtNextEnd())
                        .put("token", page.nextToken().orElse(null))
                        .put("caught_up", page.isCaughtUp());
            }
            ObjectNode seen = position.put("has_printed", true).withObjectProperty("seen");
            last.forEach((partition, offset) -> seen.put(
                    partition.toString(),
                    Math.max(offset, seen.path(partition.toString()).asLong(-1))));
            if (System.nanoTime() - savedAtNanos.orElseThrow() > SAVE_NANOS) {
                save();
            }
        } finally {
            printing.unlock();
        }
    }

    private void save() {
        if (!written.equals(Optional.of(position))) {
            // After a failure, the output lacks records that the position counts. So nothing may be saved then.
            written = Optional.empty();
            output.save(() -> file.write(position));
            written = Optional.of(position.deepCopy());
        }
        savedAtNanos = Optional.of(System.nanoTime());
    }

    /** Keeps the lock, so that nothing more is printed until the process has ended. */
    @SuppressWarnings("LockNotBeforeTry")
    private void saveAtStop() {
        try {
            if (!printing.tryLock(QUIET_STOP_SECONDS, TimeUnit.SECONDS)) {
                err.println("tidemark: waiting for the output to accept a few more records."
                        + " After kill -9, the next run would repeat some records.");
                printing.lock();
            }
            saveAndRelease();
        } catch (CommandFailure e) {
            err.println("tidemark: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void saveAndRelease() {
        try (file) {
            if (written.isPresent()) {
                save();
            }
        }
    }

    @Override
    public void close() {
        printing.lock();
        try {
            saveAndRelease();
        } finally {
            printing.unlock();
            try {
                Runtime.getRuntime().removeShutdownHook(onStop);
            } catch (IllegalStateException processIsEnding) {
                // The hook finds nothing to save.
            }
        }
    }
}
