package io.tidemark.cli.manage;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The texts that spreadsheets, databases and Java write for one number, such as 17850, 17850.0 and 17850.00. */
final class DecimalSpellings {
    /** The most places that a usual type has: Spark's default for a decimal. */
    private static final int MAX_PLACES = 18;

    private DecimalSpellings() {}

    /** Returns the other texts with exactly this value; none for a text that is no number. */
    static List<String> of(String text) {
        return shortest(text).stream()
                .flatMap(number -> Stream.concat(withZeros(number), withExponent(number)))
                .filter(other -> !other.equals(text))
                .toList();
    }

    /** Returns a number without an exponent, and without zeros at the end of its places. Zeros in front can be part of an id, and stay. */
    static Optional<String> shortest(String text) {
        if (!text.matches("-?\\d{1,40}(\\.\\d{1,40}([eE][-+]?\\d{1,2})?)?")) {
            return Optional.empty();
        }
        String plain = text.matches(".*[eE].*") ? new BigDecimal(text).toPlainString() : text;
        return Optional.of(plain.contains(".") ? plain.replaceFirst("\\.?0*$", "") : plain);
    }

    private static Stream<String> withZeros(String number) {
        String start = number.contains(".") ? number : number + ".";
        int places = start.length() - start.indexOf('.') - 1;
        return Stream.concat(
                Stream.of(number),
                IntStream.rangeClosed(1, MAX_PLACES - places).mapToObj(zeros -> start + "0".repeat(zeros)));
    }

    /** Java writes a double from ten million on as 1.7850123E7. A rounded number would be another person's key. */
    private static Stream<String> withExponent(String number) {
        return Stream.of(Double.toString(Double.parseDouble(number)))
                .filter(text -> text.contains("E") && shortest(text).equals(Optional.of(number)));
    }
}
