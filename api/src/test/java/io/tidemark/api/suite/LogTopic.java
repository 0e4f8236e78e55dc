package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

/** The topic "logs", with many partitions, for the tests of the routes that log shippers use. */
final class LogTopic {
    static final String PATH = TOPICS + "/logs";

    private final InMemoryApiClient api;

    LogTopic(InMemoryApiClient api) {
        this.api = api;
        api.post(TOPICS, "{\"topic_name\":\"logs\",\"partitions_count\":8}");
    }

    void configure(String name, long value) {
        String change = "{\"data\":[{\"name\":\"%s\",\"value\":\"%d\"}]}".formatted(name, value);
        assertThat(api.post(PATH + "/configs:alter", change).status()).isEqualTo(204);
    }

    /** Returns the records in the order of their offsets. */
    List<JsonNode> records() {
        List<JsonNode> records = new ArrayList<>();
        String token = "";
        do {
            JsonNode page = api.get(PATH + "/records?order=partition&value_format=string&page_token=" + token)
                    .json();
            page.path("data").forEach(records::add);
            token = page.path("next_page_token").asText();
        } while (!token.isEmpty());
        return records;
    }

    List<String> values() {
        return records().stream()
                .map(record -> record.at("/value/data").asText())
                .toList();
    }

    List<Instant> times() {
        return records().stream()
                .map(record -> Instant.ofEpochMilli(record.path("timestamp").asLong()))
                .toList();
    }

    Set<Integer> partitions() {
        return records().stream()
                .map(record -> record.path("partition_id").asInt())
                .collect(Collectors.toSet());
    }

    static byte[] gzip(byte[] body) {
        ByteArrayOutputStream zipped = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(zipped)) {
            out.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return zipped.toByteArray();
    }
}
