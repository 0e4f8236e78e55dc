import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.client.ConflictException;
import io.tidemark.client.Form;
import io.tidemark.client.Group;
import io.tidemark.client.IdempotencyKeyReusedException;
import io.tidemark.client.NewRecord;
import io.tidemark.client.Position;
import io.tidemark.client.Producer;
import io.tidemark.client.Query;
import io.tidemark.client.Queue;
import io.tidemark.client.Records;
import io.tidemark.client.RecordsLostException;
import io.tidemark.client.RejectException;
import io.tidemark.client.Splits;
import io.tidemark.client.Stats;
import io.tidemark.client.Tidemark;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.Topic;
import io.tidemark.client.TopicRecord;
import io.tidemark.client.WriteException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Does the jobs of cases.py with the Java client, as driver.py does. */
public class Driver {
    private static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] arguments) throws IOException, InterruptedException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            JsonNode job = JSON.readTree(line);
            Map<String, Object> answer = new HashMap<>();
            try (Tidemark log = connect(job)) {
                answer.put("result", run(log, job));
            } catch (WriteException e) {
                answer.put("error", e.getMessage());
                answer.putAll(Map.of(
                        "stored", e.stored().toArray(), "refused", e.refused().keySet(), "unknown", e.unknown()));
                answer.put("conflict", e instanceof ConflictException c ? List.of(c.partition(), c.offset()) : null);
                answer.put("key", e.idempotencyKey().orElse(null));
                answer.put("reused", e instanceof IdempotencyKeyReusedException);
            } catch (RecordsLostException e) {
                answer.putAll(Map.of("error", e.getMessage(), "lost", lost(e)));
            } catch (TidemarkException | IllegalArgumentException e) {
                answer.put("error", e.getMessage());
            }
            System.out.write(JSON.writeValueAsBytes(answer));
            System.out.println();
        }
    }

    private static Tidemark connect(JsonNode job) {
        Tidemark.Builder builder = Tidemark.builder();
        if (job.hasNonNull("url")) {
            builder.url(job.get("url").asText());
        }
        job.get("connect").forEachEntry((name, value) -> {
            switch (name) {
                case "sign" -> builder.sign();
                case "token" -> builder.token(value::asText);
                case "user" -> builder.login(value.asText(), job.at("/connect/password")::asText);
                case "ca" -> builder.ca(Path.of(value.asText()));
                case "timeout_ms" -> builder.timeout(Duration.ofMillis(value.asLong()));
                default -> {}
            }
        });
        return builder.connect();
    }

    @SuppressWarnings("unchecked")
    private static Object run(Tidemark log, JsonNode job) throws InterruptedException {
        Topic topic = log.topic(job.get("topic").asText())
                .withForm(Form.valueOf(job.path("form").asText("auto").toUpperCase(Locale.ROOT)));
        if (job.has("subject")) {
            topic = topic.withSubject(job.get("subject").asText());
        }
        JsonNode key = job.path("idempotency_key");
        if (key.isTextual()) {
            topic = topic.withIdempotencyKey(key.asText());
        }
        if (!key.asBoolean(true)) {
            topic = topic.withoutIdempotencyKey();
        }
        if (job.has("batch_bytes")) {
            topic = topic.withBatchBytes(job.get("batch_bytes").asInt());
        }
        switch (job.get("do").asText()) {
            case "create" -> {
                int partitions = job.path("partitions").asInt(-1);
                if (job.has("retention")) {
                    topic.create(partitions, job.get("retention").asText());
                } else {
                    topic.create(partitions, JSON.convertValue(job.withObjectProperty("configs"), Map.class));
                }
            }
            case "write" -> {
                Position position = topic.write(newRecord(job.get("record")));
                return List.of(position.partition(), position.offset());
            }
            case "is_repeated" -> {
                Topic target = job.has("version")
                        ? topic.unlessChanged(job.get("version").asLong())
                        : topic;
                return target.write(newRecord(job.get("record"))).repeated();
            }
            case "write_all" -> {
                return topic.writeAll(recordsOf(job));
            }
            case "produce" -> {
                try (Producer producer = topic.producer()) {
                    recordsOf(job).forEach(producer::send);
                }
            }
            case "read", "follow" -> {
                return read(topic, job);
            }
            case "loop_twice" -> {
                Records records = topic.read(queryOf(Query.all(), job));
                return Stream.of(job.path("take").asLong(Long.MAX_VALUE), Long.MAX_VALUE)
                        .map(take -> records.stream()
                                .limit(take)
                                .map(record -> record.text().orElseThrow())
                                .toList())
                        .toList();
            }
            case "splits" -> {
                Splits splits = topic.splits(queryOf(Query.all(), job));
                return Map.of("max_parallel", splits.maxParallel(), "texts", splits, "held_back", splits.heldBack());
            }
            case "stats" -> {
                List<Object> lost = new ArrayList<>();
                Query query = job.has("on_lost") ? Query.all().onLost(e -> lost.add(lost(e))) : Query.all();
                Stats stats = topic.stats(queryOf(query, job));
                List<?> groups = stats.groups().stream().map(group -> shown(group, job.path("query"))).toList();
                return Map.of("groups", groups, "uncompared", stats.uncompared(), "lost", lost);
            }
            case "write_unless" -> {
                Topic guarded = topic.unlessChanged(job.path("version").asLong());
                Records read = topic.read(queryOf(Query.all(), job));
                if (job.has("query")) {
                    read.stream().limit(job.path("take").asLong(Long.MAX_VALUE)).forEach(record -> {});
                    guarded = topic.unlessChanged(read);
                }
                topic.writeAll(job.path("meanwhile").valueStream().map(Driver::newRecord));
                if (job.has("loops_again")) {
                    read.forEach(record -> {});
                }
                if (!job.has("record")) {
                    return guarded.writeAll(recordsOf(job));
                }
                Position position = guarded.write(newRecord(job.get("record")));
                return List.of(position.partition(), position.offset());
            }
            case "copy" -> {
                return log.topic(job.get("to").asText()).writeAll(topic.read(Query.all()));
            }
            case "ask" -> {
                Iterable<TopicRecord> replies = topic.follow(Query.all().start("latest"));
                topic.write("request");
                return replies.iterator().next().text().orElseThrow();
            }
            case "write_twice" -> {
                topic.write("before");
                Thread.sleep(job.get("sleep_ms").asLong());
                return topic.write("after").offset();
            }
            case "offsets_at" -> {
                return topic.offsetsAt(job.get("time").asText()).values().stream()
                        .map(offset -> offset.isPresent() ? offset.getAsLong() : null)
                        .toList();
            }
            case "work" -> {
                Queue queue = topic.queue(job.get("group").asText());
                return work(job.has("letters") ? queue.deadLetters() : queue, job, topic.producer(Duration.ofMinutes(10)));
            }
            case "make_event" -> {
                return TopicRecord.event(recordsOf(job).toArray());
            }
            case "event" -> {
                List<Object> seen = new ArrayList<>();
                Object answer = Tidemark.onRecords(record -> {
                            seen.add(shown(record, job));
                            handle(record);
                        })
                        .apply(JSON.convertValue(job.get("event"), Map.class));
                return Map.of("answer", answer, "seen", seen);
            }
            default -> {
                String method = job.get("method").asText();
                String path = job.get("path").asText();
                JsonNode body = job.hasNonNull("body") ? job.get("body") : null;
                return job.path("root").asBoolean()
                        ? log.requestAtRoot(method, path, body)
                        : log.request(method, path, body);
            }
        }
        return null;
    }

    private static Query queryOf(Query first, JsonNode job) {
        Query query = first;
        for (Map.Entry<String, JsonNode> option : job.path("query").properties()) {
            JsonNode value = option.getValue();
            query = switch (option.getKey()) {
                case "start" -> query.start(value.textValue());
                case "end" -> query.end(value.textValue());
                case "search" -> query.search(value.textValue());
                case "regex" -> query.regex(value.textValue());
                case "exclude" -> value.isArray() ? query.exclude(texts(value)) : query.exclude(value.textValue());
                case "parse" -> value.isArray() ? query.parse(texts(value)) : query.parse(value.textValue());
                case "fields" -> value.isArray() ? query.fields(texts(value)) : query.fields(value.textValue());
                case "key" -> query.key(value.textValue());
                case "exact_key" -> query.exactKey(value.isTextual() ? value.asText() : untagged(value));
                case "filters" -> query.filters(value.isNull() ? null : value.toString());
                case "where" -> query.where(value.textValue());
                case "by" -> query.by(value.asText(), ZoneId.of(job.at("/query/zone").asText("UTC")));
                case "zone" -> query;
                case "group_by" -> query.groupBy(texts(value));
                case "numbers" -> query.numbers(texts(value));
                case "last" -> query.last(texts(value));
                case "percentiles" -> query.percentiles(value.propertyStream().map(Map.Entry::getKey).toArray(String[]::new));
                case "digits" -> query.digits(value.asInt());
                case "distinct" -> query.distinct(texts(value));
                case "max_groups" -> query.maxGroups(value.asInt());
                case "decimal_mark" -> query.decimalMark(value.asText());
                case "partition" -> query.partition(value.asInt());
                case "newest_first" -> query.newestFirst();
                case "limit" -> query.limit(value.asLong());
                case "read_committed" -> query.readCommitted(value.asBoolean());
                case "max_wait_ms" -> query.maxWait(Duration.ofMillis(value.asLong()));
                case "keep_trying" -> query.keepTrying();
                case "parallel", "max_parallel" -> query.parallel(value.asInt());
                case "split" -> query.split(value.textValue());
                default -> query.cursor(value.textValue());
            };
        }
        return query;
    }

    private static String[] texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toArray(String[]::new);
    }

    private static List<Object> shown(Group group, JsonNode query) {
        List<Object> row = new ArrayList<>();
        row.add(group.time().map(Instant::toEpochMilli).orElse(null));
        query.path("group_by").forEach(field -> row.add(group.name(field.asText()).orElse(null)));
        row.add(group.count());
        for (String field : texts(query.path("numbers"))) {
            row.add(group.numbers(field)
                    .map(n -> List.of(n.count(), n.sum().toPlainString(), n.min().toPlainString(), n.max().toPlainString(), n.average().doubleValue()))
                    .orElse(null));
        }
        query.path("last").forEach(field -> row.add(group.last(field.asText())));
        query.path("percentiles").forEachEntry((field, percents) -> {
            List<String> numbers = percents.valueStream()
                    .flatMap(percent -> group.percentile(field, percent.asDouble()).stream())
                    .map(number -> number.toPlainString())
                    .toList();
            row.add(numbers.isEmpty() ? null : numbers);
        });
        query.path("distinct").forEach(field -> row.add(group.distinct(field.asText())));
        return row;
    }

    private static List<Object> read(Topic topic, JsonNode job) {
        List<Object> lost = new ArrayList<>();
        Query query = queryOf(job.has("on_lost") ? Query.all().onLost(e -> lost.add(lost(e))) : Query.all(), job);
        List<Object> found = new ArrayList<>();
        try (Records records = job.get("do").asText().equals("read") ? topic.read(query) : topic.follow(query)) {
            records.stream()
                    .limit(job.path("take").asLong(Long.MAX_VALUE))
                    .forEach(record -> found.add(shown(record, job)));
            found.addAll(lost);
            if (job.has("with_uncompared")) {
                return List.of(found, records.uncompared());
            }
            if (job.has("with_held_back")) {
                return List.of(found, records.heldBack());
            }
            return job.has("with_cursor") ? List.of(found, records.cursor()) : found;
        }
    }

    private static Object work(Queue queue, JsonNode job, Producer producer) {
        AtomicInteger calls = new AtomicInteger();
        List<Object> seen = new CopyOnWriteArrayList<>();
        if (job.has("handler_timeout_ms")) {
            queue.handlerTimeout(Duration.ofMillis(job.get("handler_timeout_ms").asLong()));
        }
        queue.concurrency(job.path("concurrency").asInt(1))
                .lockTime(Duration.ofMillis(job.path("lock_ms").asLong(30_000)))
                .maxWait(Duration.ofMillis(job.path("max_wait_ms").asLong()))
                .work(record -> {
                    note("begin", record, job);
                    seen.add(shown(record, job));
                    if (record.text().orElseThrow().equals("hang") && record.deliveryCount().orElseThrow() == 1) {
                        new CompletableFuture<>().join(); // ignores an interrupt
                    }
                    Thread.sleep(job.path("sleep_ms").asLong());
                    if (job.has("forwards")) {
                        producer.send("forwarded");
                    }
                    note("end", record, job);
                    if (calls.incrementAndGet() == job.path("stop_after").asInt()) {
                        queue.stop();
                    }
                    if (job.has("rejects")) {
                        throw new RejectException("it is refused");
                    }
                    handle(record);
                });
        return job.has("with_records") ? seen : null;
    }

    private static synchronized void note(String event, TopicRecord record, JsonNode job) throws IOException {
        String line = event + " " + record.text().orElseThrow() + " "
                + record.deliveryCount().orElseThrow() + "\n";
        Files.writeString(Path.of(job.get("log").asText()), line, StandardOpenOption.APPEND);
    }

    private static void handle(TopicRecord record) {
        switch (record.text().orElse("")) {
            case "fail" -> throw new IllegalStateException("it has failed");
            case "reject" -> throw new RejectException("it is refused");
            default -> {}
        }
    }

    private static List<Object> lost(RecordsLostException e) {
        return List.of(e.partition(), e.fromOffset(), e.toOffset());
    }

    private static Stream<NewRecord> recordsOf(JsonNode job) {
        int size = job.path("size").asInt();
        return job.has("records")
                ? job.get("records").valueStream().map(Driver::newRecord)
                : IntStream.range(0, job.get("count").asInt())
                        .peek(n -> {
                            if (n == job.path("breaks_at").asInt(-1)) {
                                throw new IllegalArgumentException("the source broke");
                            }
                        })
                        .mapToObj(n -> NewRecord.of(
                                        n + "x".repeat(size - String.valueOf(n).length()))
                                .key("k" + n % 50));
    }

    private static NewRecord newRecord(JsonNode given) {
        NewRecord record = NewRecord.of(untagged(given.path("value"))).key(untagged(given.path("key")));
        for (JsonNode header : given.path("headers")) {
            record = record.header(header.get(0).asText(), untagged(header.get(1)));
        }
        if (given.has("time")) {
            record = record.time(Instant.parse(given.get("time").asText()));
        }
        return given.has("partition") ? record.partition(given.get("partition").asInt()) : record;
    }

    private static Object untagged(JsonNode tagged) {
        try {
            if (tagged.has("json")) {
                return JSON.readValue(tagged.get("json").asText(), Object.class);
            }
            return tagged.has("bytes")
                    ? tagged.get("bytes").binaryValue()
                    : tagged.path("text").textValue();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Object tagged(JsonNode data) {
        if (data.isTextual() || data.isBinary()) {
            return Map.of(data.isTextual() ? "text" : "bytes", data);
        }
        return data.isNull() ? null : Map.of("json", data.toString());
    }

    private static Object shown(TopicRecord record, JsonNode job) {
        if (job.has("only_fields")) {
            return record.fields();
        }
        if (job.has("brief")) {
            return Arrays.asList(record.partition(), record.key(), record.text().orElse(null));
        }
        Map<String, Object> shown = new HashMap<>(Map.of("partition", record.partition(), "offset", record.offset()));
        shown.put("key", tagged(record.key()));
        shown.put("value", tagged(record.value()));
        shown.put("key_bytes", record.keyBytes().orElse(null));
        shown.put("bytes", record.bytes().orElse(null));
        shown.put("time", record.time().toEpochMilli());
        shown.put(
                "headers",
                record.headers().stream()
                        .map(h -> Arrays.asList(h.getKey(), h.getValue().orElse(null)))
                        .toList());
        shown.put("cursor", job.get("do").asText().equals("follow") || job.has("with_cursor") ? record.cursor() : null);
        return shown;
    }
}
