package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.RecordHashes;
import java.util.Optional;

/** The first records of a file: all that it had at some time. */
record Prefix(long records, String hash, String hashBeforeLast, LastValue last) {
    static Prefix of(RecordHashes file, LastValue.Growth growth) {
        return new Prefix(file.count(), file.all(), file.beforeLast(), LastValue.of(file.last(), growth));
    }

    /** Returns whether the hashed records are those of this prefix. The last one may have grown. */
    boolean matches(RecordHashes file) {
        return file.count() == records
                && file.beforeLast().equals(hashBeforeLast)
                && (file.all().equals(hash) || last.hasGrownInto(file.last()));
    }

    /** Returns the part of a record that is inside this prefix. The first record of a file has the number 1. */
    Optional<InputRecord> inside(long number, InputRecord record) {
        return number > records ? Optional.empty() : Optional.of(number == records ? last.before(record) : record);
    }

    /** Returns the part of a record that follows this prefix. */
    Optional<InputRecord> after(long number, InputRecord record) {
        return number < records ? Optional.empty() : number == records ? last.gain(record) : Optional.of(record);
    }

    ObjectNode encode() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("records", records)
                .put("sha256", hash)
                .put("before_last_sha256", hashBeforeLast)
                .set("last_value", last.encode());
    }

    static Prefix decode(JsonNode json) {
        return new Prefix(
                json.path("records").asLong(),
                json.path("sha256").asText(),
                json.path("before_last_sha256").asText(),
                LastValue.decode(json.path("last_value")));
    }
}
