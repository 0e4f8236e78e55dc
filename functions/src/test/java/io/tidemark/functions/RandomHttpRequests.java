package io.tidemark.functions;

import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.RecordHeader;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * Creates random requests for all routes. Many of them have a small mistake, such as a missing character. Not
 * thread-safe.
 */
final class RandomHttpRequests {
    /** A binary body with one record, which has no partition, no timestamp, a key, a value and a header. */
    private static final Bytes BINARY_RECORD = Bytes.wrap(HexFormat.of()
            .parseHex("00000001" + "ffffffff" + "ffffffffffffffff" + "000000016b" + "0000000176" + "00000001"
                    + "0000000168" + "ffffffff"));

    private static final List<String> METHODS = List.of("GET", "POST", "PUT", "DELETE", "PATCH", "HEAD", "");
    private static final List<String> ODD_TEXTS = List.of(
            "",
            "%",
            "%00",
            "%2F",
            "ä",
            "\ud83d\ude00",
            "\ud800",
            "\"",
            "\\",
            "{}",
            "-1",
            "1e99",
            "null",
            ":",
            "..",
            "9223372036854775808",
            "\u0000",
            "x".repeat(300),
            "a/b",
            "&&",
            "=",
            "[[[[[[",
            "true",
            "+",
            " ",
            "\\ud800");
    private static final List<String> QUERIES = List.of(
            "offset=0",
            "offset=1",
            "offset=7",
            "offset=99999",
            "limit=2",
            "max_bytes=0",
            "max_bytes=100000000",
            "max_wait_ms=50",
            "isolation_level=read_committed",
            "key_format=string",
            "value_format=json",
            "value_format=string",
            "offset_type=latest",
            "offset_type=earliest",
            "offset_type=max_timestamp",
            "offset_type=timestamp&timestamp=5",
            "offset_type=timestamp&timestamp=2026-05-01T00:00:00Z",
            "offset_type=earliest_and_latest",
            "offset_type=latest_tiered",
            "include_timestamps=true",
            "page_token=orders");

    private final Random random;

    RandomHttpRequests(Random random) {
        this.random = random;
    }

    /** A random request. Its body is {@code bytes} if present, and otherwise {@code text}. */
    record GeneratedRequest(
            String method, String target, Map<String, String> headers, String text, Optional<Bytes> bytes) {
        ApiResponse to(InMemoryApiClient api) {
            return bytes.map(body -> api.sendBinary(method, target, headers, body.toByteArray()))
                    .orElseGet(() -> api.send(method, target, headers, text));
        }

        @Override
        public String toString() {
            String shown = bytes.map(body -> "base64 " + Base64.getEncoder().encodeToString(body.toByteArray()))
                    .orElse(text);
            return method + " " + target + " " + headers + "\n" + shown.substring(0, Math.min(2_000, shown.length()));
        }
    }

    GeneratedRequest next() {
        Route route = pick(RouteTable.ON_LAMBDA);
        String method = chance(40) ? pick(METHODS) : route.method();
        boolean isBatch = route.operationId().equals("produceBatch");
        boolean octets = isBatch || (route.operationId().equals("produceRecords") && chance(3));
        String target = damage(path(route) + query(route), 12);
        Map<String, String> headers = headers(octets);
        if (octets) {
            return new GeneratedRequest(
                    method, target, headers, "", Optional.of(damage(isBatch ? batch() : BINARY_RECORD)));
        }
        String text = chance(2_000) ? " ".repeat(HttpLimits.MAX_CARRIED_BYTES + 1) : damage(body(route), 2);
        return chance(8)
                ? new GeneratedRequest(method, target, headers, "", Optional.of(damage(Bytes.utf8(text))))
                : new GeneratedRequest(method, target, headers, text, Optional.empty());
    }

    private String path(Route route) {
        return route.path()
                .text()
                .replace("{cluster_id}", chance(50) ? "other" : InMemoryApiClient.CLUSTER)
                .replace("{topic_name}", route.operationId().equals("deleteTopic") && !chance(20) ? "clicks" : topic())
                .replace("{partition_id}", String.valueOf(random.nextInt(chance(10) ? 5 : 2)))
                .replace("{transactional_id}", pick(List.of("pay", "pay", "a%2Fb", "none")))
                .replace("{group_id}", pick(List.of("billing", "a%20b")))
                .replace("{subject}", pick(List.of("s", "a%2Fb", "a/b")))
                .replace("{version}", pick(List.of("1", "2", "latest")))
                .replace("{id}", String.valueOf(random.nextInt(4)))
                .replace("{name}", chance(5) ? "no.such" : "retention.ms");
    }

    private String query(Route route) {
        List<String> chosen = new ArrayList<>();
        if (route.operationId().equals("fetchRecords")) {
            chosen.add(
                    chance(4)
                            ? pick(List.of("offset=latest", "offset=earliest", "from=5", "from=0"))
                            : "offset=" + random.nextInt(30));
        }
        int more = route.queryParameters().isEmpty() && !chance(10) ? 0 : random.nextInt(3);
        for (int i = 0; i < more; i++) {
            chosen.add(pick(QUERIES));
        }
        return chosen.isEmpty() ? "" : "?" + String.join("&", chosen);
    }

    private Map<String, String> headers(boolean octets) {
        Map<String, String> headers = new TreeMap<>();
        headers.put(
                "content-type", chance(40) ? "text/plain" : octets ? "application/octet-stream" : "application/json");
        if (chance(12)) {
            headers.put(
                    "accept", pick(List.of("application/octet-stream", "*/*", "text/html", ";;q=,", "application/*")));
        }
        if (chance(15)) {
            headers.put("tidemark-producer-id", pick(List.of("1", "2", "x", "-1")));
            headers.put("tidemark-producer-epoch", pick(List.of("0", "1", "99999")));
            headers.put("tidemark-base-sequence", String.valueOf(random.nextInt(4)));
        }
        if (chance(30)) {
            headers.put("tidemark-transactional-id", chance(2) ? "pay" : pick(ODD_TEXTS));
        }
        return headers;
    }

    private String body(Route route) {
        return switch (route.operationId()) {
            case "createTopic" ->
                "{\"topic_name\":\"%s\",\"partitions_count\":%d,\"configs\":[%s]}"
                        .formatted(topic(), random.nextInt(4), chance(3) ? config() : "");
            case "registerSchema", "findSchemaInSubject", "checkCompatibility", "checkCompatibilityWithVersion" ->
                "{\"schema\":\"[\\\"%s\\\"]\"}".formatted(pick(List.of("int", "long", "string")));
            case "updateTopic" -> "{\"partitions_count\":%d}".formatted(random.nextInt(5));
            case "produceRecords" -> repeat(1 + random.nextInt(4), "");
            case "produceRecordsBatch" -> "{\"entries\":[" + repeat(1 + random.nextInt(3), ",") + "]}";
            case "listOffsets", "listTopicOffsets" ->
                ("{\"isolation_level\":\"read_committed\",\"partitions\":[{\"topic_name\":\"%s\","
                                + "\"partition_id\":%d,\"timestamp\":%d}]}")
                        .formatted(topic(), random.nextInt(3), random.nextInt(12) - 8);
            case "readRecords" ->
                "{\"from\":%d,\"to\":%d,\"limit\":%d}"
                        .formatted(random.nextInt(5), random.nextInt(20), random.nextInt(4));
            case "deleteRecords" ->
                "{\"partitions\":[{\"partition_id\":%d,\"before_offset\":%d}]}"
                        .formatted(random.nextInt(3), random.nextInt(5) - 1);
            case "alterTopicConfigs" ->
                "{\"data\":[" + (chance(2) ? config() : "{\"name\":\"retention.ms\",\"operation\":\"DELETE\"}") + "]}";
            case "alterGroupConfigs" ->
                "{\"data\":[{\"name\":\"share.delivery.count.limit\",\"value\":\"%d\"}]}".formatted(random.nextInt(12));
            case "putQueue" ->
                "{\"start\":\"%s\",\"dead_letters\":%b}".formatted(pick(List.of("earliest", "latest", "5")), chance(2));
            case "putQueueFunction" -> "{\"function\":\"arn:f\",\"concurrency\":%d}".formatted(random.nextInt(3));
            case "seekQueue" -> "{\"partition_id\":%d,\"offset\":%d}".formatted(random.nextInt(3), random.nextInt(5));
            case "receiveDeliveries" -> "{\"limit\":%d,\"lock_ms\":1000}".formatted(random.nextInt(5));
            case "acknowledgeDeliveries" ->
                "{\"acknowledgements\":[{\"lock\":\"%s\",\"type\":\"ACCEPT\"}]}"
                        .formatted("A".repeat(random.nextInt(50)));
            case "initProducer" ->
                "{\"transactional_id\":%s,\"transaction_timeout_ms\":%d}"
                        .formatted(pick(List.of("null", "\"pay\"", "\"a/b\"")), random.nextInt(70_000) - 100);
            case "endTransaction" ->
                "{\"producer_id\":%d,\"producer_epoch\":%d,\"committed\":%b}"
                        .formatted(random.nextInt(3), random.nextInt(4), chance(2));
            default -> "{\"value\":\"%d\"}".formatted(random.nextInt(100));
        };
    }

    private String config() {
        return pick(List.of(
                "{\"name\":\"retention.ms\",\"value\":\"-1\"}",
                "{\"name\":\"message.timestamp.type\",\"value\":\"LogAppendTime\"}",
                "{\"name\":\"cleanup.policy\",\"value\":\"compact\"}",
                "{\"name\":\"compression.type\",\"value\":\"zstd\"}",
                "{\"name\":\"max.message.bytes\",\"value\":\"200\"}"));
    }

    private String repeat(int count, String separator) {
        List<String> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(record(separator.isEmpty() ? "" : "\"id\":\"" + i + "\","));
        }
        return String.join(separator, records);
    }

    private String record(String id) {
        return "{" + id + "\"partition_id\":" + random.nextInt(chance(10) ? 4 : 2)
                + ",\"key\":{\"type\":\"STRING\",\"data\":\"" + random.nextInt(5) + "\"}"
                + ",\"value\":"
                + pick(List.of(
                        "null",
                        "{\"type\":\"BINARY\",\"data\":\"AAH/\"}",
                        "{\"type\":\"STRING\",\"data\":\"v\"}",
                        "{\"type\":\"JSON\",\"data\":{\"a\":[1.50,null,\"ä\"]}}"))
                + (chance(3)
                        ? ",\"timestamp\":" + pick(List.of("5", "99999999999999", "\"2026-05-01T12:00:00+02:00\""))
                        : "")
                + (chance(3) ? ",\"headers\":[{\"name\":\"h\",\"value\":\"AA==\"}]" : "")
                + "}";
    }

    private Bytes batch() {
        List<NewRecord> records = new ArrayList<>();
        for (int i = 0; i <= random.nextInt(3); i++) {
            records.add(new NewRecord(
                    random.nextInt(10),
                    Optional.of(Bytes.utf8("k")),
                    Optional.of(Bytes.utf8("v".repeat(random.nextInt(50)))),
                    List.of(new RecordHeader("h", Optional.empty()))));
        }
        Optional<ProducerIdAndSequence> producer = chance(3)
                ? Optional.of(
                        new ProducerIdAndSequence(random.nextInt(3), (short) random.nextInt(2), random.nextInt(5)))
                : Optional.empty();
        return BatchWriter.write(
                records, pick(List.of(CompressionCodec.values())), producer, producer.isPresent() && chance(5));
    }

    private String topic() {
        return pick(List.of("orders", "orders", "orders", "orders", "a.b", "a_b", "none", "clicks"));
    }

    /** Returns the text with a random mistake (probability about 1 / {@code oneIn}), or else unchanged. */
    private String damage(String text, int oneIn) {
        if (!chance(oneIn) || text.isEmpty()) {
            return text;
        }
        int at = random.nextInt(text.length());
        return switch (random.nextInt(4)) {
            case 0 -> text.substring(0, at);
            case 1 -> text.substring(0, at) + pick(ODD_TEXTS) + text.substring(at);
            case 2 -> text.substring(0, at) + text.substring(at + 1);
            default -> text.substring(0, at) + (char) (random.nextInt(96) + 32) + text.substring(at + 1);
        };
    }

    private Bytes damage(Bytes bytes) {
        byte[] copy = bytes.toByteArray();
        if (copy.length == 0 || chance(2)) {
            return bytes;
        }
        copy[random.nextInt(copy.length)] = (byte) random.nextInt();
        return chance(3) ? Bytes.wrap(copy).slice(0, random.nextInt(copy.length)) : Bytes.wrap(copy);
    }

    private boolean chance(int oneIn) {
        return random.nextInt(oneIn) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
