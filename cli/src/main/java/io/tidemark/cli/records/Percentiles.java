package io.tidemark.cli.records;

import java.math.BigDecimal;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * One value of the option {@code --percentile}, such as {@code 50,99.9:ms}.
 *
 * @param fields as the user has typed them
 */
record Percentiles(List<BigDecimal> percents, List<String> fields) {
    private static final Pattern PERCENT = Pattern.compile(" *[pP]?(\\d{1,3}(?:\\.\\d{1,15})?) *");

    /** A comma in double quotes is part of a name. */
    private static final Pattern FIELD = Pattern.compile("(?:\"(?:[^\"\\\\]++|\\\\.)*+\"|[^,])++");

    static final class Converter implements ITypeConverter<Percentiles> {
        @Override
        public Percentiles convert(String text) {
            int colon = text.indexOf(':');
            List<String> fields = FIELD.matcher(text.substring(colon + 1))
                    .results()
                    .map(MatchResult::group)
                    .filter(field -> !field.isBlank())
                    .toList();
            if (colon < 0 || fields.isEmpty()) {
                throw wrong(text);
            }
            return new Percentiles(
                    List.of(text.substring(0, colon).split(",", -1)).stream()
                            .map(percent -> percent(percent, text))
                            .toList(),
                    fields);
        }

        private static BigDecimal percent(String typed, String whole) {
            Matcher number = PERCENT.matcher(typed);
            if (!number.matches()) {
                throw wrong(whole);
            }
            BigDecimal percent = new BigDecimal(number.group(1)).stripTrailingZeros();
            if (percent.compareTo(BigDecimal.valueOf(100)) > 0) {
                throw wrong(whole);
            }
            return percent;
        }

        private static TypeConversionException wrong(String text) {
            return new TypeConversionException(
                    text + " must be numbers from 0 to 100, a colon and a field, such as 50,99.9:ms");
        }
    }
}
