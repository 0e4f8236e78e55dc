package io.tidemark.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import io.tidemark.schemas.format.SchemaLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Parses messages, enums and extensions. Used by one thread. */
final class TypeParser {
    /** Each range gets a copy of the options. */
    private static final int MAX_RANGES_WITH_OPTIONS = 10;

    private final Tokens tokens;
    private final FieldParser fields;
    private final OptionParser options;
    private int depth;

    TypeParser(Tokens tokens, FieldParser fields) {
        this.tokens = tokens;
        this.fields = fields;
        this.options = new OptionParser(tokens);
    }

    /** Reads a message, an enum or a block of extensions, if one comes next. */
    boolean acceptDeclaration(
            Consumer<DescriptorProto> addMessage,
            Consumer<EnumDescriptorProto> addEnum,
            Consumer<FieldDescriptorProto> addExtension) {
        Optional<SymbolVisibility> visibility = visibility();
        if (tokens.accept("message")) {
            DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(tokens.word());
            visibility.ifPresent(message::setVisibility);
            addMessage.accept(message(message));
        } else if (tokens.accept("enum")) {
            EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(tokens.word());
            visibility.ifPresent(type::setVisibility);
            tokens.block(() -> enumStatement(type));
            addEnum.accept(type.build());
        } else if (tokens.accept("extend")) {
            String extendee = tokens.dottedName();
            SchemaLimits.checkName(extendee);
            tokens.block(() ->
                    addExtension.accept(fields.field().setExtendee(extendee).build()));
        } else {
            return false;
        }
        return true;
    }

    private Optional<SymbolVisibility> visibility() {
        if (!fields.isEdition() || !(tokens.isFollowedBy("message") || tokens.isFollowedBy("enum"))) {
            return Optional.empty();
        }
        if (tokens.accept("export")) {
            return Optional.of(SymbolVisibility.VISIBILITY_EXPORT);
        }
        return tokens.accept("local") ? Optional.of(SymbolVisibility.VISIBILITY_LOCAL) : Optional.empty();
    }

    private DescriptorProto message(DescriptorProto.Builder message) {
        depth++;
        if (depth > SchemaLimits.MAX_DEPTH) {
            throw SchemaLimits.tooDeep();
        }
        List<DescriptorProto> mapEntries = new ArrayList<>();
        tokens.block(() -> {
            if (!options.acceptStatement(option -> message.getOptionsBuilder().addUninterpretedOption(option))
                    && !acceptDeclaration(message::addNestedType, message::addEnumType, message::addExtension)) {
                messageStatement(message, mapEntries);
            }
        });
        // Records name a message by its position, and clients count only those that the text declares. So unlike with
        // protoc, the types of maps come last.
        message.addAllNestedType(mapEntries);
        depth--;
        addOneofsOfOptionalFields(message);
        return message.build();
    }

    private void messageStatement(DescriptorProto.Builder message, List<DescriptorProto> mapEntries) {
        if (tokens.accept("oneof")) {
            oneof(message);
        } else if (tokens.accept("reserved")) {
            reserved(
                    message::addReservedName,
                    1,
                    FieldParser.MAX_NUMBER,
                    (first, last) ->
                            message.addReservedRangeBuilder().setStart(first).setEnd(last + 1));
        } else if (tokens.accept("extensions")) {
            extensionRanges(message);
        } else if (tokens.isAt("map") && tokens.isFollowedBy("<")) {
            mapEntries.add(fields.addMap(message));
        } else {
            message.addField(fields.field());
        }
    }

    private void oneof(DescriptorProto.Builder message) {
        int index = message.getOneofDeclCount();
        int fieldsBefore = message.getFieldCount();
        OneofDescriptorProto.Builder oneof = message.addOneofDeclBuilder().setName(tokens.word());
        tokens.block(() -> {
            if (!options.acceptStatement(option -> oneof.getOptionsBuilder().addUninterpretedOption(option))) {
                message.addField(fields.withoutLabel().setOneofIndex(index));
            }
        });
        if (message.getFieldCount() == fieldsBefore) {
            throw tokens.error("the oneof " + oneof.getName() + " has no field");
        }
    }

    /** Gives each optional field of proto3 a oneof of its own, with the name that protoc chooses. */
    private static void addOneofsOfOptionalFields(DescriptorProto.Builder message) {
        Set<String> names = new HashSet<>();
        message.getFieldBuilderList().forEach(field -> names.add(field.getName()));
        message.getOneofDeclBuilderList().forEach(oneof -> names.add(oneof.getName()));
        Set<String> optional = new HashSet<>();
        for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
            // A repeated name is an error later. Here it would make the names ever longer.
            if (field.getProto3Optional() && optional.add(field.getName())) {
                String name = field.getName().startsWith("_") ? field.getName() : "_" + field.getName();
                while (!names.add(name)) {
                    name = "X" + name;
                }
                field.setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName(name);
            }
        }
    }

    private void extensionRanges(DescriptorProto.Builder message) {
        List<DescriptorProto.ExtensionRange.Builder> added = new ArrayList<>();
        ranges(
                1,
                FieldParser.MAX_NUMBER,
                (first, last) -> added.add(
                        message.addExtensionRangeBuilder().setStart(first).setEnd(last + 1)));
        if (tokens.isAt("[") && added.size() > MAX_RANGES_WITH_OPTIONS) {
            throw tokens.error("at most " + MAX_RANGES_WITH_OPTIONS + " ranges can share their options");
        }
        options.acceptList(() -> {
            UninterpretedOption option = options.option();
            added.forEach(range -> range.getOptionsBuilder().addUninterpretedOption(option));
        });
        tokens.expect(";");
    }

    private void enumStatement(EnumDescriptorProto.Builder type) {
        if (options.acceptStatement(option -> type.getOptionsBuilder().addUninterpretedOption(option))) {
            return;
        }
        if (tokens.accept("reserved")) {
            reserved(
                    type::addReservedName,
                    Integer.MIN_VALUE,
                    Integer.MAX_VALUE,
                    (first, last) ->
                            type.addReservedRangeBuilder().setStart(first).setEnd(last));
            return;
        }
        EnumValueDescriptorProto.Builder value = type.addValueBuilder().setName(tokens.word());
        tokens.expect("=");
        value.setNumber(tokens.integer(Integer.MIN_VALUE, Integer.MAX_VALUE));
        options.acceptList(() -> value.getOptionsBuilder().addUninterpretedOption(options.option()));
        tokens.expect(";");
    }

    private void reserved(Consumer<String> addName, int min, int max, BiConsumer<Integer, Integer> addRange) {
        if (tokens.kind() == Tokens.Kind.STRING || tokens.kind() == Tokens.Kind.WORD) {
            do {
                addName.accept(tokens.kind() == Tokens.Kind.WORD ? tokens.word() : tokens.string());
            } while (tokens.accept(","));
        } else {
            ranges(min, max, addRange);
        }
        tokens.expect(";");
    }

    /** Reads a list such as {@code 2, 5 to 9, 20 to max}, and passes on the first and last number of each entry. */
    private void ranges(int min, int max, BiConsumer<Integer, Integer> add) {
        do {
            int first = tokens.integer(min, max);
            add.accept(first, !tokens.accept("to") ? first : tokens.accept("max") ? max : tokens.integer(first, max));
        } while (tokens.accept(","));
    }
}
