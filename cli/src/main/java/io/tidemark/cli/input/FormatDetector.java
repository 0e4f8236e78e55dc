package io.tidemark.cli.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.regex.Pattern;

/** Tells the format of a file from the options, its first lines and its name, in this order. */
final class FormatDetector {
    private static final Pattern JSON_ARRAY = Pattern.compile("\\s*\\[\\s*[{\\]]");
    private static final Pattern UNQUOTED_NAME = Pattern.compile("\\s*\\[\\s*\\{\\s*\\w");
    private static final Pattern MILLIS_AFTER_COMMA = Pattern.compile("^[^\"]*:\\d\\d:\\d\\d,\\d{3}[ \\]]");

    private FormatDetector() {}

    /** @param needsObjects whether each record must be a JSON object, as it must for a schema */
    static InputFormat detect(
            String fileName, String beginning, InputOptions options, TimeSpellings spellings, boolean needsObjects) {
        if (options.format.isPresent()) {
            return options.format.get();
        }
        if (options.timeRegex.isPresent()) {
            return InputFormat.LOG;
        }
        String firstLine =
                beginning.lines().filter(line -> !line.isBlank()).findFirst().orElse("");
        if (options.records.isPresent() || JsonEnvelope.isCloudTrail(beginning) || isJsonArray(beginning, options)) {
            return InputFormat.JSON;
        }
        if (firstLine.strip().startsWith("{")) {
            // With --skip-bad, the first line can be a bad one.
            boolean hasLines = isJsonLine(firstLine.strip())
                    || (options.leavesOutBadRows() && beginning.lines().limit(3).anyMatch(FormatDetector::isJsonLine));
            boolean skipsFirstLine = hasLines && options.leavesOutBadRows();
            if (!needsObjects && !skipsFirstLine && beginsWithBanner(beginning.stripLeading(), options, spellings)) {
                return InputFormat.LOG;
            }
            return hasLines ? InputFormat.JSONL : InputFormat.JSON;
        }
        String name = fileName.toLowerCase(Locale.ROOT).replaceAll("(\\.\\d+)?(\\.(gz|zstd?|zip))?$", "");
        if (name.matches(".*\\.(?:jsonl|ndjson)") && beginning.lines().limit(3).anyMatch(FormatDetector::isJsonLine)) {
            return InputFormat.JSONL;
        }
        if (options.isSettledLog()) {
            // A later file can begin with a stack trace, whose tabs make it look like a table.
            return InputFormat.LOG;
        }
        InputFormat table = tableFormat(name, beginning);
        if (name.endsWith(".csv") || name.endsWith(".tsv") || !options.columns.isEmpty()) {
            return table;
        }
        return name.endsWith(".log") || isLog(beginning, table, new LogLayout(beginning, options, spellings, false))
                ? InputFormat.LOG
                : table;
    }

    /** A followed service can begin with an array as Node.js prints it, whose names have no quotes. */
    private static boolean isJsonArray(String beginning, InputOptions options) {
        boolean isBanner = options.isSettledLog()
                || (options.isFollowed && UNQUOTED_NAME.matcher(beginning).lookingAt());
        return !isBanner && JSON_ARRAY.matcher(beginning).lookingAt();
    }

    /**
     * Returns whether a text that begins with a brace is a log whose service has first printed something else, such as
     * its configuration. Unless the file is followed, JSON that is broken or has no time is a bad row.
     */
    private static boolean beginsWithBanner(String text, InputOptions options, TimeSpellings spellings) {
        if (!options.isFollowed && JsonRecordParser.beginsLikeObject(text)) {
            return false;
        }
        int end;
        try (JsonParser parser = JsonRecordParser.JSON.createParser(text)) {
            parser.nextToken();
            parser.skipChildren();
            end = (int) parser.currentLocation().getCharOffset();
            if (isRowOfJson(text.substring(0, end), options, spellings)) {
                return false;
            }
        } catch (JsonProcessingException e) {
            end = e.getLocation() == null
                    ? text.length()
                    : (int) e.getLocation().getCharOffset();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (options.isSettledLog()) {
            // If the text has no line end, it is the beginning of a very long line.
            return text.contains("\n");
        }
        String rest = text.substring(Math.clamp(end, 0, text.length()));
        return !new LogLayout(rest, options, spellings, true).timedLines().isEmpty();
    }

    /** Returns whether a file of JSON would store the object as a record, or skip it. */
    private static boolean isRowOfJson(String object, InputOptions options, TimeSpellings spellings) {
        return options.leavesOutBadRows()
                || options.asksForNow()
                || JsonRecordParser.fieldsOf(object)
                        .filter(ExportedRecord::isOne)
                        .isPresent()
                || new LogLayout("", options, spellings, true)
                        .timeFinder()
                        .find(object)
                        .isPresent();
    }

    private static boolean isJsonLine(String line) {
        return JsonRecordParser.fieldsOf(line).isPresent();
    }

    /** A log can have separators too, and its banner can look like a title or a header. */
    private static boolean isLog(String beginning, InputFormat table, LogLayout log) {
        String first = log.lines().stream()
                .filter(line -> !line.startsWith("#"))
                .findFirst()
                .orElse("");
        if (log.timedLines().contains(first)
                || TimeAdvice.resemblesDate(first, 0)
                || LogfmtPair.isEntry(first)
                || log.timedLines().stream().anyMatch(FormatDetector::isJsonLine)
                || TableShape.of(beginning, InputFormat.CSV).columns() <= 1) {
            return true;
        }
        TableShape shape = table == InputFormat.TSV ? TableShape.ofTabs(beginning) : TableShape.of(beginning, table);
        if (log.timedLines().isEmpty()) {
            return !shape.isRegular() && log.lines().stream().anyMatch(FormatDetector::isJsonLine);
        }
        return !shape.isRegular()
                || log.lines().stream()
                        .skip(shape.titleRows())
                        .limit(1)
                        .anyMatch(header -> log.timeFinder().find(header).isPresent())
                || log.timedLines().stream().allMatch(MILLIS_AFTER_COMMA.asPredicate());
    }

    /** A spreadsheet that saves "CSV" with tabs uses quotes. For other files with tabs, {@link TabRows} decides. */
    private static InputFormat tableFormat(String name, String beginning) {
        TableShape withoutQuotes = TableShape.of(beginning, InputFormat.TSV);
        TableShape withQuotes = TableShape.of(beginning, InputFormat.CSV);
        boolean hasTabs = (withoutQuotes.columns() > 1 && withoutQuotes.rows() >= withQuotes.rows())
                || (withQuotes.columns() > 1
                        && withQuotes.syntax().getDelimiterString().equals("\t"));
        return hasTabs && !name.endsWith(".csv") ? InputFormat.TSV : InputFormat.CSV;
    }
}
