package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.delivery.Comparison;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Terminal;
import io.tidemark.topic.NearestName;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Says why a search has found nothing, from a look at the newest records. The web page does the same, in empty.js.
 *
 * @param range the parameters of the API for the times and partitions of the search
 */
record EmptyAnswer(ApiClient api, SourceOptions source, Map<String, String> range) {
    private static final int RECORDS = 100;
    private static final int MAX_SHOWN_CHARS = 40;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** A list of allowed values in a pattern, with a path such as {@code value.user.id}. */
    private record Wanted(String path, JsonNode allowed) {
        String name() {
            return path.replaceFirst("^value\\.(?!(key|value)$|(key|value|headers)\\.)", "");
        }
    }

    String explain(ConditionOptions conditions, TextFilter filter) {
        String otherwise =
                filter.advice().filter(any -> conditions.parameters().isEmpty()).orElse("No records match.");
        try {
            return Terminal.safe(findReason(conditions).orElse(otherwise));
        } catch (CommandFailure hintsNeverFailACommand) {
            return otherwise;
        }
    }

    private Optional<String> findReason(ConditionOptions conditions) {
        ObjectNode query = NODES.objectNode().put("order", "newest").put("limit", RECORDS);
        range.forEach(query::put);
        RecordPage.FORMATS.forEach(query::put);
        RecordPage page = read(query);
        boolean isRangeEmpty = page.records().isEmpty() && !page.fields().has("next_page_token");
        RecordSample sample =
                new RecordSample((isRangeEmpty ? read(query.remove(List.of("from", "to"))) : page).records());
        ArrayNode patterns = conditions.patterns().deepCopy();
        conditions.key().ifPresent(key -> patterns.addObject().putArray("key").add(key));
        List<Wanted> wanted =
                sample.records().isEmpty() ? List.of() : wantedBy("", patterns).toList();
        return first(wanted, field -> missingField(field, sample, query))
                .or(() -> first(wanted, field -> textField(field, sample, query)))
                .or(() -> conditions.key().flatMap(key -> numberKey(key, sample)))
                .or(() -> Optional.of("The range has no records. \"tidemark histogram " + source.topic
                                + "\" shows when there are some.")
                        .filter(any -> isRangeEmpty));
    }

    private static Optional<String> first(List<Wanted> all, Function<Wanted, Optional<String>> reason) {
        return all.stream().map(reason).flatMap(Optional::stream).findFirst();
    }

    private static Stream<Wanted> wantedBy(String prefix, JsonNode patterns) {
        return patterns.valueStream().flatMap(JsonNode::propertyStream).flatMap(field -> {
            if (field.getKey().equals("$or")) {
                return wantedBy(prefix, field.getValue());
            }
            return field.getValue().isArray()
                    ? Stream.of(new Wanted(prefix + field.getKey(), field.getValue()))
                    : wantedBy(prefix + field.getKey() + ".", NODES.arrayNode().add(field.getValue()));
        });
    }

    private Optional<String> missingField(Wanted field, RecordSample sample, ObjectNode query) {
        ArrayNode present = NODES.arrayNode().add(NODES.objectNode().put("exists", true));
        if (!sample.valuesAt(field.path()).isEmpty() || finds(field, present, sample, query)) {
            return Optional.empty();
        }
        String missing = "No recent record has the field " + field.name() + ".";
        if (field.path().startsWith("value.")
                && sample.valuesAt("value").stream().noneMatch(JsonNode::isObject)) {
            return Optional.of(missing + " Their values are not JSON objects. --grep finds any text.");
        }
        List<String> names = sample.paths().stream()
                .map(path -> new Wanted(path, present).name())
                .toList();
        return Optional.of(missing + NearestName.hint(field.name(), names));
    }

    private Optional<String> textField(Wanted field, RecordSample sample, ObjectNode query) {
        List<JsonNode> values = sample.valuesAt(field.path()).stream()
                .filter(value -> !value.isNull())
                .toList();
        JsonNode entry = field.allowed().path(0);
        String operator = entry.has(Comparison.NAME) ? Comparison.NAME : "numeric";
        JsonNode bound = entry.isNumber() ? entry : entry.path(operator).path(1);
        boolean needsOrder = field.allowed().size() == 1
                && !bound.isMissingNode()
                && !entry.path(operator).path(0).asText().equals("!=");
        if (!needsOrder || values.isEmpty() || !values.stream().allMatch(JsonNode::isTextual)) {
            return Optional.empty();
        }
        ArrayNode comparable = NODES.arrayNode();
        Stream.of("<", ">=")
                .forEach(side ->
                        comparable.addObject().putArray(operator).add(side).add(bound));
        String example = values.get(0).asText().replaceFirst("(?s)^(.{" + MAX_SHOWN_CHARS + "}).+", "$1…");
        return Optional.of("The field " + field.name() + " is a text, such as \"" + example
                        + "\". The search cannot compare that with " + bound.asText() + ".")
                .filter(any -> !finds(field, comparable, sample, query));
    }

    /** Asks the API about the times of the sample. It knows what a schema leaves out of the JSON, or shows as a text. */
    private boolean finds(Wanted field, ArrayNode allowed, RecordSample sample, ObjectNode query) {
        ObjectNode probe = query.deepCopy().put("limit", 1);
        probe.putArray("filters").add(Condition.pattern(field.path(), allowed));
        sample.records().stream()
                .map(ReadRecord::timestampMs)
                .min(Long::compare)
                .filter(oldestMs -> oldestMs >= 0)
                .ifPresent(oldestMs ->
                        probe.put("from", Instant.ofEpochMilli(oldestMs).toString()));
        return !read(probe).records().isEmpty();
    }

    /** Java's serializers write a long, an int or a short as its bytes, the highest first. */
    private static Optional<String> numberKey(String typed, RecordSample sample) {
        if (!typed.matches("-?\\d{1,19}")) {
            return Optional.empty();
        }
        BigInteger number = new BigInteger(typed);
        byte[] asLong =
                ByteBuffer.allocate(Long.BYTES).putLong(number.longValue()).array();
        return sample.records().stream()
                .map(ReadRecord::key)
                .filter(key -> key.decoded().isEmpty()
                        && key.text().filter(text -> text.matches("\\P{Cc}*")).isEmpty())
                .map(key -> key.bytes().size())
                .filter(size -> List.of(Long.BYTES, Integer.BYTES, Short.BYTES).contains(size)
                        && number.bitLength() < size * Byte.SIZE)
                .findFirst()
                .map(size -> "Recent keys are no texts, but have " + size + " bytes. For the number " + typed
                        + ", use --key base64:"
                        + Base64.getEncoder()
                                .encodeToString(Arrays.copyOfRange(asLong, Long.BYTES - size, Long.BYTES)));
    }

    private RecordPage read(JsonNode query) {
        return RecordPage.parse(api.bytes(source.read(query)));
    }
}
