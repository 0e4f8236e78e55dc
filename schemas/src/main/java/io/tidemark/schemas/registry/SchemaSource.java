package io.tidemark.schemas.registry;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.ReferencedSchema;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.json.JsonSchemaDocument;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * All that a parser needs. Only this class knows the three parsers, so their libraries are loaded at the first use.
 *
 * @param references all that the schema refers to, directly or not
 */
record SchemaSource(SchemaType type, String text, Bytes descriptor, List<ReferencedSchema> references) {
    /** For the parsed form and the decoders of a usual schema. */
    private static final int KEPT_BYTES_PER_BYTE = 24;

    private static final int KEPT_BYTES_PER_SCHEMA = 4 << 10;
    /** For parsing and comparing the worst schemas, which have a part in every three bytes. */
    private static final int WORK_BYTES_PER_BYTE = 120;

    /**
     * Loads the references of a schema. If two have the same name, the first counts.
     *
     * @throws SchemaException if there are too many, or they are too large together
     */
    static SchemaSource load(
            SchemaType type,
            String text,
            Bytes descriptor,
            List<SchemaContent.Link> links,
            IntFunction<SchemaContent> byId) {
        Loader loader = new Loader(byId);
        loader.addAll(links);
        return new SchemaSource(type, text, descriptor, loader.loaded);
    }

    static SchemaException tooManyReferences() {
        return SchemaError.TOO_LARGE.exception("The schema has more than " + SchemaLimits.MAX_REFERENCES
                + " references, including those of its references.");
    }

    /** Parses the schema, and uses it while the memory for that work is counted. */
    <T> T withParsed(Function<ParsedSchema, T> use) {
        return WorkMemory.PROCESS.call((long) WORK_BYTES_PER_BYTE * size(), () -> use.apply(parse()));
    }

    /** Returns whether it needs so much memory that few such schemas can be parsed at the same time. */
    boolean isLarge() {
        return (long) WORK_BYTES_PER_BYTE * size() > WorkMemory.PROCESS.budget().limitBytes() / 4;
    }

    private ParsedSchema parse() {
        return switch (type) {
            case AVRO -> AvroSchema.parse(text, references);
            case JSON -> JsonSchemaDocument.parse(text, references);
            case PROTOBUF ->
                descriptor.isEmpty()
                        ? ProtobufSchema.parse(text, references)
                        : ProtobufSchema.ofDescriptor(descriptor, references);
        };
    }

    /** Estimates the memory of the parsed schema. */
    int keptBytes() {
        return KEPT_BYTES_PER_SCHEMA + KEPT_BYTES_PER_BYTE * size();
    }

    private int size() {
        return Math.max(text.length(), descriptor.size())
                + references.stream()
                        .mapToInt(reference -> reference.content().size())
                        .sum();
    }

    private static final class Loader {
        private final IntFunction<SchemaContent> byId;
        private final Set<String> names = new HashSet<>();
        private final List<ReferencedSchema> loaded = new ArrayList<>();
        private long bytes;

        Loader(IntFunction<SchemaContent> byId) {
            this.byId = byId;
        }

        void addAll(List<SchemaContent.Link> links) {
            for (SchemaContent.Link link : links) {
                if (names.add(link.reference().name())) {
                    add(link);
                }
            }
        }

        private void add(SchemaContent.Link link) {
            if (names.size() > SchemaLimits.MAX_REFERENCES) {
                throw tooManyReferences();
            }
            SchemaContent content = byId.apply(link.id());
            bytes += content.size();
            if (bytes > SchemaLimits.MAX_REFERENCED_BYTES) {
                throw SchemaError.TOO_LARGE.exception("The schema's references have more than "
                        + SchemaLimits.MAX_REFERENCED_BYTES + " bytes in total.");
            }
            addAll(content.links());
            loaded.add(new ReferencedSchema(link.reference().name(), content));
        }
    }
}
