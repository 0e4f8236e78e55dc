package io.tidemark.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns the keys, values and headers of programs into the bytes that are stored. */
final class Values {
    /** This header keeps a text that is valid JSON, such as "1.10", from being parsed. Programs do not see it. */
    static final String TEXT_HEADER = "__text";

    /** Spares most texts the parser. */
    private static final Pattern LIKE_JSON =
            Pattern.compile("(?s)-?[\\d.]+([eE][+-]?\\d+)?|true|false|null|[\"\\[{].*[\"\\]}]");

    private Values() {}

    /** Returns whether these bytes of the data are a bare text that a client would parse. */
    static boolean needsTextHeader(@Nullable Object data, byte[] stored, Form form) {
        boolean isText = data instanceof CharSequence;
        if (data == null || data instanceof byte[] || form == Form.JSON || (!isText && startsContainer(stored))) {
            return false;
        }
        String text = new String(stored, StandardCharsets.UTF_8);
        try {
            // Jackson also makes strings of other types, such as a character or the wrapper of an id.
            return LIKE_JSON.matcher(text.strip()).matches()
                    && (isText || Json.text(data).startsWith("\""))
                    && Json.MAPPER.readTree(text) != null;
        } catch (StreamConstraintsException | NumberFormatException _) {
            // The parsers of other languages have other limits.
            return true;
        } catch (JsonProcessingException _) {
            return false;
        }
    }

    private static boolean startsContainer(byte[] json) {
        return json.length > 0 && (json[0] == '{' || json[0] == '[');
    }

    /** @throws IllegalArgumentException if the data cannot be stored in this form */
    static Optional<byte[]> stored(@Nullable Object given, Form form) {
        Object data = unwrapped(given);
        if (data == null) {
            return Optional.empty();
        }
        if (data instanceof CharSequence text && (form == Form.AUTO || form == Form.TEXT)) {
            return Optional.of(utf8(text.toString()));
        }
        if (data instanceof byte[] bytes && (form == Form.AUTO || form == Form.BYTES)) {
            return Optional.of(bytes);
        }
        if (!(data instanceof byte[]) && (form == Form.AUTO || form == Form.JSON)) {
            return Optional.of(utf8(form == Form.AUTO ? Json.bareText(data) : Json.text(data)));
        }
        throw new IllegalArgumentException("A topic with the form " + form + " does not accept "
                + data.getClass().getSimpleName() + ".");
    }

    /** Takes data out of the wrappers in which a record that was read gives it. */
    static @Nullable Object unwrapped(@Nullable Object data) {
        if (data == null) {
            return null;
        }
        return switch (data) {
            case Optional<?> optional -> unwrapped(optional.orElse(null));
            case OptionalInt number when number.isEmpty() -> null;
            case OptionalLong number when number.isEmpty() -> null;
            case OptionalDouble number when number.isEmpty() -> null;
            case ByteBuffer buffer -> {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                yield bytes;
            }
            case JsonNode node -> unwrapped(node);
            case Future<?> _, CompletionStage<?> _, InputStream _ ->
                throw new IllegalArgumentException("A " + data.getClass().getSimpleName()
                        + " cannot be written as data. Pass its result or its bytes.");
            default -> data;
        };
    }

    private static @Nullable Object unwrapped(JsonNode node) {
        if (node.isMissingNode()) {
            throw new IllegalArgumentException("The JsonNode is a missing node. To write no value, pass null.");
        }
        if (node instanceof BinaryNode binary) {
            return binary.binaryValue();
        }
        return node.isTextual() || node.isNull() ? node.textValue() : node;
    }

    static byte[] utf8(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (!new String(bytes, StandardCharsets.UTF_8).equals(text)) {
            throw new IllegalArgumentException("The string has an unpaired surrogate, which UTF-8 cannot encode.");
        }
        return bytes;
    }
}
