package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.search.Comparison;
import io.tidemark.api.search.Condition;
import io.tidemark.wire.UncomparedData;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Hints at texts that change the answer of a condition, although the API does not count them as uncompared. */
record MisreadValues(NewestRecords newest, ConditionOptions conditions) {
    Optional<String> hintFor(Condition condition) {
        return condition.isKey()
                ? Optional.empty()
                : keptUnread(condition).or(() -> thousands(condition)).or(() -> statusClass(condition));
    }

    /** People write 5xx for the HTTP statuses from 500 to 599, and so do a few logs. */
    private Optional<String> statusClass(Condition condition) {
        if (!condition.typed().matches("(?i)\\dxx") || texts(condition).anyMatch(text -> text.matches("(?i)\\dxx"))) {
            return Optional.empty();
        }
        return newest.sample().valuesAt(Condition.fullPath(condition.path())).stream()
                .map(JsonNode::asText)
                .filter(value -> value.matches("\\d{3}"))
                .findFirst()
                .map(example -> "The field " + Condition.nameOf(Condition.fullPath(condition.path()))
                        + " is a number in recent records, such as " + example + ". Write "
                        + condition.with(condition.operator(), condition.typed().charAt(0) + "*"));
    }

    private Optional<String> keptUnread(Condition condition) {
        JsonNode value = condition.value();
        if (!condition.operator().equals("!=")
                || !(value.isNumber() || Comparison.isTime(value.asText()))
                || texts(condition).findAny().isEmpty()) {
            return Optional.empty();
        }
        // No value is both, so the API goes through the whole sample. Without its answer, only a word is certain.
        ArrayNode never = JsonNodeFactory.instance.arrayNode();
        never.addObject()
                .putArray(Comparison.NAME)
                .add("=")
                .add(value)
                .add("!=")
                .add(value);
        return newest.findInSample(condition.path(), never)
                .flatMap(page -> page.fields().uncompared())
                .flatMap(UncomparedData::example)
                // An example above the field is a record that cannot be decoded, which no condition finds.
                .filter(example -> !Condition.fullPath(condition.path()).startsWith(example.field() + "."))
                .map(UncomparedData.Example::value)
                .or(() -> texts(condition)
                        .filter(text -> text.matches("(?i)(?!.*(nan|inf))\\pL\\D{0,59}"))
                        .findFirst())
                .map(TextNode::valueOf)
                .map(example -> condition.with("!=", condition.typed())
                        + " also finds each value that it cannot compare, such as " + example + ".");
    }

    private Optional<String> thousands(Condition condition) {
        if (conditions.decimalMark.isPresent() || !condition.value().isNumber()) {
            return Optional.empty();
        }
        List<String> withPoint =
                texts(condition).filter(text -> text.matches("-?\\d*\\.\\d+")).toList();
        if (withPoint.isEmpty() || !withPoint.stream().allMatch(text -> text.matches("-?[1-9]\\d{0,2}\\.\\d{3}"))) {
            return Optional.empty();
        }
        return Optional.of("In " + condition.path() + ", the point of \"" + withPoint.getFirst()
                + "\" counts as the decimal separator. If it separates thousands, add --decimal-mark comma.");
    }

    private Stream<String> texts(Condition condition) {
        return newest.sample().textsAt(Condition.fullPath(condition.path()));
    }
}
