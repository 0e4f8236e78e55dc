package io.tidemark.cli.records;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.tidemark.cli.records.ReadRecord.Payload;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options that select records by their text. A command includes them as a mixin. */
final class TextFilter {
    private static final Pattern ESCAPED_IN_JSON = Pattern.compile("[\"\\\\\\x00-\\x1f]");
    private static final Pattern ESCAPED_OR_WITH_CASE =
            Pattern.compile(ESCAPED_IN_JSON.pattern() + "|[\\p{IsLowercase}\\p{IsUppercase}\\p{IsTitlecase}]");

    @Option(
            names = "--grep",
            paramLabel = "TEXT",
            description = "only records whose key or value contains this text, also inside a JSON string")
    Optional<String> grep = Optional.empty();

    @Option(
            names = {"-i", "--ignore-case"},
            description = "--grep takes capital and small letters as equal")
    boolean ignoresCase;

    /** Returns the longest text that every selected record has byte for byte. The API can search for that. */
    Optional<String> certainPart() {
        return grep.flatMap(text -> (ignoresCase ? ESCAPED_OR_WITH_CASE : ESCAPED_IN_JSON)
                .splitAsStream(text)
                .filter(part -> !part.isEmpty())
                .max(Comparator.comparingInt(String::length)));
    }

    /** Returns whether the API selects exactly the wanted records. */
    boolean isExactInApi() {
        return certainPart().equals(grep);
    }

    /** Returns the test for a record. One that is too large for HTTP passes, because it may have the text. */
    Predicate<ReadRecord> selection() {
        if (grep.isEmpty()) {
            return record -> true;
        }
        Predicate<String> plain = finder(grep.get());
        Predicate<String> escaped =
                finder(new String(JsonStringEncoder.getInstance().quoteAsString(grep.get())));
        Predicate<Payload> hasText = payload -> {
            String text = payload.bytes().utf8();
            return plain.test(text) || (isJson(text) && escaped.test(text));
        };
        return record -> hasText.test(record.value())
                || hasText.test(record.key())
                || record.flags().contains("too_large");
    }

    private Predicate<String> finder(String text) {
        return ignoresCase
                ? Pattern.compile(text, Pattern.LITERAL | Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE)
                        .asPredicate()
                : other -> other.contains(text);
    }

    private static boolean isJson(String text) {
        return text.startsWith("{") || text.startsWith("[") || text.startsWith("\"");
    }
}
