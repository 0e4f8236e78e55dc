package io.tidemark.schemas.protobuf;

import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** Writes options as a {@code .proto} file has them. */
final class OptionText {
    private static final TextFormat.Printer PRINTER = TextFormat.printer().emittingSingleLine(true);

    private OptionText() {}

    /** Returns {@code name = value} for each option. */
    static List<String> of(Message options) {
        List<String> all = new ArrayList<>();
        options.getAllFields().forEach((field, values) -> {
            for (Object value : field.isRepeated() ? (List<?>) values : List.of(values)) {
                all.add(
                        value instanceof UninterpretedOption option
                                ? name(option) + " = " + value(option)
                                : (field.isExtension() ? "(." + field.getFullName() + ")" : field.getName()) + " = "
                                        + value(unsignedIfNeeded(field, value)));
            }
        });
        return all;
    }

    private static Object unsignedIfNeeded(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> Integer.toUnsignedLong((Integer) value);
            case UINT64, FIXED64 -> new BigInteger(Long.toUnsignedString((Long) value));
            default -> value;
        };
    }

    static String name(UninterpretedOption option) {
        return option.getNameList().stream()
                .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
                .collect(joining("."));
    }

    static String value(UninterpretedOption option) {
        if (option.hasStringValue()) {
            return value(option.getStringValue());
        }
        if (option.hasPositiveIntValue()) {
            return Long.toUnsignedString(option.getPositiveIntValue());
        }
        if (option.hasNegativeIntValue()) {
            return "-" + Long.toUnsignedString(-option.getNegativeIntValue());
        }
        if (option.hasDoubleValue()) {
            return value(option.getDoubleValue());
        }
        return option.hasAggregateValue() ? "{ " + option.getAggregateValue() + " }" : option.getIdentifierValue();
    }

    private static String value(Object value) {
        return switch (value) {
            case Message message -> "{ " + PRINTER.printToString(message).strip() + " }";
            case ByteString bytes -> "\"" + TextFormat.escapeBytes(bytes) + "\"";
            case String text -> quoted(text);
            case Number number when Double.isNaN(number.doubleValue()) -> "nan";
            case Number number
            when Double.isInfinite(number.doubleValue()) -> number.doubleValue() > 0 ? "inf" : "-inf";
            default -> value.toString();
        };
    }

    static String quoted(String text) {
        return value(ByteString.copyFromUtf8(text));
    }
}
