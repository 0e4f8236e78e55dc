package io.tidemark.cli.manage;

import io.tidemark.common.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The bytes that the usual serializers store for a number or a UUID. No search for a text finds them. */
final class BinarySpellings {
    private BinarySpellings() {}

    /** Returns each spelling with its name; none for any other text. */
    static Map<Bytes, String> of(String typed) {
        String text = DecimalSpellings.shortest(typed).orElse(typed);
        Map<Bytes, String> spellings = new LinkedHashMap<>();
        if (text.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
            String hex = text.replace("-", "");
            String ofDotNet = hex.replaceFirst("(..)(..)(..)(..)(..)(..)(..)(..)", "$4$3$2$1$6$5$8$7");
            spellings.put(Bytes.wrap(HexFormat.of().parseHex(hex)), "a 16-byte UUID");
            spellings.putIfAbsent(Bytes.wrap(HexFormat.of().parseHex(ofDotNet)), "a .NET Guid");
        }
        if (text.matches("-?\\d{1,20}")) {
            BigInteger number = new BigInteger(text);
            for (int size : List.of(Long.BYTES, Integer.BYTES, Short.BYTES)) {
                // A number without a sign may use the highest bit too.
                if (number.bitLength() + (number.signum() < 0 ? 1 : 0) <= size * Byte.SIZE) {
                    spellings.put(lowest(size, number.longValue()), "an integer of " + size + " bytes");
                }
            }
        }
        if (text.matches("-?\\d{1,20}(\\.\\d{1,20})?")) {
            // A rounded number would be another person's key.
            BigDecimal number = new BigDecimal(text);
            if (BigDecimal.valueOf(number.doubleValue()).compareTo(number) == 0) {
                spellings.putIfAbsent(lowest(Double.BYTES, Double.doubleToLongBits(number.doubleValue())), "a double");
            }
            if (new BigDecimal(Float.toString(number.floatValue())).compareTo(number) == 0) {
                spellings.putIfAbsent(lowest(Float.BYTES, Float.floatToIntBits(number.floatValue())), "a float");
            }
        }
        return spellings;
    }

    private static Bytes lowest(int size, long bits) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(bits).array()).slice(Long.BYTES - size, size);
    }
}
