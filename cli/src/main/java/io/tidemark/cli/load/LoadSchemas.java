package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.RegistryClient;
import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.ReferencedSchema;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.json.JsonSchemaDocument;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import io.tidemark.schemas.record.RecordEncoder;
import io.tidemark.wire.RegisteredSchemaData;
import io.tidemark.wire.SchemaReferenceData;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The schemas of the subject of {@code load --subject} or {@code --key-subject}, as the registry has them. Thread-safe. */
record LoadSchemas(RegistryClient registry, String subject, int latestId, Map<Integer, RecordEncoder> encoders) {
    /** The latest version is the one at the time of this call. */
    LoadSchemas(RegistryClient registry, String subject) {
        this(registry, subject, registry.version(subject, "latest").id(), new ConcurrentHashMap<>());
    }

    RecordEncoder encoder(int id) {
        return encoders.computeIfAbsent(id, this::download);
    }

    private RecordEncoder download(int id) {
        RegisteredSchemaData schema = registry.call(ApiCall.get("/schemas/ids/" + id), RegisteredSchemaData.class);
        try {
            return new RecordEncoder(id, parse(registry, schema));
        } catch (SchemaException e) {
            throw new CommandFailure("The schema " + id + " cannot be used. " + e.getMessage());
        }
    }

    /** Parses a schema that the registry has answered with, and downloads its references. */
    static ParsedSchema parse(RegistryClient registry, RegisteredSchemaData schema) {
        return parse(registry, schema, new HashSet<>(), new ArrayList<>());
    }

    /** Adds the references of a schema to the list, each after its own references, and then parses the schema. */
    private static ParsedSchema parse(
            RegistryClient registry,
            RegisteredSchemaData schema,
            Set<String> names,
            List<ReferencedSchema> references) {
        for (SchemaReferenceData reference : schema.references()) {
            String name = reference.name();
            if (names.add(name)) {
                RegisteredSchemaData version = registry.version(
                                reference.subject(), String.valueOf(reference.version()))
                        .registered();
                ParsedSchema parsed = parse(registry, version, names, references);
                references.add(new ReferencedSchema(
                        name,
                        new SchemaContent(
                                parsed.type(),
                                parsed.text(),
                                parsed.descriptor(),
                                Optional.empty(),
                                List.of(),
                                Bytes.EMPTY)));
            }
        }
        String text = schema.schema();
        // Confluent's registry leaves out the type of an Avro schema.
        return switch (SchemaType.valueOf(Objects.requireNonNullElse(schema.schemaType(), SchemaType.AVRO.name()))) {
            case AVRO -> AvroSchema.parse(text, references);
            case JSON -> JsonSchemaDocument.parse(text, references);
            case PROTOBUF -> ProtobufSchema.parse(text, references);
        };
    }
}
