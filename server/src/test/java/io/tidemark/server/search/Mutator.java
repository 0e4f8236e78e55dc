package io.tidemark.server.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.store.SeededTestRunner;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Makes changed copies of valid input. It prefers values at limits, and small ones that may become something large. */
public final class Mutator {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private static final List<Long> NUMBERS = List.of(
            0L,
            1L,
            2L,
            3L,
            -1L,
            -2L,
            -3L,
            -7L,
            127L,
            -128L,
            1_000L,
            1_001L,
            32_767L,
            -32_768L,
            1_000_000L,
            0x7FFF_FFFEL,
            0x7FFF_FFFFL,
            -0x8000_0000L,
            1L << 32,
            Long.MAX_VALUE - 1,
            Long.MAX_VALUE,
            Long.MIN_VALUE);

    /** None of them may be a URL: the server would call it for a subscription. */
    private static final List<String> TEXTS = List.of(
            "",
            " ",
            ".",
            "..",
            "*",
            "#",
            "~",
            "/",
            ",",
            "%",
            "\0",
            "\n",
            "\"",
            "ä",
            "\uD83D\uDE00",
            "\uD800",
            "null",
            "true",
            "NaN",
            "1e999999999",
            "9".repeat(30),
            "x".repeat(250),
            "ä".repeat(1_100),
            "x".repeat(32_767),
            "__consumer_offsets",
            "earliest",
            "latest",
            "compact",
            "compact,delete",
            "id long, at timestamp /a/b",
            "+999999999-12-31T23:59:59Z",
            "0000-01-01",
            "AAAAAAAAAAAAAAAAAAAAAA",
            "[".repeat(5_000),
            "(".repeat(5_000),
            "(.*)*b",
            "((a{1000}){1000}){1000}");

    /** How often an entry is repeated. Kafka's JSON converters need minutes for thousands of equal keys. */
    private static final List<Integer> REPEATS = List.of(1, 1, 2, 20, SeededTestRunner.size(100, 400));

    private final Random random;
    private final List<String> seenTexts = new ArrayList<>();
    private final List<String> seenFields = new ArrayList<>();

    public Mutator(long seed) {
        this.random = new Random(seed);
    }

    public boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    public int between(int first, int last) {
        return random.nextInt(first, last + 1);
    }

    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    public long number() {
        return pick(NUMBERS);
    }

    /** Returns an odd text, a number, or a text that {@link #learn} has seen. */
    public String text() {
        if (!seenTexts.isEmpty() && oneIn(3)) {
            return pick(seenTexts);
        }
        return oneIn(3) ? Long.toString(number()) : pick(TEXTS);
    }

    /** Remembers the texts and field names of valid input, so that they turn up in other positions. */
    public void learn(JsonNode valid) {
        if (valid.isTextual() && !seenTexts.contains(valid.asText())) {
            seenTexts.add(valid.asText());
        }
        valid.fieldNames().forEachRemaining(seenFields::add);
        valid.forEach(this::learn);
    }

    /** Returns a copy in which one to three values are replaced, removed, repeated or added. */
    public JsonNode json(JsonNode valid) {
        ArrayNode holder = NODES.arrayNode().add(valid.<JsonNode>deepCopy());
        List<Position> positions = new ArrayList<>();
        addPositions(holder, positions);
        for (int changes = between(1, 3); changes > 0; changes--) {
            Position position = pick(positions);
            position.replace().accept(changed(position.value()));
        }
        return holder.get(0);
    }

    private record Position(JsonNode value, Consumer<JsonNode> replace) {}

    private static void addPositions(JsonNode parent, List<Position> positions) {
        if (parent instanceof ObjectNode object) {
            for (String name :
                    object.propertyStream().map(field -> field.getKey()).toList()) {
                positions.add(new Position(object.get(name), value -> object.set(name, value)));
            }
        } else if (parent instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                int index = i;
                positions.add(new Position(array.get(i), value -> array.set(index, value)));
            }
        }
        parent.forEach(child -> addPositions(child, positions));
    }

    private JsonNode changed(JsonNode value) {
        if (oneIn(8)) {
            return anyValue();
        }
        return switch (value.getNodeType()) {
            case NUMBER -> NODES.numberNode(oneIn(4) ? value.asLong() + between(-2, 2) : number());
            case BOOLEAN -> NODES.booleanNode(!value.asBoolean());
            case STRING -> NODES.textNode(oneIn(4) ? value.asText() + text() : text());
            case BINARY -> NODES.binaryNode(oneIn(3) ? bytes(new byte[between(0, 64)]) : ChangedBatches.next(this));
            case ARRAY -> changedArray(value.deepCopy());
            case OBJECT -> changedObject(value.deepCopy());
            default -> anyValue();
        };
    }

    private JsonNode anyValue() {
        return switch (random.nextInt(8)) {
            case 0, 1 -> NODES.nullNode();
            case 2 -> NODES.numberNode(number());
            case 3 -> NODES.numberNode(new BigDecimal(pick(List.of("0.5", "1e999999999", "-1e-999999999"))));
            case 4 -> NODES.arrayNode();
            case 5 -> NODES.objectNode();
            default -> NODES.textNode(text());
        };
    }

    private JsonNode changedArray(ArrayNode array) {
        if (array.isEmpty()) {
            return array.add(anyValue());
        }
        if (oneIn(4)) {
            return array.removeAll();
        }
        JsonNode entry = array.get(random.nextInt(array.size()));
        for (int copies = pick(REPEATS); copies > 0; copies--) {
            array.add(entry);
        }
        return array;
    }

    private JsonNode changedObject(ObjectNode object) {
        List<String> names =
                object.propertyStream().map(field -> field.getKey()).toList();
        if (!names.isEmpty() && oneIn(2)) {
            return object.without(pick(names));
        }
        return object.set(seenFields.isEmpty() ? text() : pick(seenFields), anyValue());
    }

    /** Returns a copy with one or two changes. Most look like a wrong length or count. */
    public byte[] bytes(byte[] valid) {
        byte[] once = changedOnce(valid);
        return oneIn(3) ? changedOnce(once) : once;
    }

    private byte[] changedOnce(byte[] valid) {
        int at = between(0, valid.length);
        byte[] piece = switch (random.nextInt(6)) {
            case 0 -> new byte[] {(byte) random.nextInt()};
            case 1 -> new byte[] {(byte) number()};
            case 2 -> ByteBuffer.allocate(Integer.BYTES).putInt((int) number()).array();
            case 3 -> new byte[] {-2, -1, -1, -1, (byte) between(0, 15)}; // a large varint
            case 4 -> Arrays.copyOfRange(valid, between(0, at), at);
            default -> new byte[0];
        };
        int replaced = oneIn(4) ? between(0, 8) : Math.max(1, piece.length);
        int rest = oneIn(10) ? 0 : Math.max(0, valid.length - at - replaced);
        return ByteBuffer.allocate(at + piece.length + rest)
                .put(valid, 0, at)
                .put(piece)
                .put(valid, valid.length - rest, rest)
                .array();
    }
}
