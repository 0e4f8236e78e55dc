package io.tidemark.api.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.Optional;

/** Decodes percent-encoded text (RFC 3986). A {@code +} is a plus sign, not a space. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /** Returns the decoded text; absent if the encoding is invalid or the bytes are not UTF-8. */
    public static Optional<String> decode(String encoded) {
        // URLDecoder would replace bytes that are not UTF-8, so it only turns escapes into bytes.
        String bytes = new String(encoded.replace("+", "%2B").getBytes(UTF_8), ISO_8859_1);
        try {
            return StrictUtf8Codec.decode(URLDecoder.decode(bytes, ISO_8859_1).getBytes(ISO_8859_1));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
