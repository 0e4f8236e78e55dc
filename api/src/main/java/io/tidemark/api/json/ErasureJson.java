package io.tidemark.api.json;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.common.Bytes;
import io.tidemark.layout.ErasureRecord.Scope;
import io.tidemark.schemas.record.RecordPart;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The body of a request to erase the history of a key.
 *
 * @param partition present in the scope of a partition
 * @param origins the topics whose dead letters leave the table; empty for all rows
 */
public record ErasureJson(Scope scope, Optional<Integer> partition, Bytes key, List<String> origins) {
    public static ErasureJson read(String text) {
        JsonFieldReader body =
                JsonFieldReader.ofBody(text, List.of("partition_id", "table", "backups", "origins", "key"));
        Optional<Long> partition = body.number("partition_id", Integer.MIN_VALUE, Integer.MAX_VALUE);
        Scope scope = scopeOf(body, partition.isPresent());
        List<String> origins = body.list("origins", 1_000).stream()
                .map(name -> TopicName.parse(name.isTextual() ? name.textValue() : "")
                        .toOptional()
                        .orElseThrow(() -> body.invalid("origins", "has an entry that is not a valid topic name"))
                        .value())
                .toList();
        if (body.value("origins").isPresent() && (origins.isEmpty() || scope != Scope.TABLE)) {
            throw body.invalid("origins", "needs table, and at least one topic");
        }
        // The newest schema could give other bytes than the one that the records were written with.
        NewPayload key = NewPayload.read(
                RecordPart.KEY, body.at("key"), body.required("key", body.value("key")), (_, _, where) -> {
                    throw HttpErrorException.badRequest(
                            where + " needs the type STRING or BINARY, because an erasure compares stored bytes.");
                });
        Bytes bytes = key.bytes().orElseThrow(() -> body.invalid("key", "needs data"));
        return new ErasureJson(scope, partition.map(Long::intValue), bytes, origins);
    }

    private static Scope scopeOf(JsonFieldReader body, boolean hasPartition) {
        List<Scope> given = new ArrayList<>();
        if (hasPartition) {
            given.add(Scope.PARTITION);
        }
        if (body.flag("table").orElse(false)) {
            given.add(Scope.TABLE);
        }
        if (body.flag("backups").orElse(false)) {
            given.add(Scope.TOPIC);
        }
        if (given.size() != 1) {
            throw HttpErrorException.badRequest(
                    "The body needs either partition_id, or one of table and backups with the value true.");
        }
        return given.getFirst();
    }
}
