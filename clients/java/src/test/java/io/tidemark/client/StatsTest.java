package io.tidemark.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.tidemark.client.page.Page;
import java.io.File;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the cases that all merges of stats share. */
class StatsTest {
    @AutoClose
    private final ScriptedApi api = new ScriptedApi();

    static Stream<Named<JsonNode>> cases() throws IOException {
        return Page.JSON
                .readTree(new File("../tests/stats-cases.json"))
                .path("cases")
                .valueStream()
                .map(each -> Named.of(each.path("name").asText(), each));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void pagesGiveTheSameGroupsInBothOrders(JsonNode each) {
        JsonNode asked = each.path("query");
        List<JsonNode> pages = each.path("pages").valueStream().toList();

        for (List<JsonNode> order : List.of(pages, pages.reversed())) {
            script(order);
            if (each.has("error")) {
                assertThatThrownBy(() -> api.topic.stats(query(asked)))
                        .hasMessageFindingMatch(each.path("error").asText());
            } else {
                assertThat(api.topic.stats(query(asked)).groups())
                        .allMatch(group ->
                                group.digits().orElse(0) == asked.path("digits").asInt())
                        .map(group -> shown(asked, group).toString())
                        .isEqualTo(each.path("groups")
                                .valueStream()
                                .map(JsonNode::toString)
                                .toList());
            }
            assertThat(api.last().at("/stats/results")).isEqualTo(each.path("results"));
        }
    }

    @Test
    void percentileNeedsItsFieldInTheQueryAndAPercentUpTo100() {
        script(List.of(Page.JSON.createArrayNode()));

        Group group = api.topic.stats(Query.all().percentiles("ms")).groups().getFirst();

        assertThatThrownBy(() -> group.percentile("ms", 100.1)).hasMessageContaining("from 0 to 100");
        assertThatThrownBy(() -> group.percentile("n", 50)).hasMessageContaining("no field n in percentiles");
    }

    private void script(List<JsonNode> pages) {
        for (int i = 0; i < pages.size(); i++) {
            String token = i + 1 < pages.size() ? "'t'" : "null";
            api.answer(200, "{'kind':'KafkaRecordPage','next_page_token':" + token + ",'rows':" + pages.get(i) + "}");
        }
    }

    private static Query query(JsonNode asked) {
        Query query = Query.all()
                .groupBy(texts(asked.path("group_by")))
                .numbers(texts(asked.path("numbers")))
                .last(texts(asked.path("last")))
                .percentiles(asked.path("percentiles")
                        .propertyStream()
                        .map(Map.Entry::getKey)
                        .toArray(String[]::new))
                .distinct(texts(asked.path("distinct")))
                .maxGroups(asked.path("max_groups").asInt(100));
        if (asked.has("by")) {
            query = query.by(asked.path("by").asText(), ZoneOffset.UTC);
        }
        return asked.has("digits") ? query.digits(asked.path("digits").asInt()) : query;
    }

    private static ArrayNode shown(JsonNode asked, Group group) {
        ArrayNode row = Page.JSON
                .createArrayNode()
                .add(group.time().map(Instant::toEpochMilli).orElse(null));
        asked.path("group_by")
                .forEach(field -> row.add(group.name(field.asText()).orElse(null)));
        row.add(group.count());
        for (String field : texts(asked.path("numbers"))) {
            group.numbers(field)
                    .ifPresentOrElse(
                            n -> row.addArray()
                                    .add(n.count())
                                    .add(n.sum().toString())
                                    .add(n.min().toString())
                                    .add(n.max().toString()),
                            row::addNull);
        }
        asked.path("last").forEach(field -> row.add(group.last(field.asText())));
        asked.path("percentiles").forEachEntry((field, percents) -> {
            List<String> numbers = percents.valueStream()
                    .flatMap(percent -> group.percentile(field, percent.asDouble()).stream())
                    .map(BigDecimal::toString)
                    .toList();
            row.add(Page.JSON.<JsonNode>valueToTree(numbers.isEmpty() ? null : numbers));
        });
        asked.path("distinct").forEach(field -> row.add(group.distinct(field.asText())));
        return row;
    }

    private static String[] texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toArray(String[]::new);
    }
}
