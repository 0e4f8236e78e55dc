package io.tidemark.cli.load;

import io.tidemark.cli.client.MachineZone;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputFormat;
import io.tidemark.cli.input.InputOptions;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Reads a file as its earlier loads did. Checkpoints know a file only by the hashes of its records, so under a rule that
 * has changed since, the file would be written again. Where a file meets such a rule, this class also tries the old one,
 * and takes the reading of which the checkpoints know more.
 *
 * @param reader checks the file with the given options
 */
record FirstReading(Function<InputOptions, CheckedFile> reader, LoadHistory history, boolean again) {
    CheckedFile find(InputOptions options) {
        CheckedFile checked = inOneZone(options);
        if (!checked.content().usesMachineZone()) {
            return checked;
        }
        ZoneId zone = MachineZone.require();
        // Up to release 0.12.0, Java has read TZ, and has taken GMT+2 for +02:00.
        ZoneId ofJava = ZoneId.systemDefault();
        if (history.isEmpty() || ofJava.getRules().equals(zone.getRules())) {
            return checked;
        }
        return Comparison.furtherLoaded(checked, history, () -> inOneZone(options.withZone(ofJava)));
    }

    private CheckedFile inOneZone(InputOptions options) {
        CheckedFile checked = despiteRefusals(options);
        if (history.isEmpty()) {
            return checked;
        }
        InputOptions read = checked.content().options();
        boolean hasQuotedCells = checked.content().hasQuotedCellsBetweenTabs();
        boolean needsNewerRule = checked.content().needsNewerRule();
        if ((hasQuotedCells || needsNewerRule) && !Comparison.continuesAnEnd(checked, history)) {
            if (hasQuotedCells) {
                for (InputFormat format : List.of(InputFormat.TSV, InputFormat.CSV, InputFormat.LOG)) {
                    checked = furtherLoaded(checked, read.withFormat(format));
                }
            }
            if (needsNewerRule) {
                // In a followed log, the old rule raises a doubt, which needs the decision to be only a warning.
                InputOptions settled =
                        read.isFollowed() ? read.keeping(checked.content().decision()) : read;
                for (long lines : earlierLines(settled)) {
                    checked = furtherLoaded(checked, settled.withEarlierLines(lines));
                }
            }
        }
        // Release 0.5.0 has joined JSON objects to other records. With --again, the user wants what new options give.
        List<InputOptions> readings = checked.content().isLogWithObjects() ? read.asEarlierReleases() : List.of();
        for (InputOptions earlier : readings.stream().limit(again ? 1 : 2).toList()) {
            checked = furtherLoaded(checked, earlier);
        }
        InputOptions chosen = checked.content().options();
        return checked.content().isFiltered()
                ? Comparison.furtherLoaded(checked, history, () -> withLoadedUnfiltered(chosen))
                : checked;
    }

    private CheckedFile furtherLoaded(CheckedFile checked, InputOptions other) {
        return Comparison.furtherLoaded(checked, history, () -> reader.apply(other));
    }

    /** An earlier load may have accepted what is refused today. */
    private CheckedFile despiteRefusals(InputOptions options) {
        try {
            return reader.apply(options);
        } catch (InputException.OtherFile e) {
            try {
                return withLoadedUnfiltered(options);
            } catch (InputException other) {
                throw other.line() > e.line() ? other : e;
            }
        } catch (InputException.MixedQuotes e) {
            return withLoadedQuotes(options, e.firstLineWithQuote()).orElseThrow(() -> e);
        }
    }

    /** Returns the reading with which an earlier load has passed the first quote of a file with tabs. */
    private Optional<CheckedFile> withLoadedQuotes(InputOptions options, long firstLineWithQuote) {
        Optional<CheckedFile> best = Optional.empty();
        long bestLines = firstLineWithQuote - 1;
        for (InputFormat format :
                history.isEmpty() ? List.<InputFormat>of() : List.of(InputFormat.TSV, InputFormat.CSV)) {
            Optional<CheckedFile> reading = tryReading(options.withFormat(format));
            long lines =
                    reading.map(file -> Comparison.loadedLines(file, history)).orElse(0L);
            if (lines > bestLines) {
                best = reading;
                bestLines = lines;
            }
        }
        return best;
    }

    /**
     * Returns the lines at which a load by release 0.12.0 may have ended. The lines after it get today's rules. Later
     * checkpoints repeat that number, because a run forgets the oldest parts of a followed log.
     */
    private Set<Long> earlierLines(InputOptions options) {
        Set<Long> lines = new TreeSet<>();
        tryReading(options.withEarlierLines(Long.MAX_VALUE))
                .ifPresent(file -> lines.add(Comparison.loadedLines(file, history)));
        lines.addAll(history.earlierLines());
        lines.remove(0L);
        return lines;
    }

    private Optional<CheckedFile> tryReading(InputOptions options) {
        try {
            return Optional.of(reader.apply(options));
        } catch (InputException _) {
            return Optional.empty();
        }
    }

    /**
     * Up to release 0.9.0, a load wrote the aborted records of an export too, and up to 0.11.0 the headers and marks of
     * joined files. Its checkpoints know the file only with them, so they stay as far as that load has come.
     */
    private CheckedFile withLoadedUnfiltered(InputOptions options) {
        CheckedFile whole = reader.apply(options.withUnfiltered(Long.MAX_VALUE));
        return reader.apply(options.withUnfiltered(Comparison.loadedRecords(whole, history)));
    }
}
