package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.Condition.Basis;
import io.tidemark.client.Condition.Target;
import io.tidemark.client.NewRecord.Encoding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes records on a condition: in one request, so that all are stored, or none. */
final class ConditionalWriter extends Writer {
    private static final int MAX_ENTRIES = 1000;
    private static final int UNFINISHED_CHECK = 40901;

    /** The answers of the check. The server begins it only if the idempotency key has stored nothing. */
    private static final Set<Integer> AFTER_KEY_LOOKUP = Set.of(41200, UNFINISHED_CHECK, 41601, 41602, 50301);

    /** A conflict, a topic that was made again, and offsets outside the log. */
    private static final Set<Integer> READ_AGAIN = Set.of(41200, 40902, 41601, 41602);

    private final String topic;
    private final String key;
    private final Basis basis;

    /** @param key the program can repeat the call with it if the outcome is unknown */
    ConditionalWriter(Api api, String topic, String topicPath, String key, boolean isCallersKey, Basis basis) {
        super(api, topicPath, new Requests(true, Optional.of(key), OptionalInt.empty()));
        this.mayRepeatACall = isCallersKey;
        this.key = key;
        this.topic = topic;
        this.basis = basis;
    }

    @Override
    long writeAll(Iterator<?> records, Encoding encoding) {
        List<Entry> batch = new ArrayList<>();
        while (records.hasNext()) {
            if (batch.size() == MAX_ENTRIES) {
                throw new IllegalArgumentException(
                        "A write with unlessChanged is one request, so it takes at most " + MAX_ENTRIES + " records.");
            }
            NewRecord record = NewRecord.of(records.next());
            try {
                batch.add(new Entry(batch.size(), record.encode(encoding)));
            } catch (IllegalArgumentException e) {
                refuse(batch.size(), record, e, batch);
                throwFailure(batch.size() + 1L);
            }
        }
        if (!batch.isEmpty()) {
            storeTogether(batch);
        }
        return batch.size();
    }

    private void storeTogether(List<Entry> batch) {
        ObjectNode request = request(batch);
        try {
            JsonNode answer = api().parse(send(request));
            JsonNode stored = answer.path("successes");
            JsonNode reports = stored.isEmpty() ? answer.path("failures") : stored;
            if (reports.size() != batch.size()) {
                throw api().strangeAnswer();
            }
            for (Entry entry : batch) {
                ObjectNode report = (ObjectNode) reports.get((int) entry.number());
                String line = Json.text(stored.isEmpty() ? report : report.put("error_code", 200));
                problemIn(line, entry.number() == 0).ifPresent(error -> fail(entry.number(), entry.record(), error));
            }
        } catch (TidemarkException e) {
            batch.forEach(entry -> fail(entry.number(), entry.record(), e));
        }
        if (cause().isEmpty()
                || READ_AGAIN.contains(cause().get().field("error_code").asInt())) {
            basis.settle();
        }
        throwFailure(batch.size());
    }

    @Override
    WriteException failure(TidemarkException first, long taken) {
        if (first.isConflict()) {
            return new ConflictException(first, refused, failed);
        }
        String advice = " Do not decide again, but repeat this call with the idempotency key " + key + ".";
        return first.mayHaveApplied()
                ? new WriteException(first, taken, refused, failed, advice)
                : super.failure(first, taken);
    }

    private ObjectNode request(List<Entry> batch) {
        List<ObjectNode> entries = batch.stream()
                .map(entry ->
                        ((ObjectNode) Json.parse(entry.encoded().line())).put("id", String.valueOf(entry.number())))
                .toList();
        Condition condition = basis.conditionFor(new Target(
                topic,
                entries.stream().map(entry -> keyOf(entry.path("key"))).collect(Collectors.toSet()),
                entries.stream()
                        .filter(entry -> entry.has("partition_id"))
                        .map(entry -> entry.path("partition_id").asInt())
                        .collect(Collectors.toSet())));
        entries.forEach(entry -> entry.put("partition_id", condition.partition().orElse(null)));
        return Json.object().putPOJO("entries", entries).set("condition", condition.fields());
    }

    /** The bytes of a key with a schema are not known here, so it equals no other. */
    private static Optional<String> keyOf(JsonNode key) {
        return Optional.ofNullable(
                key.has("subject") ? key.toString() : key.path("data").textValue());
    }

    /** Goes on after each unfinished check. */
    private byte[] send(ObjectNode request) {
        Map<String, String> headers = Map.of("Idempotency-Key", nextKey());
        boolean mayHaveApplied = false;
        while (true) {
            byte[] body = Json.text(request).getBytes(StandardCharsets.UTF_8);
            try {
                return api().write(path() + ":batch", headers, body, /* lines= */ 0, true, api().timeout());
            } catch (TidemarkException e) {
                int code = e.field("error_code").asInt();
                mayRepeatACall &= !AFTER_KEY_LOOKUP.contains(code);
                boolean isUnanswered = e.status() == 0 || e.status() == 429 || e.status() >= 500;
                mayHaveApplied |= e.mayHaveApplied() || (mayRepeatACall && isUnanswered);
                if (code != UNFINISHED_CHECK) {
                    // After a conflict, no earlier try can be stored any more.
                    throw e.having(mayHaveApplied && !e.isConflict());
                }
                ObjectNode condition = request.withObjectProperty("condition").without("end_offset");
                condition
                        .putArray("end_offsets")
                        .addObject()
                        .put("partition_id", e.field("partition_id").asInt())
                        .put("offset", e.field("offset").asLong());
            }
        }
    }
}
