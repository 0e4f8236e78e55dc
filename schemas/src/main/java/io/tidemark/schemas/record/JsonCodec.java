package io.tidemark.schemas.record;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import io.tidemark.schemas.json.JsonSchemaDocument;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/** The codec of a JSON Schema. Its data is JSON already, so decoding needs no validator. */
final class JsonCodec implements Codec {
    private final JsonSchemaDocument document;
    private final IntConsumer onGrowth;
    private final AtomicBoolean isCounted = new AtomicBoolean();
    private volatile Optional<Shape> shape = Optional.empty();
    private volatile Optional<Consumer<JsonNode>> validator = Optional.empty();
    private volatile Optional<JsonChoice.Validator> members = Optional.empty();

    JsonCodec(JsonSchemaDocument document, IntConsumer onGrowth) {
        this.document = document;
        this.onGrowth = onGrowth;
    }

    @Override
    public void check(TaggedBytes data) {
        JsonValues.withTree(data.data().toByteArray(), validator());
    }

    @Override
    public void decode(TaggedBytes data, JsonGenerator json) {
        JsonValues.withTree(data.data().toByteArray(), value -> JsonValues.copy(value, json));
    }

    @Override
    public Shape shapeOf(TaggedBytes data) {
        return shape.orElseGet(this::findShape);
    }

    @Override
    public void encode(JsonNode value, ByteOutput out) {
        validator().accept(value);
        JsonValues.write(out, json -> JsonValues.copy(value, json));
    }

    private Shape findShape() {
        Shape found = new JsonShapes(document, this::accepts).of(List.of(document.root()));
        shape = Optional.of(found);
        return found;
    }

    private boolean accepts(JsonNode member, JsonNode value, LongConsumer onEnd) {
        return members.orElseGet(this::compileMembers).accepts(member, value, onEnd);
    }

    private JsonChoice.Validator compileMembers() {
        JsonChoice.Validator compiled;
        try (JsonSchemaCompiler compiler = new JsonSchemaCompiler(document)) {
            IdentityHashMap<JsonNode, Schema> schemas = compiler.compileMembers();
            onGrowth.accept(compiler.memoryBytes());
            compiled = (member, value, onEnd) -> !schemas.containsKey(member)
                    || JsonValidation.firstError(schemas.get(member), value, onEnd)
                            .isEmpty();
        } catch (MisfitException e) {
            compiled = (_, _, _) -> {
                throw new MisfitException("the schema cannot be used for validation, because " + e.reason());
            };
        }
        members = Optional.of(compiled);
        return compiled;
    }

    /** Takes no lock, because compiling can wait for memory. At worst, several threads compile. */
    private Consumer<JsonNode> validator() {
        return validator.orElseGet(this::compile);
    }

    private Consumer<JsonNode> compile() {
        Consumer<JsonNode> compiled;
        try (JsonSchemaCompiler compiler = new JsonSchemaCompiler(document)) {
            Schema schema = compiler.compile();
            if (!isCounted.getAndSet(true)) {
                onGrowth.accept(compiler.memoryBytes());
            }
            compiled = value -> JsonValidation.run(schema, value);
        } catch (MisfitException e) {
            compiled = _ -> {
                throw new MisfitException("the schema cannot be used for validation, because " + e.reason());
            };
        }
        validator = Optional.of(compiled);
        return compiled;
    }
}
