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
 * Parses a file in the same way as its earlier loads did. Checkpoints recognize a file only by the hashes of its
 * records, so if a parsing rule has changed since then, the file would be written again. For a file that such a rule
 * affects, this class also tries the old rule, and chooses the result that matches more of the checkpoints.
 *
 * @param reader parses and validates the file with the given options
 */
record FirstReading(Function<InputOptions, CheckedFile> reader, LoadHistory history, boolean again) {
    CheckedFile find(InputOptions options) {
        CheckedFile checked = inOneZone(options);
        if (!checked.content().usesMachineZone()) {
            return checked;
        }
        ZoneId zone = MachineZone.require();
        // Up to release 0.12.0, the time zone was Java's default, which interprets TZ=GMT+2 as +02:00.
        ZoneId ofJava = ZoneId.systemDefault();
        if (history.isEmpty() || ofJava.getRules().equals(zone.getRules())) {
            return checked;
        }
        return CheckpointComparison.furtherLoaded(checked, history, () -> inOneZone(options.withZone(ofJava)));
    }

    private CheckedFile inOneZone(InputOptions options) {
        CheckedFile checked = withOlderRulesIfRejected(options);
        if (history.isEmpty()) {
            return checked;
        }
        if (checked.content().hasStrayQuote() && !options.isFollowed()) {
            // Two stray quotes can happen to form a valid cell that swallows the rows between them. An earlier load may
            // have treated them as text.
            long lines = Math.max(1, CheckpointComparison.loadedLines(checked, history));
            checked = ifLoadedUpTo(lines, options.keepingStrayQuotes()).orElse(checked);
        }
        if (checked.content().hasAmbiguousLayout()) {
            checked = furtherLoaded(checked, checked.content().options().withOtherLayout());
        }
        InputOptions read = checked.content().options();
        boolean hasQuotedCells = checked.content().hasQuotedCellsBetweenTabs()
                || checked.content().hasStrayQuote();
        boolean differsFromRelease012 = checked.content().differsFromRelease012();
        if ((hasQuotedCells || differsFromRelease012) && !CheckpointComparison.continuesAnEnd(checked, history)) {
            if (hasQuotedCells) {
                for (InputFormat format : List.of(InputFormat.TSV, InputFormat.CSV, InputFormat.LOG)) {
                    checked = furtherLoaded(checked, read.withFormat(format));
                }
            }
            if (differsFromRelease012) {
                // In a followed log, the old rule finds an ambiguity. That is only a warning, rather than an error, if
                // the options include the decision about the log's format.
                InputOptions settled =
                        read.isFollowed() ? read.keeping(checked.content().decision()) : read;
                for (long lines : release012Lines(settled)) {
                    checked = furtherLoaded(checked, settled.withRelease012Lines(lines));
                }
            }
        }
        // Release 0.5.0 appended some JSON objects to the preceding record. That reading is tried with the current
        // options, and then without --time and --other-times, unless --again shows that the user wants them to apply.
        List<InputOptions> readings = checked.content().isLogWithObjects() ? read.asEarlierReleases() : List.of();
        for (InputOptions earlier : readings.stream().limit(again ? 1 : 2).toList()) {
            checked = furtherLoaded(checked, earlier);
        }
        InputOptions chosen = checked.content().options();
        return checked.content().isFiltered()
                ? CheckpointComparison.furtherLoaded(checked, history, () -> withLoadedUnfiltered(chosen))
                : checked;
    }

    private CheckedFile furtherLoaded(CheckedFile checked, InputOptions other) {
        return CheckpointComparison.furtherLoaded(checked, history, () -> reader.apply(other));
    }

    /** Parses the file. If it is rejected, tries the older rules under which an earlier load may have accepted it. */
    private CheckedFile withOlderRulesIfRejected(InputOptions options) {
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
     * Parses a tab-separated file with mixed quoting in the way of the earlier load that got past its first quote. If
     * the earlier loads ended before that quote, invalid quotes are treated as text. Returns empty if no earlier load
     * matches.
     */
    private Optional<CheckedFile> withLoadedQuotes(InputOptions options, long firstLineWithQuote) {
        if (history.isEmpty()) {
            return Optional.empty();
        }
        // A followed file has already been parsed with stray quotes as text.
        Optional<CheckedFile> best =
                options.isFollowed() ? Optional.empty() : ifLoadedUpTo(1, options.keepingStrayQuotes());
        for (InputFormat format : List.of(InputFormat.TSV, InputFormat.CSV)) {
            long bestLines = best.map(file -> CheckpointComparison.loadedLines(file, history))
                    .orElse(0L);
            Optional<CheckedFile> further =
                    ifLoadedUpTo(Math.max(firstLineWithQuote, bestLines + 1), options.withFormat(format));
            if (further.isPresent()) {
                best = further;
            }
        }
        return best;
    }

    /**
     * Returns the file as parsed with these options, if that succeeds and the checkpoints cover it at least up to this
     * line.
     */
    private Optional<CheckedFile> ifLoadedUpTo(long line, InputOptions options) {
        return tryReading(options).filter(file -> CheckpointComparison.loadedLines(file, history) >= line);
    }

    /**
     * Returns the line numbers at which a load by release 0.12.0 may have ended. Later lines are parsed with the
     * current rules. Each later checkpoint repeats that number, because the oldest checkpoints of a followed log are
     * eventually dropped from the history.
     */
    private Set<Long> release012Lines(InputOptions options) {
        Set<Long> lines = new TreeSet<>();
        tryReading(options.withRelease012Lines(Long.MAX_VALUE))
                .ifPresent(file -> lines.add(CheckpointComparison.loadedLines(file, history)));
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
     * Parses the file without filtering the records that have already been loaded. Up to release 0.9.0, a load also
     * wrote the aborted records of an export, and up to 0.11.0 the repeated headers and byte order marks of
     * concatenated files. The hashes in those checkpoints include them, so they must be kept in the loaded part of the
     * file.
     */
    private CheckedFile withLoadedUnfiltered(InputOptions options) {
        CheckedFile whole = reader.apply(options.withUnfiltered(Long.MAX_VALUE));
        return reader.apply(options.withUnfiltered(CheckpointComparison.loadedRecords(whole, history)));
    }
}
