package io.tidemark.api.json;

import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.record.RecordPart;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The fields by which a key or value in a produce request chooses its schema, as in Confluent's REST Proxy. At most one
 * of the last three is present. Without them, the latest version of the subject is meant.
 *
 * @param text a schema to register
 */
public record SchemaChoice(
        RecordPart part,
        Optional<SchemaType> type,
        Optional<String> subject,
        Optional<String> text,
        Optional<Integer> id,
        Optional<Integer> version) {

    static final List<String> FIELDS = List.of("subject", "schema", "schema_id", "schema_version");

    /** The type JSON means JSON without a schema. */
    static final Map<String, SchemaType> TYPES =
            Map.of("AVRO", SchemaType.AVRO, "JSONSCHEMA", SchemaType.JSON, "PROTOBUF", SchemaType.PROTOBUF);

    public static String nameOf(SchemaType type) {
        return type == SchemaType.JSON ? "JSONSCHEMA" : type.name();
    }

    /** Returns whether the request has only data, and says nothing about a schema. */
    public boolean isImplicit() {
        return Stream.of(type, subject, text, id, version).allMatch(Optional::isEmpty);
    }

    static SchemaChoice read(RecordPart part, Optional<SchemaType> type, JsonFieldReader fields) {
        SchemaChoice choice = new SchemaChoice(
                part,
                type,
                fields.text("subject"),
                fields.text("schema"),
                fields.number("schema_id", 1, Integer.MAX_VALUE).map(Long::intValue),
                fields.number("schema_version", 1, Integer.MAX_VALUE).map(Long::intValue));
        if (Stream.of(choice.text, choice.id, choice.version)
                        .filter(Optional::isPresent)
                        .count()
                > 1) {
            throw fields.invalid(
                    "schema,", "schema_id and schema_version are mutually exclusive. Specify only one of them");
        }
        if (type.isEmpty() && choice.text.isPresent()) {
            throw fields.invalid("type", "is missing: a schema needs AVRO, JSONSCHEMA or PROTOBUF");
        }
        return choice;
    }
}
