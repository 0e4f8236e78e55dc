package io.tidemark.schemas.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.jspecify.annotations.Nullable;

/** Makes random Avro schemas, and values for them. Logical types have their own tests. */
final class RandomAvro {
    private static final List<Schema.Type> PRIMITIVES = Stream.of(
                    "NULL BOOLEAN INT LONG FLOAT DOUBLE STRING BYTES".split(" "))
            .map(Schema.Type::valueOf)
            .toList();

    private final Random random;
    private int names;

    RandomAvro(Random random) {
        this.random = random;
    }

    Schema schema() {
        return schema(0, /* mayBeUnion= */ true);
    }

    private Schema schema(int depth, boolean mayBeUnion) {
        String name = "T" + names++;
        int kind = depth == 0 ? 2 + random.nextInt(5) : random.nextInt(depth > 3 ? 3 : 9) % 7;
        return switch (kind) {
            case 0, 1 -> Schema.create(PRIMITIVES.get(random.nextInt(PRIMITIVES.size())));
            case 2 ->
                random.nextBoolean()
                        ? Schema.createEnum(name, null, "n", List.of("A", "B", "C"))
                        : Schema.createFixed(name, null, null, random.nextInt(4));
            case 3 -> Schema.createArray(schema(depth + 1, true));
            case 4 -> Schema.createMap(schema(depth + 1, true));
            default -> kind == 5 && mayBeUnion ? union(depth) : record(name, depth);
        };
    }

    private Schema union(int depth) {
        Map<String, Schema> branches = new LinkedHashMap<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            Schema branch = random.nextInt(3) == 0 ? Schema.create(Schema.Type.NULL) : schema(depth + 1, false);
            branches.putIfAbsent(branch.getFullName(), branch);
        }
        return Schema.createUnion(List.copyOf(branches.values()));
    }

    private Schema record(String name, int depth) {
        Schema record = Schema.createRecord(name, null, "n", false);
        List<Schema.Field> fields = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            fields.add(new Schema.Field("f" + i, schema(depth + 1, true)));
        }
        if (random.nextInt(4) == 0) {
            fields.add(new Schema.Field("next", Schema.createUnion(Schema.create(Schema.Type.NULL), record)));
        }
        record.setFields(fields);
        return record;
    }

    @Nullable
    Object value(Schema schema) {
        return switch (schema.getType()) {
            case NULL -> null;
            case BOOLEAN -> random.nextBoolean();
            case INT -> random.nextInt() >> random.nextInt(Integer.SIZE);
            case LONG -> random.nextLong() >> random.nextInt(Long.SIZE);
            case FLOAT -> Float.intBitsToFloat(random.nextInt());
            case DOUBLE -> Double.longBitsToDouble(random.nextLong());
            case STRING -> text();
            case BYTES -> ByteBuffer.wrap(bytes(random.nextInt(5)));
            case FIXED -> new GenericData.Fixed(schema, bytes(schema.getFixedSize()));
            case ENUM ->
                new GenericData.EnumSymbol(schema, schema.getEnumSymbols().get(random.nextInt(3)));
            case UNION ->
                value(schema.getTypes().get(random.nextInt(schema.getTypes().size())));
            case ARRAY ->
                IntStream.range(0, random.nextInt(4))
                        .mapToObj(_ -> value(schema.getElementType()))
                        .toList();
            case MAP -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                IntStream.range(0, random.nextInt(4)).forEach(_ -> map.put(text(), value(schema.getValueType())));
                yield map;
            }
            case RECORD -> {
                GenericRecord record = new GenericData.Record(schema);
                schema.getFields().forEach(field -> record.put(field.pos(), value(field.schema())));
                yield record;
            }
        };
    }

    private String text() {
        List<String> pieces = List.of("a", "\"", "\\", "\0", "\n", "ä", "€", "😀", "map");
        return random.ints(random.nextInt(4), 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining());
    }

    private byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }
}
