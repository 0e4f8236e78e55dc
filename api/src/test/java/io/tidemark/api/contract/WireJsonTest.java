package io.tidemark.api.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.wire.AcknowledgementResult;
import io.tidemark.wire.AcknowledgementResults;
import io.tidemark.wire.DeliveryList;
import io.tidemark.wire.QueueFunctionData;
import io.tidemark.wire.WireJson;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WireJsonTest {
    private static final String FUNCTION = """
            {"function":"f","concurrency":2,"batch_size":3,"decode":true,"state":"IDLE","is_calling":false,\
            "last_error":null,"last_error_time":null,"redrive_lag":9007199254740993}""";

    @Test
    void recordIsWrittenAsItWasRead() {
        assertThat(WireJson.tree(read(FUNCTION, QueueFunctionData.class).orElseThrow()))
                .hasToString(FUNCTION);
    }

    @Test
    void kindComesFirstAndEmptyOptionalFieldsAreLeftOut() {
        DeliveryList list = new DeliveryList(List.of(), 0, false, true, List.of());

        assertThat(WireJson.tree(list)).hasToString("""
                {"kind":"KafkaDeliveryList","results":[],"retry_after_ms":0,"retry_backoff_unset":true}""");
    }

    @Test
    void fieldsOfANewerApiAreIgnored() {
        String newer = FUNCTION.replace("{", "{\"added\":{\"a\":[1]},");

        assertThat(read(newer, QueueFunctionData.class))
                .isEqualTo(read(FUNCTION, QueueFunctionData.class))
                .isPresent();
    }

    @Test
    void unknownEnumConstantDoesNotFailTheResponse() {
        assertThat(read("{\"results\":[\"APPLIED\",\"NEW\"]}", AcknowledgementResults.class)
                        .orElseThrow()
                        .results())
                .containsExactly(AcknowledgementResult.APPLIED, null);
    }

    @Test
    void fieldsThatAnOlderApiLacksAreEmpty() {
        assertThat(read("{}", DeliveryList.class)).contains(new DeliveryList(List.of(), 0, false, false, List.of()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[]",
                "null",
                "{\"function\":1}",
                "{\"concurrency\":\"2\"}",
                "{\"concurrency\":2.5}",
                "{\"concurrency\":3000000000}",
                "{\"decode\":1}"
            })
    void jsonOfAnotherShapeIsNoRecord(String json) {
        assertThat(read(json, QueueFunctionData.class)).isEmpty();
    }

    private static <T extends Record> Optional<T> read(String json, Class<T> type) {
        return WireJson.read(StrictJsonMapper.read(json), type);
    }
}
