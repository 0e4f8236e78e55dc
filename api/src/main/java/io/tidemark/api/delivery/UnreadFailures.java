package io.tidemark.api.delivery;

import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveredRecord;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds failures that an answer names in a form that is not read: inside a string or another object, or in another
 * spelling. It compares text without quotes, escapes, spaces, dashes and capitals, so the wrapping does not matter.
 */
final class UnreadFailures {
    private static final String NAME = "batchitemfailure";
    private static final Pattern WRAPPING = Pattern.compile("\\\\++(?:u002[27]|[nrt])?|[\"'\\s_-]++");
    private static final Pattern LIST_WITH_ENTRIES =
            Pattern.compile(NAME + "s?[:=]>?+(?!\\[]|\\{}|null|none|nil|false|0|[,}]|$)");
    private static final Pattern IDENTIFIER = Pattern.compile("itemidentifier:\\{([^{}]{1,300})}");

    private UnreadFailures() {}

    /** @param isJson false if the answer cannot be parsed. It may be cut, so the name of the list is then enough. */
    static boolean areIn(String answer, boolean isJson, List<DeliveredRecord> records) {
        String text = bare(answer);
        boolean hasList = isJson ? LIST_WITH_ENTRIES.matcher(text).find() : text.contains(NAME);
        // A function may echo its records. If they have the word too, only an entry that names one of them counts.
        return (hasList && !anyHas(records, NAME)) || (text.contains("itemidentifier") && namesOneOf(records, text));
    }

    private static boolean anyHas(List<DeliveredRecord> records, String bareText) {
        return records.stream()
                .flatMap(UnreadFailures::texts)
                .anyMatch(own -> bare(own).contains(bareText));
    }

    private static boolean namesOneOf(List<DeliveredRecord> records, String text) {
        Set<String> identifiers = records.stream()
                .flatMap(record -> {
                    String partition = "partition:" + bare(record.source().toString());
                    String offset = "offset:" + record.sourceOffset();
                    return Stream.of(partition + "," + offset, offset + "," + partition);
                })
                .collect(Collectors.toSet());
        return IDENTIFIER.matcher(text).results().anyMatch(found -> identifiers.contains(found.group(1)));
    }

    private static Stream<String> texts(DeliveredRecord delivered) {
        Stream<String> content = Stream.of(
                        delivered.decodedKey().map(DeliveredRecord.Json::text).or(delivered.record()::key),
                        delivered.decodedValue().map(DeliveredRecord.Json::text).or(delivered.record()::value))
                .flatMap(Optional::stream)
                .map(Bytes::utf8);
        Stream<String> headers = delivered.record().headers().stream()
                .map(header -> header.name() + header.value().map(Bytes::utf8).orElse(""));
        return Stream.concat(content, headers);
    }

    private static String bare(String text) {
        return WRAPPING.matcher(text).replaceAll("").toLowerCase(Locale.ROOT);
    }
}
