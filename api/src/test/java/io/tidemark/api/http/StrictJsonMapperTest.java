package io.tidemark.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.common.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StrictJsonMapperTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\":1.10}",
                "12345678901234567890123456789",
                "0.1234567890123456789012345678901234567890",
                "1E+1000000000",
                "\"ä😀\"",
            })
    void jsonNumbersAndTextAreReadWithoutLoss(String text) {
        assertThat(StrictJsonMapper.text(StrictJsonMapper.read(text))).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"a\":1,\"a\":2}", "{\"a\":1", "{a:1}", "'x'", "NaN", "01", "[1,]", "\"\n\"", "1 x"})
    void invalidJsonIsRejected(String text) {
        assertThatThrownBy(() -> StrictJsonMapper.read(text)).isInstanceOf(HttpErrorException.class);
        assertThat(StrictJsonMapper.isJson(text, 0)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", " [1, 2] ", "null", "\"x\""})
    void textWithOneJsonValueIsAccepted(String text) {
        assertThat(StrictJsonMapper.isJson(text, 0)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{} {}", "{}{"})
    void emptyTextOrSeveralJsonValuesAreRejected(String text) {
        assertThat(StrictJsonMapper.isJson(text, 0)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"99,true", "100,true", "101,false"})
    void jsonWithMoreThan100NestedLevelsIsRejected(int depth, boolean accepted) {
        String text = "[".repeat(depth) + "]".repeat(depth);
        assertThat(StrictJsonMapper.isJson(text, 0)).isEqualTo(accepted);
        if (!accepted) {
            assertThatThrownBy(() -> StrictJsonMapper.read(text))
                    .hasMessageContaining("nesting depth (101)")
                    .hasMessageEndingWith("(100)")
                    .hasMessageNotContaining("StreamReadConstraints");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NaN",
                "{\"a\":Infinity}",
                "{\"a\":-Infinity}",
                "// x\n{}",
                "/* x */ {}",
                "[01]",
                "{a:1}",
                "['x']"
            })
    void errorForInvalidJsonDoesNotMentionParserSettings(String text) {
        assertThatThrownBy(() -> StrictJsonMapper.read(text))
                .hasMessageStartingWith("The body is not valid JSON: ")
                .hasMessageNotContainingAny("ALLOW_", "Feature", "`");
    }

    @ParameterizedTest
    @CsvSource({"999,true", "1000,true", "1001,false"})
    void jsonNumberWithMoreThan1000DigitsIsRejected(int digits, boolean accepted) {
        assertThat(StrictJsonMapper.isJson("1".repeat(digits), 0)).isEqualTo(accepted);
    }

    @ParameterizedTest
    @CsvSource({"2,true", "3,true", "4,false"})
    void textWithTooManyJsonValuesIsRejected(int count, boolean accepted) {
        String text = "{}".repeat(count);
        if (accepted) {
            assertThat(StrictJsonMapper.readSeveral(text, 3)).hasSize(count).allMatch(JsonNode::isObject);
        } else {
            assertThatThrownBy(() -> StrictJsonMapper.readSeveral(text, 3))
                    .hasMessageContaining("more than 3 JSON values");
        }
    }

    @Test
    void errorForInvalidJsonContainsLineAndColumn() {
        assertThatThrownBy(() -> StrictJsonMapper.read("{\"a\":1,\n \"a\":2}"))
                .hasMessage("The body is not valid JSON: Duplicate field 'a' (line 2, column 5)");
    }

    @Test
    void sizeOfABodyIsExactlyWhatItAddsToTheResponse() {
        Bytes text = Bytes.utf8("{\"a\":\"\\\\ä漢😀\0\u007f\u2028/\"}\n".repeat(5_000));
        int frame = GatewayResponse.encode(ApiReply.json(200, Bytes.EMPTY)).length;

        assertThat(GatewayResponse.sizeOf(text))
                .isEqualTo(GatewayResponse.encode(ApiReply.json(200, text)).length - frame);
    }

    @Test
    void bodyWithTooManyValuesIsRefused() {
        String body = "[" + "{},".repeat(HttpLimits.MAX_JSON_VALUES) + "{}]";

        assertThatThrownBy(() -> StrictJsonMapper.read(body))
                .isInstanceOfSatisfying(
                        HttpErrorException.class,
                        refused -> assertThat(refused.problem().toJson().toString())
                                .contains("more than 400000"));
    }

    @Test
    void dataOfARecordCountsAsOneValueAndHasTheTextOfItsTree() {
        String value = "{ \"a\": [1.50, -0.0, 1e3, 12345678901234567890, \"\\u00e9\\n\", null, true] }";
        String list = "[" + "0,".repeat(HttpLimits.MAX_JSON_VALUES) + "0]";

        JsonNode record = StrictJsonMapper.readWithRecords(
                "{\"key\": {\"data\": " + list + "}, \"value\": {\"data\": " + value + "}}");

        assertThat(StrictJsonMapper.text(record.at("/key/data"))).isEqualTo(list);
        assertThat(StrictJsonMapper.text(record.at("/value/data")))
                .isEqualTo(StrictJsonMapper.text(StrictJsonMapper.read(value)));
    }
}
