package io.tidemark.client;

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
import org.jspecify.annotations.Nullable;

/** Turns the keys, values and headers of programs into the bytes that are stored. */
final class Values {
    private Values() {}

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
        throw new IllegalArgumentException(
                "A topic with the form " + form + " takes no " + data.getClass().getSimpleName() + ".");
    }

    /** Takes data out of the wrappers in which a record that was read gives it. */
    static @Nullable Object unwrapped(@Nullable Object data) {
        if (data instanceof Optional<?> optional) {
            return unwrapped(optional.orElse(null));
        }
        if (OptionalInt.empty().equals(data)
                || OptionalLong.empty().equals(data)
                || OptionalDouble.empty().equals(data)) {
            return null;
        }
        if (data instanceof ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            return bytes;
        }
        if (data instanceof JsonNode node) {
            return unwrapped(node);
        }
        if (data instanceof Future || data instanceof CompletionStage || data instanceof InputStream) {
            throw new IllegalArgumentException(
                    "A " + data.getClass().getSimpleName() + " is no data. Give its result or its bytes.");
        }
        return data;
    }

    private static @Nullable Object unwrapped(JsonNode node) {
        if (node.isMissingNode()) {
            throw new IllegalArgumentException("The JsonNode is a field that is missing. For none, give null.");
        }
        if (node instanceof BinaryNode binary) {
            return binary.binaryValue();
        }
        return node.isTextual() || node.isNull() ? node.textValue() : node;
    }

    static byte[] utf8(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (!new String(bytes, StandardCharsets.UTF_8).equals(text)) {
            throw new IllegalArgumentException("The text has half of a surrogate pair, which UTF-8 cannot store.");
        }
        return bytes;
    }
}
