package io.tidemark.api.route;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Converts text to UTF-8 and back. Reports invalid input, while Java's own methods replace it with a question mark. */
public final class StrictUtf8Codec {
    private StrictUtf8Codec() {}

    /** Returns the text for these bytes; absent if they are not valid UTF-8. */
    public static Optional<String> decode(byte[] bytes) {
        // The constructor is much faster than a decoder. It replaces each invalid sequence with U+FFFD.
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.indexOf('\ufffd') < 0) {
            return Optional.of(text);
        }
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }

    /** Returns the text in UTF-8; absent if it has an unpaired surrogate. */
    public static Optional<byte[]> encode(String text) {
        try {
            ByteBuffer encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text.toCharArray()));
            byte[] bytes = new byte[encoded.remaining()];
            encoded.get(bytes);
            return Optional.of(bytes);
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }
}
