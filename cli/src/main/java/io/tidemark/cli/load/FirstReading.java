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
        if (checked.content().hasStrayQuote() && !options.isFollowed()) {
            // The quoting is valid only by chance if the rows between two quotes are whole.
            long lines = Math.max(1, Comparison.loadedLines(checked, history));
            checked = ifLoadedUpTo(lines, options.keepingStrayQuotes()).orElse(checked);
        }
        if (checked.content().hasAmbiguousLayout()) {
            checked = furtherLoaded(checked, checked.content().options().withOtherLayout());
        }
        InputOptions read = checked.content().options();
        boolean hasQuotedCells = checked.content().hasQuotedCellsBetweenTabs()
                || checked.content().hasStrayQuote();
        boolean differsFromRelease012 = checked.content().differsFromRelease012();
        if ((hasQuotedCells || differsFromRelease012) && !Comparison.continuesAnEnd(checked, history)) {
            if (hasQuotedCells) {
                for (InputFormat format : List.of(InputFormat.TSV, InputFormat.CSV, InputFormat.LOG)) {
                    checked = furtherLoaded(checked, read.withFormat(format));
                }
            }
            if (differsFromRelease012) {
                // In a followed log, the old rule raises a doubt, which needs the decision to be only a warning.
                InputOptions settled =
                        read.isFollowed() ? read.keeping(checked.content().decision()) : read;
                for (long lines : release012Lines(settled)) {
                    checked = furtherLoaded(checked, settled.withRelease012Lines(lines));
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

    /**
     * Returns the reading with which an earlier load has passed the first quote of a file with tabs. If it has ended
     * above that quote, the file continues with the quotes that are not valid as text.
     */
    private Optional<CheckedFile> withLoadedQuotes(InputOptions options, long firstLineWithQuote) {
        if (history.isEmpty()) {
            return Optional.empty();
        }
        // A followed file already keeps its stray quotes.
        Optional<CheckedFile> best =
                options.isFollowed() ? Optional.empty() : ifLoadedUpTo(1, options.keepingStrayQuotes());
        for (InputFormat format : List.of(InputFormat.TSV, InputFormat.CSV)) {
            long bestLines =
                    best.map(file -> Comparison.loadedLines(file, history)).orElse(0L);
            Optional<CheckedFile> further =
                    ifLoadedUpTo(Math.max(firstLineWithQuote, bestLines + 1), options.withFormat(format));
            if (further.isPresent()) {
                best = further;
            }
        }
        return best;
    }

    /** Returns this reading if it succeeds, and the checkpoints know it at least up to this line. */
    private Optional<CheckedFile> ifLoadedUpTo(long line, InputOptions options) {
        return tryReading(options).filter(file -> Comparison.loadedLines(file, history) >= line);
    }

    /**
     * Returns the lines at which a load by release 0.12.0 may have ended. The lines after it get today's rules. Later
     * checkpoints repeat that number, because a run forgets the oldest parts of a followed log.
     */
    private Set<Long> release012Lines(InputOptions options) {
        Set<Long> lines = new TreeSet<>();
        tryReading(options.withRelease012Lines(Long.MAX_VALUE))
                .ifPresent(file -> lines.add(Comparison.loadedLines(file, history)));
        lines.addAll(history.release012Lines());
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
