package io.tidemark.client;

import static io.tidemark.client.ScriptedApi.fields;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ValuesTest {
    private static final String SPACED = "'{\\'price\\': 1.10}'";
    private static final String OTHERS =
            "'key':{'type':'BINARY','data':'/g=='},'headers':[{'name':'h','value':'/w=='},{'name':'h','value':null}]";

    @AutoClose
    private final ScriptedApi api = new ScriptedApi();

    record Line(int count, BigDecimal price) {}

    @ParameterizedTest
    @EnumSource(Form.class)
    void recordThatWasReadIsCopiedExactly(Form form) {
        TopicRecord record = read(SPACED, OTHERS);
        assertThat(record.value().has("price")).isTrue();

        api.topic.withForm(form).write(record);

        assertThat(api.lastValue()).isEqualTo("{\"price\": 1.10}");
        assertThat(api.last().toString().replace('"', '\'')).contains(OTHERS, "'timestamp':1000000000000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'tea'", "null", "'null'", "''"})
    void partsOfARecordGiveTheSameRecordAsItsCopy(String value) {
        TopicRecord record = read(value, OTHERS);
        api.topic.write(record);
        NewRecord parts = NewRecord.of(record.bytes()).key(record.keyBytes());
        for (var header : record.headers()) {
            parts = parts.header(header.getKey(), header.getValue());
        }

        api.topic.write(parts.time(record.time()));

        assertThat(api.last()).isEqualTo(api.requests.get(1).documents().get(0));
        assertThat(api.last().path("value").isNull()).isEqualTo(value.equals("null"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", OTHERS + ",'decoded_value':{'data':{'price':1.10}}"})
    void changeOfAValueIsStored(String others) {
        TopicRecord record = read(SPACED, others);
        ((ObjectNode) record.value()).put("vat", 19);

        for (Object changed : List.of(record.value(), record)) {
            api.topic.write(changed);
            assertThat(api.lastValue()).isEqualTo("{\"price\":1.10,\"vat\":19}");
        }
    }

    @Test
    void subjectEncodesTheValueOfACopy() {
        api.topic.withSubject("s").write(read(SPACED, ""));

        assertThat(api.last().path("value")).hasToString("{\"subject\":\"s\",\"data\":{\"price\":1.10}}");
    }

    @Test
    void changeOfADecodedKeyIsEncoded() {
        TopicRecord record = read(SPACED, "'key':{'type':'BINARY','data':'/g=='},'decoded_key':{'data':{'id':1}}");
        ((ObjectNode) record.key()).put("id", 2);

        api.topic.withKeySubject("k").write(record);

        assertThat(api.last().path("key")).hasToString("{\"subject\":\"k\",\"data\":{\"id\":2}}");
    }

    @Test
    void whatIsNoDataIsRefused() {
        TopicRecord record = read(SPACED, "");
        for (Object value :
                List.of(record.value().path("typo"), new CompletableFuture<>(), InputStream.nullInputStream())) {
            assertThatThrownBy(() -> api.topic.write(value)).hasMessageContaining("cannot be written");
        }
        for (Iterable<?> records : List.<Iterable<?>>of(record.value(), Path.of("a", "b"))) {
            assertThatIllegalArgumentException().isThrownBy(() -> api.topic.writeAll(records));
        }
        assertThat(api.requests).hasSize(1);
    }

    @Test
    void fractionDoesNotBecomeAWholeNumber() {
        for (Class<?> type : List.of(int.class, Long.class, short.class, BigInteger.class)) {
            assertThatThrownBy(() -> read("'19.99'", "").value(type)).hasMessageContaining("offset 0 is not a");
        }
        assertThatThrownBy(() -> read("'[19.99]'", "").value(int[].class)).isInstanceOf(TidemarkException.class);
        assertThat(read("'{\\'count\\':20.0,\\'price\\':5.00}'", "").value(Line.class))
                .isEqualTo(new Line(20, new BigDecimal("5.00")));
    }

    @Test
    void timeKeepsItsOffset() {
        assertThat(read("'2026-05-20T00:30+02:00'", "").value(OffsetDateTime.class))
                .hasToString("2026-05-20T00:30+02:00");
    }

    @Test
    void textIsNotTakenForBase64() {
        assertThat(read("'milk'", "").value(byte[].class)).asString().isEqualTo("milk");
    }

    @Test
    void readTakesTheKeyOfARecord() {
        TopicRecord record = read(SPACED, OTHERS);
        for (Object key : List.of(record.key(), record.keyBytes())) {
            api.page("null");
            assertThat(api.topic.read(Query.all().key(key)).iterator()).isExhausted();
            assertThat(api.last().path("key").asText()).isEqualTo("base64:/g==");
        }
    }

    @Test
    void errorHasEachRecordAsItWasSent() {
        for (Topic topic : List.of(api.topic.withForm(Form.JSON), api.topic.withSubject("s"))) {
            Map<String, Integer> reused = new HashMap<>();
            Stream<NewRecord> records = Stream.of(0, 1, 2).map(n -> {
                reused.put("n", n);
                return NewRecord.of(reused).key(reused).header("h", n).partition(n);
            });
            api.requests.clear();
            api.answer(403, "{'error_code':40301}");

            topic.writeAll(catchThrowableOfType(WriteException.class, () -> topic.writeAll(records))
                    .records()
                    .values());

            assertThat(api.requests.get(1).documents())
                    .isEqualTo(api.requests.get(0).documents());
        }
    }

    private TopicRecord read(String value, String others) {
        api.page("null", fields(0, value, others));
        return api.topic.read(Query.all()).iterator().next();
    }
}
