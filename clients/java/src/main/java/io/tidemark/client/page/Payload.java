package io.tidemark.client.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key or a value, in the form in which it has arrived: as a string, as bytes, or not at all.
 *
 * @param binary can be a part of a whole page
 * @param decoded present if it has a schema
 */
public record Payload(@Nullable String string, @Nullable ByteBuffer binary, Optional<Decoded> decoded) {
    public static final Payload NONE = new Payload(null, null, Optional.empty());

    /**
     * A key or value that the API has decoded with its schema. It is kept as strings, because a JSON tree would change
     * numbers.
     *
     * @param json the whole object of the API
     * @param data the JSON in it; empty if it has an error instead
     */
    public record Decoded(String json, Optional<String> data, Optional<String> error) {}

    public static Payload of(String text) {
        return new Payload(text, null, Optional.empty());
    }

    static Payload of(ByteBuffer bytes) {
        return new Payload(null, bytes, Optional.empty());
    }

    Payload with(Optional<Decoded> other) {
        return other.isEmpty() ? this : new Payload(string, binary, other);
    }

    public boolean isNull() {
        return string == null && binary == null;
    }

    /** Returns about the number of bytes. */
    public int size() {
        return string != null ? string.length() : binary != null ? binary.remaining() : 0;
    }

    /** Returns a copy, which is empty for null. */
    public byte[] bytes() {
        if (binary == null) {
            return string == null ? new byte[0] : string.getBytes(UTF_8);
        }
        byte[] bytes = new byte[binary.remaining()];
        binary.get(binary.position(), bytes);
        return bytes;
    }

    public Optional<byte[]> stored() {
        return isNull() ? Optional.empty() : Optional.of(bytes());
    }

    /** Returns empty unless the bytes are UTF-8. For null, it returns an empty string. */
    public Optional<String> text() {
        if (binary == null) {
            return Optional.of(string == null ? "" : string);
        }
        // The constructor is much faster than a decoder. It replaces each invalid sequence with U+FFFD.
        String text = new String(binary.array(), binary.arrayOffset() + binary.position(), size(), UTF_8);
        try {
            return Optional.of(
                    text.indexOf('\uFFFD') < 0
                            ? text
                            : UTF_8.newDecoder().decode(binary.duplicate()).toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }

    public String base64() {
        return Base64.getEncoder().encodeToString(bytes());
    }

    /** Returns the text to display: the decoded JSON if there is any. */
    public String shown() {
        return decoded.flatMap(Decoded::data).or(this::text).orElseGet(() -> "base64:" + base64());
    }
}
