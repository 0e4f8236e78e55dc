package io.tidemark.api.search;

import java.math.BigDecimal;

/**
 * The count, the exact sum and the extremes of some numbers.
 *
 * @param digits the largest digit count among the numbers, including the zeros that an exponent stands for
 */
public record Total(long count, BigDecimal sum, BigDecimal min, BigDecimal max, int digits) {
    public static final Total NONE = new Total(0, BigDecimal.ZERO, BigDecimal.ZERO, BigDecimal.ZERO, 0);

    static Total of(BigDecimal number) {
        return new Total(1, number, number, number, number.precision() + Math.abs(number.scale()));
    }

    Total plus(Total more) {
        if (count == 0) {
            return more;
        }
        if (more.count == 0) {
            return this;
        }
        return new Total(
                count + more.count,
                sum.add(more.sum),
                min.min(more.min),
                max.max(more.max),
                Math.max(digits, more.digits));
    }

    /** Returns the one spelling that a number has in results: without an exponent, and without trailing zeros. */
    public static String text(BigDecimal number) {
        return (number.scale() > 0 ? number.stripTrailingZeros() : number).toPlainString();
    }
}
