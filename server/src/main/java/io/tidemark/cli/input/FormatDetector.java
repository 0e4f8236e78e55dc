package io.tidemark.cli.input;

import java.util.Locale;
import java.util.regex.Pattern;

/** Tells the format of a file from the options, its first lines and its name, in this order. */
final class FormatDetector {
    private static final Pattern JSON_ARRAY = Pattern.compile("\\s*\\[\\s*[{\\]]");

    private FormatDetector() {}

    static InputFormat detect(String fileName, String beginning, InputOptions options, TimeParser times) {
        if (options.format.isPresent()) {
            return options.format.get();
        }
        if (options.timeRegex.isPresent()) {
            return InputFormat.LOG;
        }
        String firstLine =
                beginning.lines().filter(line -> !line.isBlank()).findFirst().orElse("");
        if (options.records.isPresent() || JSON_ARRAY.matcher(beginning).lookingAt()) {
            return InputFormat.JSON;
        }
        if (firstLine.strip().startsWith("{")) {
            return JsonRecordParser.isObject(firstLine) ? InputFormat.JSONL : InputFormat.JSON;
        }
        String name = fileName.toLowerCase(Locale.ROOT).replaceAll("(\\.\\d+)?(\\.(gz|zstd?))?$", "");
        return isTable(name, beginning, options, times) ? tableFormat(name, beginning) : InputFormat.LOG;
    }

    private static boolean isTable(String name, String beginning, InputOptions options, TimeParser times) {
        if (name.endsWith(".csv") || name.endsWith(".tsv") || !options.columns.isEmpty()) {
            return true;
        }
        String first = beginning
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .findFirst()
                .orElse("");
        return !name.endsWith(".log")
                && new LogParser(options, times).timeIn(first).isEmpty()
                && !TimeSpellings.resemblesDate(first, 0)
                && TableShape.of(beginning, InputFormat.CSV).columns() > 1;
    }

    /** A spreadsheet that saves "CSV" with tabs uses quotes. Other files with tabs do not. */
    private static InputFormat tableFormat(String name, String beginning) {
        TableShape withoutQuotes = TableShape.of(beginning, InputFormat.TSV);
        boolean hasTabs = withoutQuotes.columns() > 1
                && withoutQuotes.rows()
                        >= TableShape.of(beginning, InputFormat.CSV).rows();
        return hasTabs && !name.endsWith(".csv") ? InputFormat.TSV : InputFormat.CSV;
    }
}
