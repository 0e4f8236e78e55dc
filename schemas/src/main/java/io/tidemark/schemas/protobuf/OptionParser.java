package io.tidemark.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import java.math.BigInteger;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads options by their names, as protoc does. {@link OptionInterpreter} gives them their meaning. */
record OptionParser(Tokens tokens) {
    private static final Pattern DECIMAL = Pattern.compile("(\\d++\\.?+\\d*+|\\.\\d++)([eE][-+]?+\\d++)?+");

    /** Reads {@code option name = value;} if it comes next. */
    boolean acceptStatement(Consumer<UninterpretedOption> add) {
        if (!tokens.accept("option")) {
            return false;
        }
        add.accept(option());
        tokens.expect(";");
        return true;
    }

    /** Reads {@code [a = 1, b = 2]} if it comes next. The action reads one entry. */
    void acceptList(Runnable entry) {
        if (tokens.accept("[")) {
            do {
                entry.run();
            } while (tokens.accept(","));
            tokens.expect("]");
        }
    }

    UninterpretedOption option() {
        UninterpretedOption.Builder option = UninterpretedOption.newBuilder();
        do {
            boolean isExtension = tokens.accept("(");
            option.addNameBuilder()
                    .setIsExtension(isExtension)
                    .setNamePart(isExtension ? tokens.dottedName() : tokens.word());
            if (isExtension) {
                tokens.expect(")");
            }
        } while (tokens.accept("."));
        tokens.expect("=");
        return withValue(option).build();
    }

    private UninterpretedOption.Builder withValue(UninterpretedOption.Builder option) {
        if (tokens.accept("{")) {
            return option.setAggregateValue(restOfAggregate());
        }
        return switch (tokens.kind()) {
            case STRING -> option.setStringValue(tokens.bytes());
            case WORD -> option.setIdentifierValue(tokens.dottedName());
            default -> withNumber(option);
        };
    }

    private UninterpretedOption.Builder withNumber(UninterpretedOption.Builder option) {
        boolean isNegative = tokens.accept("-");
        Optional<BigInteger> integer = tokens.peekInteger().map(number -> isNegative ? number.negate() : number);
        if (integer.filter(number -> number.bitLength() <= (isNegative ? Long.SIZE - 1 : Long.SIZE))
                .isPresent()) {
            tokens.take();
            long value = integer.get().longValue();
            return isNegative ? option.setNegativeIntValue(value) : option.setPositiveIntValue(value);
        }
        double magnitude = magnitude();
        if (Double.isNaN(magnitude) || (Double.isInfinite(magnitude) && !isNegative)) {
            return option.setIdentifierValue(Double.isNaN(magnitude) ? "nan" : "inf");
        }
        return option.setDoubleValue(isNegative ? -magnitude : magnitude);
    }

    private double magnitude() {
        if (tokens.accept("inf")) {
            return Double.POSITIVE_INFINITY;
        }
        if (tokens.accept("nan")) {
            return Double.NaN;
        }
        if (!tokens.matches(DECIMAL)) {
            throw tokens.expected("a value");
        }
        return Double.parseDouble(tokens.take());
    }

    /** Returns the tokens up to the closing brace, with one space between them. */
    private String restOfAggregate() {
        StringBuilder text = new StringBuilder();
        for (int depth = 1; depth > 1 || !tokens.isAt("}"); ) {
            depth += tokens.isAt("{") ? 1 : tokens.isAt("}") ? -1 : 0;
            // The library's text format wants no space after a sign.
            boolean isJoined = text.isEmpty() || text.charAt(text.length() - 1) == '-';
            text.append(isJoined ? "" : " ").append(tokens.take());
        }
        tokens.expect("}");
        return text.toString();
    }
}
