package io.tidemark.api.json;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.record.Bytes;
import io.tidemark.schemas.record.RecordPart;
import java.util.List;

/** The body of a request to erase the history of a key. */
public record ErasureJson(int partition, Bytes key) {
    public static ErasureJson read(String text) {
        JsonFieldReader body =
                JsonFieldReader.of("The body", StrictJsonMapper.read(text), List.of("partition_id", "key"));
        long partition =
                body.required("partition_id", body.number("partition_id", Integer.MIN_VALUE, Integer.MAX_VALUE));
        // The newest schema could give other bytes than the one that the records were written with.
        NewPayload key = NewPayload.read(
                RecordPart.KEY, body.at("key"), body.required("key", body.value("key")), (choice, json, where) -> {
                    throw HttpErrorException.badRequest(
                            where + " needs the type STRING or BINARY, because an erasure compares stored bytes.");
                });
        return new ErasureJson((int) partition, key.bytes().orElseThrow(() -> body.invalid("key", "needs data")));
    }
}
