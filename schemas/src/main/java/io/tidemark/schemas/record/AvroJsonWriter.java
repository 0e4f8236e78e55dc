package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Writes Avro values as JSON for people: with bare optional values, decimal numbers and ISO times. */
final class AvroJsonWriter implements AvroVisitor {
    /** Such a decimal has 308 digits. The time to print one grows faster than its length. */
    private static final int MAX_DECIMAL_BYTES = 128;

    private final JsonGenerator json;

    AvroJsonWriter(JsonGenerator json) {
        this.json = json;
    }

    /** Returns whether a union has null and one other branch. Its values need no name of their branch. */
    static boolean isOptional(Schema union) {
        List<Schema> branches = union.getTypes();
        return branches.size() == 2 && (isNull(branches.get(0)) || isNull(branches.get(1)));
    }

    private static boolean isNull(Schema schema) {
        return schema.getType() == Schema.Type.NULL;
    }

    @Override
    public void nullValue() throws IOException {
        json.writeNull();
    }

    @Override
    public void booleanValue(boolean value) throws IOException {
        json.writeBoolean(value);
    }

    @Override
    public void wholeNumber(Schema schema, long value) throws IOException {
        Optional<String> time = AvroTime.of(schema).flatMap(type -> type.format(value));
        if (time.isPresent()) {
            json.writeString(time.get());
        } else {
            json.writeNumber(value);
        }
    }

    @Override
    public void floatValue(float value) throws IOException {
        json.writeNumber(value);
    }

    @Override
    public void doubleValue(double value) throws IOException {
        json.writeNumber(value);
    }

    @Override
    public void text(byte[] bytes, int from, int to) throws IOException {
        json.writeUTF8String(bytes, from, to - from);
    }

    @Override
    public void bytes(Schema schema, byte[] bytes, int from, int to) throws IOException {
        if (!(schema.getLogicalType() instanceof LogicalTypes.Decimal decimal)) {
            json.writeString(new String(bytes, from, to - from, ISO_8859_1));
            return;
        }
        if (to - from > MAX_DECIMAL_BYTES) {
            throw new MisfitException("the decimal has more than " + MAX_DECIMAL_BYTES + " bytes");
        }
        BigInteger unscaled = from == to ? BigInteger.ZERO : new BigInteger(bytes, from, to - from);
        json.writeNumber(JsonNumbers.requireShort(new BigDecimal(unscaled, decimal.getScale()))
                .toPlainString());
    }

    @Override
    public void symbol(String name) throws IOException {
        json.writeString(name);
    }

    @Override
    public void begin(Schema container) throws IOException {
        if (container.getType() == Schema.Type.ARRAY) {
            json.writeStartArray();
        } else {
            json.writeStartObject();
        }
    }

    @Override
    public void field(Schema.Field field) throws IOException {
        json.writeFieldName(field.name());
    }

    @Override
    public void key(byte[] bytes, int from, int to) throws IOException {
        json.writeFieldName(JsonValues.requireShortName(new String(bytes, from, to - from, UTF_8)));
    }

    @Override
    public void end(Schema container) throws IOException {
        if (container.getType() == Schema.Type.ARRAY) {
            json.writeEndArray();
        } else {
            json.writeEndObject();
        }
    }

    @Override
    public void beginBranch(Schema union, Schema branch) throws IOException {
        if (isWrapped(union, branch)) {
            json.writeStartObject();
            json.writeFieldName(branch.getFullName());
        }
    }

    @Override
    public void endBranch(Schema union, Schema branch) throws IOException {
        if (isWrapped(union, branch)) {
            json.writeEndObject();
        }
    }

    private static boolean isWrapped(Schema union, Schema branch) {
        return !isOptional(union) && !isNull(branch);
    }
}
