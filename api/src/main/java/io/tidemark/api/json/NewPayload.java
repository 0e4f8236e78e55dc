package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.record.RecordPart;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The key or value of a record in a produce request.
 *
 * @param bytes empty if the client has sent null
 * @param description the fields that the response has for it, without the size
 */
public record NewPayload(Optional<Bytes> bytes, ObjectNode description) {
    private static final List<String> FIELDS = Stream.concat(Stream.of("type", "data"), SchemaChoice.FIELDS.stream())
            .toList();

    private static final Map<String, String> TYPES = Stream.concat(
                    Stream.of(RecordDataFormat.values()).map(Enum::name), SchemaChoice.TYPES.keySet().stream())
            .collect(Collectors.toUnmodifiableMap(name -> name, name -> name));

    /** Encodes the data of the keys and values that have a schema. */
    public interface Encoder {
        /** @param where the path in the request body; error messages begin with it */
        NewPayload encode(SchemaChoice choice, Bytes json, String where);
    }

    static NewPayload read(RecordPart part, String where, JsonNode node, Encoder encoder) {
        JsonFieldReader fields = JsonFieldReader.of(where, node, FIELDS);
        Optional<String> type = fields.choice("type", TYPES);
        Optional<SchemaType> schemaType = type.map(SchemaChoice.TYPES::get);
        Optional<String> schemaField = fields.firstOf(SchemaChoice.FIELDS);
        ObjectNode description = StrictJsonMapper.object();
        // Data without a type has the latest schema of the topic, as in Confluent's proxy.
        boolean isBareData = type.isEmpty() && node.has("data");
        if (schemaType.isEmpty() && schemaField.isEmpty() && !isBareData) {
            RecordDataFormat format = RecordDataFormat.valueOf(fields.required("type", type));
            return new NewPayload(
                    fields.value("data").map(data -> format.decode(data, where)),
                    description.put("type", format.name()));
        }
        if (type.isPresent() && schemaType.isEmpty()) {
            throw fields.invalid(schemaField.orElseThrow(), "is only for the types AVRO, JSONSCHEMA and PROTOBUF");
        }
        SchemaChoice choice = SchemaChoice.read(part, schemaType, fields);
        return fields.value("data")
                .map(data -> encoder.encode(choice, RecordDataFormat.JSON.decode(data, where), where))
                .orElseGet(() -> new NewPayload(
                        Optional.empty(), description.put("type", type.orElse(RecordDataFormat.BINARY.name()))));
    }

    static NewPayload binary(Bytes bytes) {
        return new NewPayload(
                Optional.of(bytes), StrictJsonMapper.object().put("type", RecordDataFormat.BINARY.name()));
    }

    boolean hasSchema() {
        return description.has("schema_id");
    }

    /** Writes the description and the size as a field of the produce response. */
    void write(JsonGenerator json, String name) throws IOException {
        json.writeObjectFieldStart(name);
        for (Map.Entry<String, JsonNode> field : description.properties()) {
            if (field.getValue().isNumber()) {
                json.writeNumberField(field.getKey(), field.getValue().longValue());
            } else {
                json.writeStringField(field.getKey(), field.getValue().textValue());
            }
        }
        json.writeNumberField("size", bytes.map(Bytes::size).orElse(0));
        json.writeEndObject();
    }
}
