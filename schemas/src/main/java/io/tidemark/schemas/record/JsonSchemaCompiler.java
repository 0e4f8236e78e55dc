package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.PathType;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.schemas.json.Draft;
import io.tidemark.schemas.json.JsonSchemaDocument;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds networknt's validator for a JSON Schema. Used once, by one thread.
 *
 * <p>The library gets only the keywords that check a value, each as a {@link CountedKeyword}. It never sees an address:
 * {@code $ref} follows the targets that were found at the registration, and {@code $schema} only names a draft.
 */
final class JsonSchemaCompiler implements AutoCloseable {
    private static final String REF = "$ref";
    private static final Set<String> UNSUPPORTED = Set.of("$dynamicRef", "$recursiveRef");

    /** Keywords that only describe a value. Formats are among them, as in the newer drafts. */
    private static final Set<String> IGNORED =
            Set.of("id", "format", "contentEncoding", "contentMediaType", "readOnly", "writeOnly", "notAllowed");

    private static final int PART_BYTES = 400;
    private static final int MAX_BYTES = 16 << 20;

    private final JsonSchemaDocument document;
    private final Map<Draft, SchemaContext> contexts = new EnumMap<>(Draft.class);
    private final WorkMemory.Share memory = WorkMemory.PROCESS.newShare();
    private final Map<String, JsonPattern> patterns = new HashMap<>();
    private final IdentityHashMap<JsonNode, Target> targets = new IdentityHashMap<>();
    private final Queue<Runnable> uncompiled = new ArrayDeque<>();
    private long memoryBytes;

    /** Whether each member of a oneOf or anyOf is also compiled on its own. */
    private boolean wantsMembers;

    /** The target of a {@code $ref}. It is compiled later than the {@code $ref}, because it can contain it. */
    private static final class Target {
        private Optional<Schema> schema = Optional.empty();
    }

    JsonSchemaCompiler(JsonSchemaDocument document) {
        this.document = document;
    }

    private SchemaContext context(Draft draft) {
        return contexts.computeIfAbsent(draft, this::newContext);
    }

    private SchemaContext newContext(Draft draft) {
        Dialect dialect = dialect(
                switch (draft) {
                    case V4 -> Dialects.getDraft4();
                    case V7 -> Dialects.getDraft7();
                    case V2019 -> Dialects.getDraft201909();
                    case V2020 -> Dialects.getDraft202012();
                });
        SchemaRegistry registry = SchemaRegistry.builder()
                .defaultDialectId(dialect.getId())
                .dialectRegistry((_, _) -> dialect)
                .schemaLoader(loader -> loader.allow(_ -> false))
                .schemaRegistryConfig(SchemaRegistryConfig.builder()
                        .preloadSchema(false)
                        .pathType(PathType.JSON_PATH)
                        .regularExpressionFactory(text -> pattern(text)::isFoundIn)
                        .build())
                .build();
        return new SchemaContext(dialect, registry) {
            // Tidemark takes true and false as schemas in each draft. The library refuses them in draft 4.
            @Override
            public Schema newSchema(SchemaLocation location, JsonNode node, @Nullable Schema parent) {
                return draft == Draft.V4 && node.isBoolean()
                        ? context(Draft.V7).newSchema(location, node, parent)
                        : super.newSchema(location, node, parent);
            }
        };
    }

    private Dialect dialect(Dialect draft) {
        Dialect.Builder dialect = Dialect.builder("urn:tidemark")
                .specificationVersion(draft.getSpecificationVersion())
                .idKeyword("urn:tidemark:no-id")
                .unknownKeywordFactory((_, _) -> null);
        Stream.concat(draft.getKeywords().values().stream(), Stream.of(KeywordType.TRUE, KeywordType.FALSE))
                .filter(keyword -> keyword instanceof KeywordType && !IGNORED.contains(keyword.getValue()))
                .forEach(keyword -> dialect.keyword(new Counted(keyword)));
        return dialect.build();
    }

    /** @throws MisfitException with the reason why the schema cannot validate */
    Schema compile() {
        Target root = target(document.root());
        try {
            while (!uncompiled.isEmpty()) {
                uncompiled.remove().run();
            }
        } catch (SchemaException e) {
            throw e.getCause() instanceof MisfitException reason
                    ? reason
                    : new MisfitException("a keyword has a value that its draft does not allow: " + e.getMessage());
        }
        return root.schema.orElseThrow();
    }

    /** Works like {@link #compile}, but returns validators for parts of the schema, among them the members of unions. */
    IdentityHashMap<JsonNode, Schema> compileMembers() {
        wantsMembers = true;
        compile();
        IdentityHashMap<JsonNode, Schema> members = new IdentityHashMap<>();
        targets.forEach((node, target) -> members.put(node, target.schema.orElseThrow()));
        return members;
    }

    /** Returns about how much memory the compiled schema needs. */
    int memoryBytes() {
        return (int) memoryBytes;
    }

    private void take(long bytes) {
        memoryBytes += bytes;
        if (memoryBytes > MAX_BYTES) {
            throw new MisfitException("its validator would need more than " + (MAX_BYTES >> 20) + " MiB");
        }
        memory.growTo(memoryBytes);
    }

    private JsonPattern pattern(String text) {
        return patterns.computeIfAbsent(text, _ -> {
            JsonPattern pattern = JsonPattern.compile(text);
            take(pattern.size().sizeBytes());
            return pattern;
        });
    }

    private Target target(JsonNode node) {
        return targets.computeIfAbsent(node, this::compileLater);
    }

    private Target compileLater(JsonNode node) {
        Target target = new Target();
        uncompiled.add(() -> target.schema =
                Optional.of(context(document.draftOf(node)).newSchema(SchemaLocation.DOCUMENT, node, null)));
        return target;
    }

    /** Returns the steps of all patterns that a keyword tries. */
    private long patternSteps(String keyword, JsonNode schema) {
        Stream<String> texts = switch (keyword) {
            case "pattern" -> Stream.of(schema.path(keyword).asText());
            case "patternProperties", "additionalProperties" ->
                schema.path("patternProperties").propertyStream().map(Map.Entry::getKey);
            default -> Stream.empty();
        };
        return texts.mapToLong(text -> pattern(text).size().steps()).sum();
    }

    @Override
    public void close() {
        memory.close();
    }

    /** A keyword of the library, whose validators count their work. */
    private final class Counted implements Keyword {
        private final Keyword original;

        Counted(Keyword original) {
            this.original = original;
        }

        @Override
        public String getValue() {
            return original.getValue();
        }

        @Override
        public KeywordValidator newValidator(SchemaLocation location, JsonNode value, Schema parent, SchemaContext same)
                throws Exception {
            try {
                if (UNSUPPORTED.contains(getValue())) {
                    throw new MisfitException("it has " + getValue() + ", which is not supported");
                }
                KeywordCost cost = KeywordCost.of(getValue(), value, patternSteps(getValue(), parent.getSchemaNode()));
                take(PART_BYTES * (1 + cost.schemaSize() / 2));
                return new CountedKeyword(location, this, value, cost, check(location, value, parent, same));
            } catch (MisfitException e) {
                // The library logs each other exception.
                throw new SchemaException(e);
            } catch (IllegalArgumentException e) {
                throw new SchemaException(new MisfitException(
                        "its " + getValue() + " has a value that its draft does not allow: " + e.getMessage()));
            }
        }

        private CountedKeyword.Check check(SchemaLocation location, JsonNode value, Schema parent, SchemaContext same)
                throws Exception {
            if (getValue().equals(REF)) {
                Target target = target(document.target(parent.getSchemaNode()));
                return (run, node, root, path) -> target.schema.orElseThrow().validate(run, node, root, path);
            }
            if (wantsMembers && (getValue().equals("oneOf") || getValue().equals("anyOf"))) {
                value.forEach(JsonSchemaCompiler.this::target);
            }
            CountedKeyword.Check check = original.newValidator(location, value, parent, same)::validate;
            // The library would compare the values of an object too.
            return !getValue().equals("uniqueItems")
                    ? check
                    : (run, node, root, path) -> {
                        if (node.isArray()) {
                            check.run(run, node, root, path);
                        }
                    };
        }
    }
}
