package io.tidemark.api.json;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.record.Bytes;
import io.tidemark.schemas.record.RecordPart;
import java.util.List;
import java.util.Optional;

/**
 * The body of a request to erase the history of a key.
 *
 * @param partition empty for the rows of the table
 */
public record ErasureJson(Optional<Integer> partition, Bytes key) {
    public static ErasureJson read(String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, List.of("partition_id", "table", "key"));
        Optional<Long> partition = body.number("partition_id", Integer.MIN_VALUE, Integer.MAX_VALUE);
        if (partition.isPresent() == body.flag("table").orElse(false)) {
            throw HttpErrorException.badRequest("The body needs either partition_id, or table with the value true.");
        }
        // The newest schema could give other bytes than the one that the records were written with.
        NewPayload key = NewPayload.read(
                RecordPart.KEY, body.at("key"), body.required("key", body.value("key")), (choice, json, where) -> {
                    throw HttpErrorException.badRequest(
                            where + " needs the type STRING or BINARY, because an erasure compares stored bytes.");
                });
        return new ErasureJson(
                partition.map(Long::intValue), key.bytes().orElseThrow(() -> body.invalid("key", "needs data")));
    }
}
