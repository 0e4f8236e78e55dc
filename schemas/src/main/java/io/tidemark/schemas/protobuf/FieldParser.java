package io.tidemark.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.TextFormat;
import java.math.BigInteger;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Parses fields.
 *
 * @param syntax {@code proto2}, {@code proto3} or {@code editions}
 */
record FieldParser(Tokens tokens, String syntax) {
    static final int MAX_NUMBER = (1 << 29) - 1;
    static final String NO_GROUPS = "groups are not supported. Use a message";

    private static final Map<String, FieldDescriptorProto.Type> SCALARS = EnumSet.complementOf(EnumSet.of(
                    FieldDescriptorProto.Type.TYPE_MESSAGE,
                    FieldDescriptorProto.Type.TYPE_ENUM,
                    FieldDescriptorProto.Type.TYPE_GROUP))
            .stream()
            .collect(Collectors.toUnmodifiableMap(FieldParser::scalarName, type -> type));
    private static final Set<FieldDescriptorProto.Type> NO_KEYS = Set.of(
            FieldDescriptorProto.Type.TYPE_FLOAT,
            FieldDescriptorProto.Type.TYPE_DOUBLE,
            FieldDescriptorProto.Type.TYPE_BYTES);

    static String scalarName(FieldDescriptorProto.Type type) {
        return type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT);
    }

    /** Returns the name of the message that protoc makes for the entries of a map. */
    static String entryName(String field) {
        return camelCase(field, true) + "Entry";
    }

    static String camelCase(String name, boolean beginsWithCapital) {
        StringBuilder camel = new StringBuilder();
        boolean isCapital = beginsWithCapital;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c != '_') {
                camel.append(isCapital ? Character.toUpperCase(c) : c);
            }
            isCapital = c == '_';
        }
        return camel.toString();
    }

    boolean isEdition() {
        return syntax.equals("editions");
    }

    FieldDescriptorProto.Builder field() {
        if (tokens.accept("repeated")) {
            return withoutLabel().setLabel(Label.LABEL_REPEATED);
        }
        if (syntax.equals("proto2")) {
            if (tokens.accept("required")) {
                return withoutLabel().setLabel(Label.LABEL_REQUIRED);
            }
            if (!tokens.accept("optional")) {
                throw tokens.expected("\"optional\", \"required\" or \"repeated\", because the syntax is proto2");
            }
        } else if (syntax.equals("proto3") && tokens.accept("optional")) {
            return withoutLabel().setProto3Optional(true);
        }
        return withoutLabel();
    }

    FieldDescriptorProto.Builder withoutLabel() {
        if (tokens.isAt("optional") || tokens.isAt("required") || tokens.isAt("repeated")) {
            throw tokens.error("the label " + tokens.peek() + " is not allowed here");
        }
        if (tokens.isAt("group")) {
            throw tokens.error(NO_GROUPS);
        }
        return rest(type());
    }

    /** Adds a map as protoc does, as a repeated field. Returns the nested message with the key and the value. */
    DescriptorProto addMap(DescriptorProto.Builder message) {
        tokens.expect("map");
        tokens.expect("<");
        FieldDescriptorProto.Builder key = type().setName("key").setNumber(1);
        if (key.hasTypeName() || NO_KEYS.contains(key.getType())) {
            throw tokens.error("a map key must be an integer, a bool or a string");
        }
        tokens.expect(",");
        FieldDescriptorProto.Builder value = type().setName("value").setNumber(2);
        tokens.expect(">");
        FieldDescriptorProto.Builder field =
                rest(FieldDescriptorProto.newBuilder().setLabel(Label.LABEL_REPEATED));
        for (UninterpretedOption option : field.getOptions().getUninterpretedOptionList()) {
            if (OptionText.name(option).matches("features\\b.*")) {
                key.getOptionsBuilder().addUninterpretedOption(option);
                value.getOptionsBuilder().addUninterpretedOption(option);
            }
        }
        message.addField(field.setTypeName(entryName(field.getName())));
        return DescriptorProto.newBuilder()
                .setName(entryName(field.getName()))
                .addField(key)
                .addField(value)
                .setOptions(MessageOptions.newBuilder().setMapEntry(true))
                .build();
    }

    private FieldDescriptorProto.Builder type() {
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder().setLabel(Label.LABEL_OPTIONAL);
        if (SCALARS.containsKey(tokens.peek())) {
            return field.setType(SCALARS.get(tokens.take()));
        }
        return field.setTypeName(tokens.dottedName());
    }

    private FieldDescriptorProto.Builder rest(FieldDescriptorProto.Builder field) {
        field.setName(tokens.word());
        tokens.expect("=");
        field.setNumber(tokens.integer(1, MAX_NUMBER));
        OptionParser options = new OptionParser(tokens);
        options.acceptList(() -> {
            if (tokens.accept("default")) {
                tokens.expect("=");
                field.setDefaultValue(defaultValue(field));
            } else if (tokens.accept("json_name")) {
                tokens.expect("=");
                field.setJsonName(tokens.string());
            } else {
                field.getOptionsBuilder().addUninterpretedOption(options.option());
            }
        });
        tokens.expect(";");
        return field;
    }

    private String defaultValue(FieldDescriptorProto.Builder field) {
        if (field.getType() == FieldDescriptorProto.Type.TYPE_STRING) {
            return tokens.string();
        }
        if (field.getType() == FieldDescriptorProto.Type.TYPE_BYTES) {
            return TextFormat.escapeBytes(tokens.bytes());
        }
        String sign = tokens.accept("-") ? "-" : "";
        Optional<String> decimal = tokens.peekInteger().map(BigInteger::toString);
        String written = tokens.take();
        return sign + decimal.orElse(written);
    }
}
