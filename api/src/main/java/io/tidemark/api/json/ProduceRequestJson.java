package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.produce.WriteCondition;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The body of a produce request. It is JSON in one of two forms:
 *
 * <ul>
 *   <li>A "stream": one JSON object for each record, one after the other, such as {@code {...}{...}}, or an array of them.
 *   <li>A list: {@code {"entries": [...]}}. Each entry is a record with an id that the client chose.
 * </ul>
 *
 * @param ids the ids of the entries; empty for a stream, whose records have no ids
 * @param condition only a list can have one
 */
public record ProduceRequestJson(
        List<NewRecordJson> records,
        List<String> ids,
        IdempotenceAndTransactionFields producer,
        Optional<WriteCondition> condition) {
    private static final int MAX_ID_LENGTH = 80;
    private static final List<String> FIRST_RECORD_FIELDS =
            join(NewRecordJson.FIELDS, IdempotenceAndTransactionFields.FIELDS);

    public ProduceRequestJson {
        records = List.copyOf(records);
        ids = List.copyOf(ids);
    }

    /**
     * Reads a stream of records: one JSON object for each record. The first object can also have the fields of an
     * idempotent producer, such as the producer id.
     */
    public static ProduceRequestJson readStream(ApiRequest request, long nowMs, NewPayload.Encoder encoder) {
        List<JsonNode> nodes = recordNodes(request.text());
        if (nodes.isEmpty()) {
            throw HttpErrorException.badRequest("The body is empty: send one JSON object for each record.");
        }
        List<NewRecordJson> records = new ArrayList<>(nodes.size());
        JsonFieldReader first = JsonFieldReader.of("Record 1", nodes.get(0), FIRST_RECORD_FIELDS);
        for (JsonNode node : nodes) {
            JsonFieldReader fields = records.isEmpty()
                    ? first
                    : JsonFieldReader.of("Record " + (records.size() + 1), node, NewRecordJson.FIELDS);
            records.add(NewRecordJson.read(fields, nowMs, encoder));
        }
        return new ProduceRequestJson(
                records, List.of(), IdempotenceAndTransactionFields.read(request, first), Optional.empty());
    }

    private static List<JsonNode> recordNodes(String body) {
        List<JsonNode> values = StrictJsonMapper.readSeveral(body, HttpLimits.MAX_RECORDS);
        if (values.size() != 1 || !values.get(0).isArray()) {
            return values;
        }
        if (values.get(0).size() > HttpLimits.MAX_RECORDS) {
            throw HttpErrorException.tooMany("The array has more than " + HttpLimits.MAX_RECORDS + " records");
        }
        return values.get(0).valueStream().toList();
    }

    /** Parses a body of the form {@code {"entries": [...]}}. Each entry is a record with a client-chosen id. */
    public static ProduceRequestJson readBatch(ApiRequest request, long nowMs, NewPayload.Encoder encoder) {
        JsonFieldReader body = JsonFieldReader.of(
                StrictJsonMapper.BODY,
                StrictJsonMapper.readWithRecords(request.text()),
                join(List.of("entries", "condition"), IdempotenceAndTransactionFields.FIELDS));
        List<JsonNode> entries = body.list("entries", HttpLimits.MAX_BATCH_ENTRIES);
        if (entries.isEmpty()) {
            throw body.invalid("entries", "is missing or empty");
        }
        List<NewRecordJson> records = new ArrayList<>(entries.size());
        List<String> ids = new ArrayList<>(entries.size());
        Set<String> seen = new HashSet<>();
        for (JsonNode entry : entries) {
            JsonFieldReader fields =
                    JsonFieldReader.of("entries[" + ids.size() + "]", entry, join(List.of("id"), NewRecordJson.FIELDS));
            String id = fields.required("id", fields.text("id"));
            if (id.isEmpty() || id.length() > MAX_ID_LENGTH) {
                throw fields.invalid("id", "is not 1 to " + MAX_ID_LENGTH + " characters long");
            }
            if (!seen.add(id)) {
                throw fields.invalid("id", "is \"" + id + "\", the same as in an earlier entry");
            }
            ids.add(id);
            records.add(NewRecordJson.read(fields, nowMs, encoder));
        }
        return new ProduceRequestJson(
                records,
                ids,
                IdempotenceAndTransactionFields.read(request, body),
                body.value("condition").map(node -> WriteConditionJson.read(node, records)));
    }

    public ProduceRecordsRequest toRequest(TopicName topic) {
        return producer.toRequest(
                topic, records.stream().map(NewRecordJson::entry).toList());
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
