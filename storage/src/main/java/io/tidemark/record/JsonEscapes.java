package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.TwoWaySearch;
import io.tidemark.concurrent.WorkMemory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.function.Predicate;

/** Resolves the escapes of JSON. The data need not be JSON as a whole: a line of a log can have some in it. */
public final class JsonEscapes {
    private static final TwoWaySearch BACKSLASH = new TwoWaySearch(Bytes.utf8("\\"));
    private static final Bytes QUOTE = Bytes.utf8("\"");
    private static final String LETTERS = "\"\\/bfnrt";
    private static final String MEANINGS = "\"\\/\b\f\n\r\t";
    private static final int CODE_BYTES = 6;

    private JsonEscapes() {}

    public static boolean mayBeIn(Bytes data) {
        return BACKSLASH.test(data);
    }

    /** Returns whether an escape in the data stands for one of these chars. */
    public static boolean mayHideAnyOf(BitSet chars, Bytes data) {
        for (int at = BACKSLASH.indexIn(data); at >= 0 && at + 1 < data.size(); at++) {
            if (data.at(at) == '\\') {
                int letter = LETTERS.indexOf(data.at(at + 1));
                int meaning = letter >= 0 ? MEANINGS.charAt(letter) : codeAt(data, at);
                if (meaning >= 0 && chars.get(meaning)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Tests data as it is, and then with each escape resolved that follows its first quote. */
    public static boolean testWithAndWithout(Bytes data, Predicate<Bytes> test) {
        if (test.test(data)) {
            return true;
        }
        int quote = mayBeIn(data) ? data.indexOf(QUOTE) : -1;
        return quote >= 0 && WorkMemory.PROCESS.call(data.size(), () -> test.test(resolved(data, quote)));
    }

    /** Returns the content of a string in double quotes. An escape that JSON lacks stays as it is. */
    public static Bytes unquote(Bytes quoted) {
        Bytes plain = mayBeIn(quoted) ? resolved(quoted, 0) : quoted;
        return plain.slice(1, plain.size() - 2);
    }

    private static Bytes resolved(Bytes data, int from) {
        ByteBuffer plain = ByteBuffer.allocate(data.size());
        for (int i = 0; i < data.size(); ) {
            boolean isEscape = i > from && data.at(i) == '\\' && i + 1 < data.size();
            int letter = isEscape ? LETTERS.indexOf(data.at(i + 1)) : -1;
            int code = isEscape ? codeAt(data, i) : -1;
            if (letter >= 0) {
                plain.put((byte) MEANINGS.charAt(letter));
                i += 2;
            } else if (code >= 0) {
                int low = codeAt(data, i + CODE_BYTES);
                boolean isPair = low >= 0 && Character.isSurrogatePair((char) code, (char) low);
                int point = isPair ? Character.toCodePoint((char) code, (char) low) : code;
                plain.put(Character.toString(point).getBytes(StandardCharsets.UTF_8));
                i += isPair ? 2 * CODE_BYTES : CODE_BYTES;
            } else {
                plain.put(data.at(i++));
            }
        }
        return Bytes.wrap(plain.array()).slice(0, plain.position());
    }

    /** Returns the number of the escape with four hex digits that begins here, or -1. */
    private static int codeAt(Bytes data, int at) {
        if (at + CODE_BYTES > data.size() || data.at(at) != '\\' || data.at(at + 1) != 'u') {
            return -1;
        }
        int code = 0;
        for (int i = at + 2; i < at + CODE_BYTES; i++) {
            if (!HexFormat.isHexDigit(data.at(i))) {
                return -1;
            }
            code = 16 * code + HexFormat.fromHexDigit(data.at(i));
        }
        return code;
    }
}
