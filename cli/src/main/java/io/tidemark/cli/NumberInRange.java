package io.tidemark.cli;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the value of an option that is a whole number. A subclass sets the limits. */
abstract class NumberInRange implements ITypeConverter<Integer> {
    private final int min;
    private final int max;

    NumberInRange(int min, int max) {
        this.min = min;
        this.max = max;
    }

    @Override
    public Integer convert(String text) {
        try {
            int number = Integer.parseInt(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // The value is not a number. The code below throws the same error as for a number that is out of range.
        }
        throw new TypeConversionException(text + " is not a number from " + min + " to " + max);
    }
}
