package io.tidemark.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class JsonTest {
    record Event(Instant at, Optional<String> note) {}

    @Test
    void timesAndOptionalsAreWrittenAndComeBack() throws IOException {
        Event event = new Event(Instant.parse("2026-05-20T16:00:00Z"), Optional.of("late"));

        assertThat(Json.text(event)).isEqualTo("{\"at\":\"2026-05-20T16:00:00Z\",\"note\":\"late\"}");
        assertThat(Json.MAPPER.readValue(Json.text(event), Event.class)).isEqualTo(event);
    }

    /** These sizes decide which records an idempotency key covers, so they must never change. */
    @Test
    void sizeOfANodeIsThatOfItsJson() {
        ObjectNode node = Json.object().put("timestamp", 1_777_600_000_000L).put("partition_id", -1);
        node.putObject("empty");
        byte[] value = {};
        for (String name : List.of("", "plain", "größe", "🍵", "a\"b", "a\\b", "\n\0", "\u007f/")) {
            node.withArrayProperty("headers")
                    .addObject()
                    .put("name", name)
                    .put("value", value)
                    .putNull(name + "!");
            value = new byte[value.length + 1];

            assertThat(Json.size(node)).isEqualTo(Values.utf8(node.toString()).length);
        }
    }

    /** The Python client writes the same texts for its types. */
    @Test
    void timesAndNumbersHaveTheFormsThatPythonCopies() {
        List<Object> values = List.of(
                OffsetDateTime.parse("2026-05-20T16:00Z"),
                OffsetDateTime.parse("2026-05-20T00:30:00.250+02:00"),
                LocalDateTime.parse("2026-05-20T16:00:10.000100"),
                LocalTime.of(16, 30),
                Duration.ofMillis(86_461_500),
                Duration.ofSeconds(-90),
                new BigDecimal("5.00"),
                Form.TEXT);

        assertThat(values)
                .map(Json::bareText)
                .containsExactly(
                        "2026-05-20T16:00:00Z",
                        "2026-05-20T00:30:00.25+02:00",
                        "2026-05-20T16:00:10.0001",
                        "16:30:00",
                        "PT24H1M1.5S",
                        "PT-1M-30S",
                        "5.00",
                        "TEXT");
    }

    record Version(@JsonValue String text) {}

    record Line(int count) {}

    @Test
    void eachTypeThatBecomesATextIsReadAsThatText() {
        assertThat(TopicRecord.of(new Version("1.10")).value()).isEqualTo(TextNode.valueOf("1.10"));
        assertThat(TopicRecord.of('7').value()).isEqualTo(TextNode.valueOf("7"));
        assertThat(TopicRecord.of(TextNode.valueOf("null")).value(String.class)).isEqualTo("null");
        assertThat(TopicRecord.of("9".repeat(2000)).isText()).isTrue();
        assertThat(TopicRecord.of(7).value().isNumber()).isTrue();
    }

    @Test
    void textWithTheJsonOfAnObjectGivesWhicheverTypeIsAskedFor() {
        TopicRecord record = TopicRecord.of("{\"count\": 2}");

        assertThat(record.value(Line.class)).isEqualTo(new Line(2));
        assertThat(record.value(String.class)).isEqualTo("{\"count\": 2}");
    }

    @Test
    void uuidIsTheSameKeyAsItsText() {
        UUID id = new UUID(1, 2);
        var encoding = NewRecord.Encoding.PLAIN;

        assertThat(NewRecord.of("x").key(id).encode(encoding).content().json())
                .isEqualTo(NewRecord.of("x")
                        .key(id.toString())
                        .encode(encoding)
                        .content()
                        .json());
    }

    @Test
    void numberThatJsonLacksIsRefused() {
        for (Object number : List.of(Double.NaN, Float.POSITIVE_INFINITY, new double[] {Double.NaN})) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Json.text(Map.of("a", number)))
                    .withMessageContaining("JSON has no");
        }
    }
}
