package io.tidemark.client.stats;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.client.Group;
import io.tidemark.client.page.Page;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the pages have of one group. */
final class GroupSums implements Group {
    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,100}(\\.\\d{1,100})?");

    /** By time, and then by each name: numbers by their size, then texts, and last the missing one. */
    static final Comparator<GroupSums> ORDER = Comparator.<GroupSums, Instant>comparing(
                    group -> group.time.orElse(Instant.MAX))
            .thenComparing((one, other) -> Arrays.compare(one.names, other.names, Name.ORDER));

    private static final Comparator<JsonNode> LATEST = Comparator.<JsonNode>comparingLong(
                    last -> last.path("timestamp").asLong(Long.MIN_VALUE))
            .thenComparingInt(last -> last.path("partition_id").asInt())
            .thenComparingLong(last -> last.path("offset").asLong());

    private final JsonNode question;
    private final Optional<Instant> time;
    private final Name[] names;
    private final @Nullable Numbers[] numbers;
    private long count;
    private JsonNode last = MissingNode.getInstance();

    private record Name(@Nullable String text, @Nullable BigDecimal number) {
        static final Comparator<Name> ORDER = Comparator.comparing(
                        Name::number, Comparator.nullsLast(BigDecimal::compareTo))
                .thenComparing(Name::text, Comparator.nullsLast(String::compareTo));
    }

    GroupSums(JsonNode question, JsonNode part) {
        this.question = question;
        this.time = part.optional("time").map(ms -> Instant.ofEpochMilli(ms.asLong()));
        this.numbers = new Numbers[question.path("numbers").size()];
        this.names = part.path("group")
                .valueStream()
                .map(name ->
                        new Name(name.textValue(), NUMBER.matcher(name.asText()).matches() ? decimal(name) : null))
                .toArray(Name[]::new);
    }

    /** Adds what one page has of this group. The order of the pages does not matter. */
    void add(JsonNode part) {
        count += part.path("count").asLong();
        last = LATEST.compare(part.path("last"), last) > 0 ? part.path("last") : last;
        for (int i = 0; i < numbers.length; i++) {
            JsonNode more = part.path("numbers").path(i);
            if (more.has("sum")) {
                BigDecimal min = decimal(more.path("min"));
                BigDecimal max = decimal(more.path("max"));
                Numbers old = Optional.ofNullable(numbers[i]).orElse(new Numbers(0, BigDecimal.ZERO, min, max));
                BigDecimal sum = old.sum().add(decimal(more.path("sum"))).stripTrailingZeros();
                numbers[i] = new Numbers(
                        old.count() + more.path("count").asLong(),
                        sum.setScale(Math.max(0, sum.scale())),
                        min.min(old.min()),
                        max.max(old.max()));
            }
        }
    }

    /** Returns the characters of its names and last values. */
    long chars() {
        return Stream.concat(
                        Arrays.stream(names).map(Name::text),
                        last.path("values").valueStream().map(JsonNode::asText))
                .mapToLong(text -> text == null ? 0 : text.length())
                .sum();
    }

    private static BigDecimal decimal(JsonNode text) {
        return new BigDecimal(text.asText());
    }

    @Override
    public Optional<Instant> time() {
        return time;
    }

    @Override
    public Optional<String> name(String field) {
        return Optional.ofNullable(names[indexOf("group_by", field)].text());
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public Optional<Numbers> numbers(String field) {
        return Optional.ofNullable(numbers[indexOf("numbers", field)]);
    }

    @Override
    public JsonNode last(String field) {
        String json = last.path("values").path(indexOf("last", field)).asText("null");
        try {
            return Page.JSON.readTree(json);
        } catch (JsonProcessingException | NumberFormatException hasNaN) {
            return TextNode.valueOf(json);
        }
    }

    private int indexOf(String list, String field) {
        int index =
                question.path(list).valueStream().map(JsonNode::asText).toList().indexOf(field);
        if (index < 0) {
            throw new IllegalArgumentException("The query has no field " + field + " in " + list + ".");
        }
        return index;
    }
}
