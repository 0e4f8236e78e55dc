package io.tidemark.lake;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.SchemaType;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Makes random schemas of one format, changes to them, and values. A single quote stands for a double one. */
final class RandomSchemas {
    private static final Map<SchemaType, List<String>> SCALARS = Map.of(
            SchemaType.AVRO,
            List.of("int", "long", "double", "boolean", "string", "bytes", "date", "timestamp", "cents", "mills"),
            SchemaType.JSON,
            List.of("integer", "number", "boolean", "string", "date-time"),
            SchemaType.PROTOBUF,
            List.of("int32", "int64", "uint64", "bool", "E", "double", "string", "bytes"));

    private static final String DECIMAL = "{'type':'bytes','logicalType':'decimal','precision':20,'scale':%d}";

    private final SchemaType format;
    private final Random random;
    private int lastNumber;

    /** A scalar, or a "list", "map", "union" or "record". */
    record Node(String kind, String name, List<Node> parts, List<Field> fields) {
        static Node of(String kind, Node... parts) {
            return new Node(kind, kind, List.of(parts), List.of());
        }

        boolean is(String other) {
            return kind.equals(other);
        }
    }

    /** Its name is "f", its number, "v" and how often it was renamed. */
    record Field(int number, int renames, Node type, Node firstType) {
        String name(int back) {
            return "f" + number + "v" + (renames - back);
        }
    }

    /**
     * @param type never a union
     * @param value a list of values, a map of them by key or by field, or what a cell of its own type has
     */
    record Value(Node type, String json, Object value) {}

    RandomSchemas(SchemaType format, Random random) {
        this.format = format;
        this.random = random;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    Node record(int depth) {
        List<Field> fields = IntStream.rangeClosed(0, random.nextInt(3))
                .mapToObj(_ -> field(depth - 1))
                .toList();
        return new Node("record", "R" + ++lastNumber, List.of(), fields);
    }

    private Field field(int depth) {
        Node type = type(depth);
        return new Field(++lastNumber, 0, type, type);
    }

    private Node type(int depth) {
        int kind = depth <= 0 ? 0 : random.nextInt(7);
        if (kind == 4 || kind == 5) {
            boolean isFlat = format == SchemaType.PROTOBUF;
            return Node.of(kind == 4 ? "list" : "map", isFlat ? single(depth - 1) : type(depth - 1));
        }
        return kind == 6 && format != SchemaType.PROTOBUF ? withBranch(single(depth), depth) : single(depth);
    }

    private Node single(int depth) {
        return depth > 0 && random.nextInt(3) == 0 ? record(depth) : scalar();
    }

    private Node scalar() {
        return Node.of(oneOf(SCALARS.getOrDefault(format, List.of())));
    }

    private Node withBranch(Node type, int depth) {
        List<Node> branches = new ArrayList<>(type.is("union") ? type.parts() : List.of(type));
        Node added = single(depth);
        if (branches.stream().anyMatch(branch -> branchName(branch).equals(branchName(added)))) {
            return type;
        }
        branches.add(random.nextInt(branches.size() + 1), added);
        return Node.of("union", branches.toArray(Node[]::new));
    }

    /** Returns what two branches of a union must not share. In Avro, that names a branch. */
    private static String branchName(Node type) {
        return switch (type.kind()) {
            case "date" -> "int";
            case "timestamp" -> "long";
            case "cents", "mills" -> "bytes";
            case "list" -> "array";
            case "number" -> "integer";
            case "date-time" -> "string";
            default -> type.name();
        };
    }

    /** Returns the schema with one change, which the registry may refuse. */
    Node changedRoot(Node root) {
        if (format != SchemaType.PROTOBUF && random.nextInt(8) == 0) {
            Stream<Node> branches = root.is("union") ? root.parts().stream() : Stream.of(root);
            return Node.of(
                    "union", Stream.concat(Stream.of(record(2)), branches).toArray(Node[]::new));
        }
        return changedInside(root);
    }

    private Node changedInside(Node type) {
        if (!type.is("record")) {
            List<Node> parts = new ArrayList<>(type.parts());
            int i = random.nextInt(parts.size());
            Node part = parts.get(i);
            boolean keepsKind = type.is("union") || format == SchemaType.PROTOBUF;
            parts.set(i, !keepsKind ? changed(part) : isScalar(part) ? part : changedInside(part));
            return Node.of(type.kind(), parts.toArray(Node[]::new));
        }
        List<Field> fields = new ArrayList<>(type.fields());
        int i = random.nextInt(fields.size());
        Field field = fields.get(i);
        int change = random.nextInt(8);
        if (change == 0) {
            fields.add(i, field(1));
        } else if (change == 1 && format != SchemaType.JSON) {
            fields.set(i, new Field(field.number(), field.renames() + 1, field.type(), field.firstType()));
        } else {
            fields.set(i, new Field(field.number(), field.renames(), changed(field.type()), field.firstType()));
        }
        return new Node("record", type.name(), List.of(), fields);
    }

    private static boolean isScalar(Node type) {
        return type.parts().isEmpty() && type.fields().isEmpty();
    }

    private Node changed(Node type) {
        if (random.nextInt(3) > 0) {
            return isScalar(type) ? scalar() : changedInside(type);
        }
        if (format != SchemaType.PROTOBUF) {
            return withBranch(type, 1);
        }
        return type.is("list") ? type.parts().get(0) : type.is("map") ? type : Node.of("list", type);
    }

    String text(Node root) {
        String text = switch (format) {
            case AVRO -> avro(root);
            case JSON -> json(root);
            case PROTOBUF -> "syntax = 'proto3'; " + messages(root) + " enum E { X = 0; Y = 1; }";
        };
        return text.replace('\'', '"');
    }

    private String avro(Node type) {
        return switch (type.kind()) {
            case "date" -> "{'type':'int','logicalType':'date'}";
            case "timestamp" -> "{'type':'long','logicalType':'timestamp-millis'}";
            case "cents" -> DECIMAL.formatted(2);
            case "mills" -> DECIMAL.formatted(3);
            case "list" -> "{'type':'array','items':" + avro(type.parts().get(0)) + "}";
            case "map" -> "{'type':'map','values':" + avro(type.parts().get(0)) + "}";
            case "union" -> type.parts().stream().map(this::avro).collect(joining(",", "[", "]"));
            case "record" ->
                type.fields().stream()
                        .map(this::avroField)
                        .collect(joining(",", "{'type':'record','name':'" + type.name() + "','fields':[", "]}"));
            default -> "'" + type.kind() + "'";
        };
    }

    /** Has only the last former name as an alias, which is enough for the registry. */
    private String avroField(Field field) {
        String type = avro(field.type());
        return "{'name':'%s','aliases':[%s],'default':null,'type':['null',%s]}"
                .formatted(
                        field.name(0),
                        field.renames() > 0 ? "'" + field.name(1) + "'" : "",
                        field.type().is("union") ? type.substring(1, type.length() - 1) : type);
    }

    private String json(Node type) {
        return switch (type.kind()) {
            case "date-time" -> "{'type':'string','format':'date-time'}";
            case "list" -> "{'type':'array','items':" + json(type.parts().get(0)) + "}";
            case "map" ->
                "{'type':'object','additionalProperties':" + json(type.parts().get(0)) + "}";
            case "union" -> type.parts().stream().map(this::json).collect(joining(",", "{'anyOf':[", "]}"));
            case "record" ->
                type.fields().stream()
                        .map(field -> "'" + field.name(0) + "':" + json(field.type()))
                        .collect(joining(
                                ",",
                                "{'type':'object','title':'" + type.name() + "','properties':{",
                                "},'additionalProperties':false}"));
            default -> "{'type':'" + type.kind() + "'}";
        };
    }

    private static String messages(Node type) {
        String inner = Stream.concat(
                        type.parts().stream(), type.fields().stream().map(Field::type))
                .map(RandomSchemas::messages)
                .collect(joining());
        return !type.is("record")
                ? inner
                : type.fields().stream()
                        .map(field -> protobuf(field.type()) + " " + field.name(0) + " = " + field.number() + ";")
                        .collect(joining(" ", "message " + type.name() + " { ", " } " + inner));
    }

    private static String protobuf(Node type) {
        return switch (type.kind()) {
            case "list" -> "repeated " + type.parts().get(0).name();
            case "map" -> "map<string, " + type.parts().get(0).name() + ">";
            default -> type.name();
        };
    }

    Value value(Node type) {
        return switch (type.kind()) {
            case "union" -> {
                Value branch = value(oneOf(type.parts()));
                String wrapped = "{'" + branchName(branch.type()) + "':" + branch.json() + "}";
                yield format == SchemaType.AVRO ? new Value(branch.type(), wrapped, branch.value()) : branch;
            }
            case "list" -> {
                List<Value> list = Stream.generate(() -> value(type.parts().get(0)))
                        .limit(random.nextInt(3))
                        .toList();
                yield new Value(type, list.stream().map(Value::json).collect(joining(",", "[", "]")), list);
            }
            case "map" -> {
                Value entry = value(type.parts().get(0));
                yield new Value(type, "{'K':" + entry.json() + "}", Map.of("K", entry));
            }
            case "record" -> {
                Map<Field, Value> fields = new LinkedHashMap<>();
                type.fields().forEach(field -> fields.put(field, value(field.type())));
                String json = fields.entrySet().stream()
                        .map(each -> "'" + each.getKey().name(0) + "':"
                                + each.getValue().json())
                        .collect(joining(",", "{", "}"));
                yield new Value(type, json, fields);
            }
            default -> scalarValue(type);
        };
    }

    private Value scalarValue(Node type) {
        return switch (type.kind()) {
            case "int", "int32" -> number(type, "0", "5", "-2147483648");
            case "long", "int64", "integer" -> number(type, "5", "-1", "9007199254740993", "9223372036854775807");
            case "uint64" -> number(type, "5", "18446744073709551615");
            case "double", "number" -> number(type, "5.0", "2.5", "0.1", "1.0E300");
            case "cents" -> number(type, "5.00", "-0.25");
            case "mills" -> number(type, "5.000", "0.125");
            case "boolean", "bool" -> {
                boolean value = random.nextBoolean();
                yield new Value(type, String.valueOf(value), value);
            }
            case "string" -> text(type, oneOf(List.of("a", "", "5", "true", "ü")));
            case "E" -> text(type, oneOf(List.of("X", "Y")));
            case "bytes" -> {
                byte[] bytes = oneOf(List.of("a", "ÿ", "5")).getBytes(ISO_8859_1);
                String text = format == SchemaType.AVRO
                        ? new String(bytes, ISO_8859_1)
                        : Base64.getEncoder().encodeToString(bytes);
                yield new Value(type, "'" + text + "'", Bytes.wrap(bytes));
            }
            case "date" -> {
                LocalDate day = LocalDate.ofEpochDay(random.nextInt(40_000) - 10_000);
                yield new Value(type, "'" + day + "'", day);
            }
            default -> {
                Instant time = Instant.ofEpochMilli(random.nextLong(1L << 41));
                yield new Value(type, "'" + time + "'", time.atOffset(ZoneOffset.UTC));
            }
        };
    }

    private Value number(Node type, String... choices) {
        String text = oneOf(List.of(choices));
        return new Value(type, text, new BigDecimal(text));
    }

    private static Value text(Node type, String text) {
        return new Value(type, "'" + text + "'", Bytes.utf8(text));
    }
}
