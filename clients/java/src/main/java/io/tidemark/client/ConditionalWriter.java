package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.Condition.Basis;
import io.tidemark.client.Condition.Target;
import io.tidemark.client.NewRecord.Encoding;
import io.tidemark.client.transport.Problem;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes records on a condition: in one request, so that all are stored, or none. */
final class ConditionalWriter extends Writer {
    private static final int MAX_ENTRIES = 1000;

    /** The answers of the check. The server begins it only if the idempotency key has stored nothing. */
    private static final Set<Integer> AFTER_KEY_LOOKUP = Set.of(41200, UNFINISHED_CHECK, 41601, 41602, 50301);

    /** A conflict, a topic that was made again, and offsets outside the log. */
    private static final Set<Integer> READ_AGAIN = Set.of(41200, 40902, 41601, 41602);

    private final String topic;
    private final String key;
    private final Basis basis;
    private boolean mayHaveApplied;

    /** @param key the program can repeat the call with it if the outcome is unknown */
    ConditionalWriter(Api api, String topic, String topicPath, String key, boolean isCallersKey, Basis basis) {
        super(api, topicPath, new Requests(true, Optional.of(key), OptionalInt.empty()));
        this.mayRepeatACall = isCallersKey;
        this.key = key;
        this.topic = topic;
        this.basis = basis;
    }

    @Override
    long writeAll(Iterator<?> records, boolean isCollection, Encoding encoding) {
        List<Line> batch = new ArrayList<>();
        while (records.hasNext()) {
            if (batch.size() == MAX_ENTRIES) {
                throw new IllegalArgumentException(
                        "A write with unlessChanged is one request, so it takes at most " + MAX_ENTRIES + " records.");
            }
            NewRecord record = NewRecord.of(records.next());
            try {
                batch.add(record.encode(encoding).numbered(batch.size()));
            } catch (IllegalArgumentException e) {
                refuse(batch.size(), record, e, batch);
                throwFailure(giveUp(records, isCollection, batch.size() + 1L));
            }
        }
        if (!batch.isEmpty()) {
            storeOnCondition(batch);
        }
        return batch.size();
    }

    private void storeOnCondition(List<Line> batch) {
        List<ObjectNode> entries = batch.stream()
                .map(line -> ((ObjectNode) Json.parse(line.json())).put("id", String.valueOf(line.number())))
                .toList();
        Condition condition = basis.conditionFor(new Target(
                topic,
                entries.stream().map(entry -> keyOf(entry.path("key"))).collect(Collectors.toSet()),
                entries.stream()
                        .filter(entry -> entry.has("partition_id"))
                        .map(entry -> entry.path("partition_id").asInt())
                        .collect(Collectors.toSet())));
        entries.forEach(entry -> entry.put("partition_id", condition.partition().orElse(null)));
        failAll(storeTogether(batch, entries.stream().map(Json::text).toList(), condition.fields()));
        if (cause().isEmpty() || READ_AGAIN.contains(cause().get().code())) {
            basis.settle();
        }
        throwFailure(batch.size());
    }

    @Override
    WriteException failure(Problem first, long taken) {
        if (first.isConflict()) {
            return new ConflictException(first, refused, failed);
        }
        String advice = " Do not read and decide again. Repeat this call with the idempotency key " + key + ".";
        return first.mayHaveApplied()
                ? new WriteException(first, taken, refused, failed, advice)
                : super.failure(first, taken);
    }

    /** The bytes of a key with a schema are not known here, so it equals no other. */
    private static Optional<String> keyOf(JsonNode key) {
        return Optional.ofNullable(
                key.has("subject") ? key.toString() : key.path("data").textValue());
    }

    @Override
    protected Problem problemOf(RuntimeException failure) {
        Problem last = super.problemOf(failure);
        mayRepeatACall &= !AFTER_KEY_LOOKUP.contains(last.code());
        boolean isUnanswered = last.status() == 0 || last.status() == 429 || last.status() >= 500;
        mayHaveApplied |= last.mayHaveApplied() || (mayRepeatACall && isUnanswered);
        // After a conflict, no earlier try can be stored any more.
        return new Problem(
                last.message(), last.status(), last.body(), last.isTemporary(), mayHaveApplied && !last.isConflict());
    }
}
