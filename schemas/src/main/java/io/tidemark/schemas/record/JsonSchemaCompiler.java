package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.JsonMetaSchema;
import com.networknt.schema.JsonNodePath;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaException;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.JsonValidator;
import com.networknt.schema.Keyword;
import com.networknt.schema.PathType;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaValidatorsConfig;
import com.networknt.schema.ValidationContext;
import com.networknt.schema.ValidationMessage;
import com.networknt.schema.ValidatorTypeCode;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.json.Draft;
import io.tidemark.schemas.json.JsonSchemaDocument;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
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

    /** The keywords whose schemas apply to the same value as the schema around them. */
    private static final Set<String> IN_PLACE =
            Set.of(REF, "allOf", "anyOf", "oneOf", "not", "if", "then", "else", "dependencies", "dependentSchemas");

    private static final int PART_BYTES = 400;
    private static final int MAX_BYTES = 16 << 20;
    private static final int MAX_COPIED_DEPTH = 2 * SchemaLimits.MAX_DEPTH;

    private final JsonSchemaDocument document;
    private final Map<Draft, ValidationContext> contexts = new EnumMap<>(Draft.class);
    private final WorkMemory.Share memory = WorkMemory.PROCESS.newShare();
    private final Map<String, JsonPattern> patterns = new HashMap<>();
    private final IdentityHashMap<JsonNode, Target> targets = new IdentityHashMap<>();
    private final Queue<Runnable> uncompiled = new ArrayDeque<>();
    private long memoryBytes;

    /** Whether each member of a oneOf or anyOf is also compiled on its own. */
    private boolean wantsMembers;

    /** The target of a {@code $ref}. It is compiled later than the {@code $ref}, because it can contain it. */
    private static final class Target {
        private Optional<JsonSchema> schema = Optional.empty();
    }

    JsonSchemaCompiler(JsonSchemaDocument document) {
        this.document = document;
    }

    private ValidationContext newContext(Draft draft) {
        JsonMetaSchema dialect = dialect(
                switch (draft) {
                    case V4 -> JsonMetaSchema.getV4();
                    case V7 -> JsonMetaSchema.getV7();
                    case V2019 -> JsonMetaSchema.getV201909();
                    case V2020 -> JsonMetaSchema.getV202012();
                });
        JsonSchemaFactory factory = JsonSchemaFactory.builder()
                .metaSchema(dialect)
                .defaultMetaSchemaIri(dialect.getIri())
                .metaSchemaFactory((address, any, config) -> dialect)
                .schemaLoaders(loaders -> loaders.add(address -> {
                    throw new IllegalStateException("no keyword may load " + address);
                }))
                .build();
        SchemaValidatorsConfig config = SchemaValidatorsConfig.builder()
                .preloadJsonSchema(false)
                .pathType(PathType.JSON_PATH)
                .regularExpressionFactory(text -> pattern(text)::isFoundIn)
                .build();
        return new ValidationContext(dialect, factory, config);
    }

    private JsonMetaSchema dialect(JsonMetaSchema draft) {
        JsonMetaSchema.Builder dialect = JsonMetaSchema.builder("urn:tidemark")
                .specification(draft.getSpecification())
                .idKeyword("urn:tidemark:no-id")
                .unknownKeywordFactory((name, any) -> null);
        Stream.concat(draft.getKeywords().values().stream(), Stream.of(ValidatorTypeCode.TRUE, ValidatorTypeCode.FALSE))
                .filter(keyword -> keyword instanceof ValidatorTypeCode && !IGNORED.contains(keyword.getValue()))
                .forEach(keyword -> dialect.keyword(new Counted(keyword)));
        return dialect.build();
    }

    /** @throws MisfitException with the reason why the schema cannot validate */
    JsonSchema compile() {
        Target root = sharedTarget(document.root());
        try {
            while (!uncompiled.isEmpty()) {
                uncompiled.remove().run();
            }
        } catch (JsonSchemaException e) {
            throw e.getCause() instanceof MisfitException reason
                    ? reason
                    : new MisfitException("a keyword has a value that its draft does not allow: " + e.getMessage());
        }
        return root.schema.orElseThrow();
    }

    /** Works like {@link #compile}, but returns validators for parts of the schema, among them the members of unions. */
    IdentityHashMap<JsonNode, JsonSchema> compileMembers() {
        wantsMembers = true;
        compile();
        IdentityHashMap<JsonNode, JsonSchema> members = new IdentityHashMap<>();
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
        return patterns.computeIfAbsent(text, any -> {
            JsonPattern pattern = JsonPattern.compile(text);
            take(pattern.size().sizeBytes());
            return pattern;
        });
    }

    /**
     * The library finds what {@code unevaluatedProperties} has left by the path through the schema. So a target that
     * such a keyword looks into is compiled once more, below its {@code $ref}.
     */
    private Target target(JsonSchema withRef, JsonNodePath path) {
        JsonNode node = document.target(withRef.getSchemaNode());
        if (!isSeenByUnevaluated(withRef)) {
            return sharedTarget(node);
        }
        if (path.getNameCount() > MAX_COPIED_DEPTH) {
            throw new MisfitException("its $ref leads in a circle");
        }
        return compileLater(node, path, withRef);
    }

    private static boolean isSeenByUnevaluated(JsonSchema schema) {
        JsonSchema parent = schema.getParentSchema();
        if (schema.getSchemaNode().has("unevaluatedProperties")
                || schema.getSchemaNode().has("unevaluatedItems")) {
            return true;
        }
        return parent != null
                && IN_PLACE.contains(schema.getEvaluationPath()
                        .getName(parent.getEvaluationPath().getNameCount()))
                && isSeenByUnevaluated(parent);
    }

    private Target sharedTarget(JsonNode node) {
        JsonNodePath path = new JsonNodePath(PathType.JSON_PATH).append(targets.size());
        return targets.computeIfAbsent(node, any -> compileLater(node, path, null));
    }

    private Target compileLater(JsonNode node, JsonNodePath path, @Nullable JsonSchema parent) {
        Target target = new Target();
        ValidationContext context = contexts.computeIfAbsent(document.draftOf(node), this::newContext);
        uncompiled.add(
                () -> target.schema = Optional.of(context.newSchema(SchemaLocation.DOCUMENT, path, node, parent)));
        return target;
    }

    /** Adds the check of further properties such as "#text". The library skips each name that begins with '#'. */
    private CountedKeyword.Check withHashNames(CountedKeyword.Check ofOtherNames, JsonNode schema, Target further) {
        List<JsonPattern> declared = schema.path("patternProperties")
                .propertyStream()
                .map(entry -> pattern(entry.getKey()))
                .toList();
        return (run, node, root, place) -> {
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                String name = field.getKey();
                if (name.startsWith("#")
                        && !schema.path("properties").has(name)
                        && declared.stream().noneMatch(pattern -> pattern.isFoundIn(name))) {
                    Set<ValidationMessage> errors =
                            further.schema.orElseThrow().validate(run, field.getValue(), root, place.append(name));
                    if (!errors.isEmpty()) {
                        return errors;
                    }
                }
            }
            return ofOtherNames.run(run, node, root, place);
        };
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
        public JsonValidator newValidator(
                SchemaLocation location, JsonNodePath path, JsonNode value, JsonSchema parent, ValidationContext same)
                throws Exception {
            try {
                if (UNSUPPORTED.contains(getValue())) {
                    throw new MisfitException("it has " + getValue() + ", which is not supported");
                }
                KeywordCost cost = KeywordCost.of(getValue(), value, patternSteps(getValue(), parent.getSchemaNode()));
                take(PART_BYTES * (1 + cost.schemaSize() / 2));
                return new CountedKeyword(
                        location, path, this, value, cost, check(location, path, value, parent, same));
            } catch (MisfitException e) {
                // The library logs each other exception.
                throw new JsonSchemaException(e);
            } catch (IllegalArgumentException e) {
                throw new JsonSchemaException(new MisfitException(
                        "its " + getValue() + " has a value that its draft does not allow: " + e.getMessage()));
            }
        }

        private CountedKeyword.Check check(
                SchemaLocation location, JsonNodePath path, JsonNode value, JsonSchema parent, ValidationContext same)
                throws Exception {
            if (getValue().equals(REF)) {
                Target target = target(parent, path);
                return (run, node, root, place) -> target.schema.orElseThrow().validate(run, node, root, place);
            }
            if (wantsMembers && (getValue().equals("oneOf") || getValue().equals("anyOf"))) {
                value.forEach(JsonSchemaCompiler.this::sharedTarget);
            }
            CountedKeyword.Check check = original.newValidator(location, path, value, parent, same)::validate;
            if (getValue().equals("additionalProperties")) {
                return withHashNames(
                        check,
                        parent.getSchemaNode(),
                        targets.computeIfAbsent(value, any -> compileLater(value, path, null)));
            }
            // The library would compare the values of an object too.
            return getValue().equals("uniqueItems")
                    ? (run, node, root, place) -> node.isArray() ? check.run(run, node, root, place) : Set.of()
                    : check;
        }
    }
}
