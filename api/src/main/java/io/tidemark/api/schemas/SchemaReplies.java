package io.tidemark.api.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.util.RawValue;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.wire.RegisteredSchemaData;
import io.tidemark.wire.SchemaReferenceData;
import io.tidemark.wire.SubjectVersionData;
import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Writes the answers of the registry to one request. */
record SchemaReplies(SchemaLookup lookup, RegistryRequest request) {
    SubjectVersionData version(String subject, SubjectVersion version) {
        RegisteredSchemaData schema = schema(lookup.existing(version.id()));
        return new SubjectVersionData(
                /* warning= */ Optional.empty(),
                subject,
                version.number(),
                schema.id(),
                schema.guid(),
                schema.schemaType(),
                schema.references(),
                schema.metadata(),
                schema.schema(),
                version.deleted());
    }

    RegisteredSchemaData schema(StoredSchema schema) {
        SchemaContent content = schema.content();
        List<SchemaReferenceData> references = content.links().stream()
                .map(SchemaContent.Link::reference)
                .map(reference -> new SchemaReferenceData(reference.name(), reference.subject(), reference.version()))
                .toList();
        Optional<JsonNode> metadata =
                content.metadata().map(json -> JsonNodeFactory.instance.rawValueNode(new RawValue(json)));
        return new RegisteredSchemaData(
                schema.id(), schema.guid().toString(), content.type().name(), references, metadata, text(schema));
    }

    /** Returns an answer that is only the text of a schema. */
    ApiReply bare(StoredSchema schema) {
        MediaType type = schema.content().type() == SchemaType.PROTOBUF ? MediaType.TEXT : MediaType.JSON;
        return ApiReply.of(200, type.value(), Bytes.utf8(text(schema)));
    }

    private String text(StoredSchema schema) {
        return request.text("format").equalsIgnoreCase("serialized") ? lookup.serialized(schema) : lookup.text(schema);
    }

    /** Returns the part of a list that {@code offset} and {@code limit} select. Converts only that part. */
    <T> ApiReply list(Stream<T> all, Function<T, JsonNode> toJson) {
        Iterator<T> wanted = all.skip(request.count("offset").orElse(0))
                .limit(request.count("limit").orElse(Integer.MAX_VALUE))
                .iterator();
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        list.write('[');
        long sizeBytes = "[]".length();
        while (wanted.hasNext()) {
            SchemaLimits.checkCpuTime("Request a part of the list with the parameters offset and limit.");
            Bytes entry = Bytes.utf8((list.size() > 1 ? "," : "") + StrictJsonMapper.text(toJson.apply(wanted.next())));
            sizeBytes += GatewayResponse.sizeOf(entry);
            if (sizeBytes > HttpLimits.MAX_CARRIED_BYTES) {
                throw SchemaError.TOO_LARGE.exception(
                        "The list is too large for one response. Request a part of it with the parameters"
                                + " offset and limit.");
            }
            list.writeBytes(entry.toByteArray());
        }
        list.write(']');
        return ApiReply.json(200, Bytes.wrap(list.toByteArray()));
    }
}
