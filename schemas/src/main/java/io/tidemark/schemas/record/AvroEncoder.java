package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.util.internal.Accessor;

/**
 * Writes JSON in Avro's binary encoding. Accepts what {@link AvroJsonWriter} writes, and also named branches in
 * optional values and numbers for times. Used for one value.
 */
final class AvroEncoder {
    /** Defaults and second tries of unions can make far more values than the JSON has. */
    private static final int MAX_VALUES = 4 * RecordLimits.MAX_JSON_VALUES;

    private final ByteOutput out;
    private int values;
    private int depth;

    /** A default has Avro's own form: a union has no name of its branch, and a decimal is bytes. */
    private boolean isInDefault;

    AvroEncoder(ByteOutput out) {
        this.out = out;
    }

    void encodeRoot(Schema schema, JsonNode value) {
        if (AvroCodec.hasNoLength(schema)) {
            out.write(bytes(schema, value));
        } else {
            encode(schema, value);
        }
    }

    private void encode(Schema schema, JsonNode value) {
        values++;
        if (values > MAX_VALUES) {
            throw MisfitException.costly("the data has more than " + MAX_VALUES + " values, including defaults");
        }
        switch (schema.getType()) {
            case NULL -> require(value.isNull(), "null", value);
            case BOOLEAN -> {
                require(value.isBoolean(), "true or false", value);
                out.write(value.booleanValue() ? 1 : 0);
            }
            case INT -> out.writeZigZag(wholeNumber(schema, value, Integer.SIZE));
            case LONG -> out.writeZigZag(wholeNumber(schema, value, Long.SIZE));
            case FLOAT -> out.writeFloat(JsonNumbers.toFloat(value));
            case DOUBLE -> out.writeDouble(JsonNumbers.toDouble(value));
            case STRING -> {
                require(value.isTextual(), "a string", value);
                writeWithLength(value.textValue().getBytes(UTF_8));
            }
            case BYTES -> writeWithLength(bytes(schema, value));
            case FIXED -> fixed(schema, value);
            case ENUM -> {
                if (!value.isTextual() || !schema.hasEnumSymbol(value.textValue())) {
                    throw MisfitException.expected("a symbol of the enum " + schema.getName(), value);
                }
                out.writeZigZag(schema.getEnumOrdinal(value.textValue()));
            }
            case UNION -> union(schema, value);
            case RECORD, ARRAY, MAP -> container(schema, value);
        }
    }

    private static void require(boolean holds, String expected, JsonNode value) {
        if (!holds) {
            throw MisfitException.expected(expected, value);
        }
    }

    private static long wholeNumber(Schema schema, JsonNode value, int bits) {
        Optional<AvroTime> time = AvroTime.of(schema);
        JsonNode count = time.isPresent() && value.isTextual() ? time.get().parse(value) : value;
        return JsonNumbers.signed(count, bits);
    }

    private void writeWithLength(byte[] bytes) {
        out.writeZigZag(bytes.length);
        out.write(bytes);
    }

    private byte[] bytes(Schema schema, JsonNode value) {
        if (isDecimal(schema, value)) {
            return unscaled((LogicalTypes.Decimal) schema.getLogicalType(), JsonNumbers.unquoted(value));
        }
        require(
                value.isTextual() && value.textValue().chars().allMatch(character -> character <= 0xff),
                "bytes as a string of the characters U+0000 to U+00FF",
                value);
        return value.textValue().getBytes(ISO_8859_1);
    }

    private boolean isDecimal(Schema schema, JsonNode value) {
        return schema.getLogicalType() instanceof LogicalTypes.Decimal && !(isInDefault && value.isTextual());
    }

    private static byte[] unscaled(LogicalTypes.Decimal type, JsonNode value) {
        require(value.isNumber() && Double.isFinite(value.doubleValue()), "a decimal number", value);
        BigDecimal number = JsonNumbers.requireShort(value.decimalValue()).stripTrailingZeros();
        if (number.scale() > type.getScale()) {
            throw new MisfitException(value + " would be rounded to " + type.getScale() + " decimal places");
        }
        BigInteger unscaled = number.multiply(JsonNumbers.requireShort(BigDecimal.valueOf(1, -type.getScale())))
                .toBigIntegerExact();
        if (new BigDecimal(unscaled).precision() > type.getPrecision()) {
            throw new MisfitException(value + " does not fit into a decimal with precision " + type.getPrecision()
                    + " and scale " + type.getScale());
        }
        return unscaled.toByteArray();
    }

    private void fixed(Schema schema, JsonNode value) {
        byte[] bytes = bytes(schema, value);
        int missing = schema.getFixedSize() - bytes.length;
        if (missing < 0 || (missing > 0 && !isDecimal(schema, value))) {
            throw new MisfitException("expected " + schema.getFixedSize() + " bytes, but found " + bytes.length);
        }
        for (int i = 0; i < missing; i++) {
            out.write(bytes[0] < 0 ? -1 : 0);
        }
        out.write(bytes);
    }

    private void union(Schema union, JsonNode value) {
        List<Schema> branches = union.getTypes();
        Integer nullBranch = union.getIndexNamed("null");
        List<Runnable> readings = new ArrayList<>();
        if (value.isNull() && nullBranch != null) {
            readings.add(() -> branch(union, nullBranch, value));
        } else if (isInDefault) {
            IntStream.range(0, branches.size()).forEach(index -> readings.add(() -> branch(union, index, value)));
        } else {
            if (nullBranch != null && AvroJsonWriter.isOptional(union)) {
                readings.add(() -> branch(union, 1 - nullBranch, value));
            }
            namedBranch(union, value)
                    .ifPresent(index -> readings.add(
                            () -> branch(union, index, value.elements().next())));
        }
        if (readings.isEmpty()) {
            String names = branches.stream().limit(10).map(Schema::getFullName).collect(Collectors.joining(", "));
            throw MisfitException.expected("an object with one field that names a branch (" + names + ")", value);
        }
        writeFirstThatFits(readings);
    }

    private static Optional<Integer> namedBranch(Schema union, JsonNode value) {
        return value.isObject() && value.size() == 1
                ? Optional.ofNullable(union.getIndexNamed(value.fieldNames().next()))
                : Optional.empty();
    }

    private void branch(Schema union, int index, JsonNode value) {
        out.writeZigZag(index);
        encode(union.getTypes().get(index), value);
    }

    /** An optional map can have the one key "map". So only a try shows whether that key is the name of a branch. */
    private void writeFirstThatFits(List<Runnable> readings) {
        int start = out.size();
        for (Runnable reading : readings.subList(0, readings.size() - 1)) {
            try {
                reading.run();
                return;
            } catch (MisfitException e) {
                if (e.isCostly()) {
                    throw e;
                }
                out.truncate(start);
            }
        }
        readings.getLast().run();
    }

    private void container(Schema schema, JsonNode value) {
        boolean isArray = schema.getType() == Schema.Type.ARRAY;
        require(isArray ? value.isArray() : value.isObject(), isArray ? "an array" : "an object", value);
        if (depth == RecordLimits.MAX_DEPTH) {
            throw MisfitException.tooDeep();
        }
        depth++;
        try {
            if (schema.getType() == Schema.Type.RECORD) {
                record(schema, value);
            } else {
                block(schema, value);
            }
        } finally {
            depth--;
        }
    }

    private void record(Schema record, JsonNode object) {
        object.fieldNames().forEachRemaining(name -> {
            if (record.getField(name) == null) {
                throw new MisfitException("the record " + record.getName() + " has no such field").inField(name);
            }
        });
        for (Schema.Field field : record.getFields()) {
            try {
                field(field, object.path(field.name()));
            } catch (MisfitException e) {
                throw e.inField(field.name());
            }
        }
    }

    private void field(Schema.Field field, JsonNode value) {
        if (!value.isMissingNode()) {
            encode(field.schema(), value);
        } else if (field.hasDefaultValue()) {
            fieldDefault(field);
        } else if (field.schema().isNullable()) {
            encode(field.schema(), NullNode.getInstance());
        } else {
            throw new MisfitException("the field is missing, and has no default");
        }
    }

    private void fieldDefault(Schema.Field field) {
        boolean wasInDefault = isInDefault;
        isInDefault = true;
        try {
            encode(field.schema(), Accessor.defaultValue(field));
        } catch (MisfitException e) {
            throw e.isCostly()
                    ? e
                    : new MisfitException("the field is missing, and its default does not match its type");
        } finally {
            isInDefault = wasInDefault;
        }
    }

    /** Writes an array or a map as one block, and then the empty block that ends it. */
    private void block(Schema schema, JsonNode value) {
        if (!value.isEmpty()) {
            out.writeZigZag(value.size());
        }
        if (value.isArray()) {
            JsonValues.forEachElement(value, element -> encode(schema.getElementType(), element));
        } else {
            JsonValues.forEachField(value, (key, entry) -> {
                writeWithLength(key.getBytes(UTF_8));
                encode(schema.getValueType(), entry);
            });
        }
        out.writeZigZag(0);
    }
}
