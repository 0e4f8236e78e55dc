package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import java.util.List;
import java.util.Map;

/** The requests of one queue. Their JSON has ' in place of ". */
record QueueClient(InMemoryApiClient api, String topic, String group) {
    ApiResponse send(String method, String suffix, String json) {
        return sendTo(method, TOPICS + "/" + topic + "/queues/" + group + suffix, json);
    }

    ApiResponse sendTo(String method, String target, String json) {
        return api.send(method, target, Map.of("content-type", "application/json"), json.replace('\'', '"'));
    }

    /** Appends records whose values are their timestamps. */
    void append(int partition, long... timestamps) {
        for (long time : timestamps) {
            String record = "{'partition_id':%d,'timestamp':%d,'value':{'type':'STRING','data':'%d'}}";
            ok(sendTo("POST", TOPICS + "/" + topic + "/records", record.formatted(partition, time, time)));
        }
    }

    JsonNode status() {
        return ok(send("GET", "", ""));
    }

    JsonNode receive(String json) {
        return ok(send("POST", "/deliveries:receive", json));
    }

    List<String> acknowledge(String... entries) {
        return results(ok(send("POST", "/deliveries:acknowledge", "{" + acknowledgements(entries) + "}")));
    }

    static String acknowledgements(String... entries) {
        return "'acknowledgements':[" + String.join(",", entries) + "]";
    }

    /** Returns an acknowledgement with the lock of the first record. Without offsets, it names none. */
    static String entry(JsonNode received, String type, Long... offsets) {
        return "{'lock':'%s','type':'%s'%s}"
                .formatted(lock(received), type, offsets.length == 0 ? "" : ",'offsets':" + List.of(offsets));
    }

    static String lock(JsonNode received) {
        return received.at("/data/0/lock").asText();
    }

    static List<String> results(JsonNode answer) {
        return answer.path("results").valueStream().map(JsonNode::asText).toList();
    }

    /** Returns offset and delivery count of each record, such as "7#1". */
    static List<String> deliveries(JsonNode received) {
        return received.path("data")
                .valueStream()
                .map(each -> each.path("offset") + "#" + each.path("delivery_count"))
                .toList();
    }

    static JsonNode ok(ApiResponse response) {
        assertThat(response.status()).as(response.text()).isBetween(200, 201);
        return response.json();
    }

    static void assertRefused(ApiResponse response, int status, String... words) {
        assertThat(response.status()).as(response.text()).isEqualTo(status);
        assertThat(response.json().path("message").asText()).contains(words);
    }
}
