package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.RecordHashes;
import java.time.Instant;

/** The times of the first and the last record of a file. */
record TimeSpan(Instant first, Instant last) {
    static TimeSpan of(RecordHashes file) {
        return new TimeSpan(timeOf(file.first()), timeOf(file.last()));
    }

    private static Instant timeOf(InputRecord input) {
        return Instant.ofEpochMilli(input.record().timestampMs());
    }

    ObjectNode encode() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("first", first.toEpochMilli())
                .put("last", last.toEpochMilli());
    }

    static TimeSpan decode(JsonNode json) {
        return new TimeSpan(
                Instant.ofEpochMilli(json.path("first").asLong()),
                Instant.ofEpochMilli(json.path("last").asLong()));
    }
}
