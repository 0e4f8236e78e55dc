package io.tidemark.api.route;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Decodes percent-encoded text (RFC 3986). A {@code +} is a plus sign, not a space. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /** Returns the decoded text; absent if the encoding is invalid or the bytes are not UTF-8. */
    public static Optional<String> decode(String encoded) {
        if (encoded.indexOf('%') < 0) {
            return Optional.of(encoded);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(encoded.length());
        int at = 0;
        while (at < encoded.length()) {
            int escape = encoded.indexOf('%', at);
            int end = escape < 0 ? encoded.length() : escape;
            bytes.writeBytes(encoded.substring(at, end).getBytes(StandardCharsets.UTF_8));
            if (escape < 0) {
                break;
            }
            if (escape + 2 >= encoded.length()) {
                return Optional.empty();
            }
            int high = hexDigit(encoded.charAt(escape + 1));
            int low = hexDigit(encoded.charAt(escape + 2));
            if (high < 0 || low < 0) {
                return Optional.empty();
            }
            bytes.write(high << 4 | low);
            at = escape + 3;
        }
        return StrictUtf8Codec.decode(bytes.toByteArray());
    }

    private static int hexDigit(char c) {
        // Only ASCII digits are valid, but Character.digit also accepts others, such as Arabic ones.
        return c < 128 ? Character.digit(c, 16) : -1;
    }
}
