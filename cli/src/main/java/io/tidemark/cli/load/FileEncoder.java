package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.record.MisfitException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Encodes the values, or the keys, of one file. A load knows stored records by their bytes, so a file must keep the schema with which
 * its load began. The first value tells which file it is, also after a rotation. Used by one thread at a time.
 */
final class FileEncoder {
    private final LoadSchemas schemas;
    private final LoadHistory history;
    private final boolean again;
    private Optional<Choice> choice = Optional.empty();

    /** @param beginning a hash of the subject and of the first value */
    record Choice(String beginning, int schemaId) {
        ObjectNode encode() {
            return JsonNodeFactory.instance.objectNode().put("id", schemaId).put("beginning_sha256", beginning);
        }

        static Choice decode(JsonNode json) {
            return new Choice(
                    json.path("beginning_sha256").asText(), json.path("id").asInt());
        }
    }

    /** With {@code again}, only an unfinished load keeps its schema. */
    FileEncoder(LoadSchemas schemas, LoadHistory history, boolean again) {
        this.schemas = schemas;
        this.history = history;
        this.again = again;
    }

    /** Returns empty until the first value is encoded. */
    Optional<Choice> choice() {
        return choice;
    }

    /**
     * @param context more of the record, which also tells which file it is
     * @param refusal makes the exception for JSON that cannot be encoded, from the reason
     */
    Bytes encode(Bytes json, Bytes context, Function<String, RuntimeException> refusal) {
        if (choice.isEmpty()) {
            String beginning =
                    RecordHashes.of(Bytes.concat(List.of(Bytes.utf8(schemas.subject() + "\n"), json, context)));
            choice = Optional.of(
                    new Choice(beginning, history.schemaOf(beginning, again).orElse(schemas.latestId())));
        }
        int id = choice.get().schemaId();
        try {
            return schemas.encoder(id).encode(json);
        } catch (MisfitException e) {
            String advice = id == schemas.latestId()
                    ? ""
                    : " The first load of this file used that schema. Put newer records into a separate file.";
            throw refusal.apply("this does not match schema " + id + " of " + schemas.subject() + ": " + e.getMessage()
                    + "." + advice);
        }
    }
}
