package io.tidemark.schemas.protobuf;

import static io.tidemark.schemas.SchemaAssertions.pick;
import static java.util.stream.Collectors.joining;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FeatureSet;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Builds a valid file with protobuf-java's builders, in the form that protoc gives it. */
public final class RandomProtoFile {
    private static final List<FieldDescriptorProto.Type> SCALARS = List.copyOf(EnumSet.complementOf(EnumSet.of(
            FieldDescriptorProto.Type.TYPE_GROUP,
            FieldDescriptorProto.Type.TYPE_MESSAGE,
            FieldDescriptorProto.Type.TYPE_ENUM)));
    /** Keywords are valid names of fields. */
    private static final List<String> NAMES =
            List.of("id", "message", "option", "map", "max", "to", "stream", "string", "a_b");

    private final Random random;
    private final String syntax;
    private final List<String> messages = new ArrayList<>();
    private final List<String> enums = new ArrayList<>();
    private int names;

    public RandomProtoFile(long seed) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.syntax = pick(random, List.of("proto2", "proto3", "editions"));
    }

    public FileDescriptorProto file() {
        FileDescriptorProto.Builder file =
                FileDescriptorProto.newBuilder().setName("default").setPackage("shop.v1");
        if (!syntax.equals("proto2")) {
            file.setSyntax(syntax);
        }
        if (syntax.equals("editions")) {
            file.setEdition(Edition.EDITION_2023)
                    .getOptionsBuilder()
                    .getFeaturesBuilder()
                    .setUtf8Validation(FeatureSet.Utf8Validation.NONE);
        }
        sometimes(() -> file.getOptionsBuilder().setJavaPackage(text()).setCcEnableArenas(false));
        repeat(2, () -> file.addEnumType(enumeration(".shop.v1")));
        file.addMessageType(message(".shop.v1", 0));
        repeat(2, () -> file.addMessageType(message(".shop.v1", 0)));
        if (!syntax.equals("proto3")) {
            file.getMessageTypeBuilder(0)
                    .addExtensionRangeBuilder()
                    .setStart(1_000)
                    .setEnd(FieldParser.MAX_NUMBER + 1);
            file.addExtension(typed(name("e"), 1_000).setExtendee(messages.get(0)));
        }
        sometimes(() -> file.addServiceBuilder()
                .setName(name("S"))
                .addMethodBuilder()
                .setName("Call")
                .setInputType(pick(random, messages))
                .setOutputType(pick(random, messages))
                .setServerStreaming(true)
                .getOptionsBuilder()
                .setDeprecated(true));
        return file.build();
    }

    private DescriptorProto message(String scope, int depth) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(name("M"));
        String fullName = scope + "." + message.getName();
        messages.add(fullName);
        sometimes(() -> message.addEnumType(enumeration(fullName)));
        repeat(6, () -> {
            switch (random.nextInt(depth < 2 ? 6 : 5)) {
                case 0 -> addOneof(message);
                case 1 -> addMap(message, fullName);
                case 5 -> message.addNestedType(message(fullName, depth + 1));
                default -> message.addField(field(message.getFieldCount() + 1));
            }
        });
        message.getFieldBuilderList().stream()
                .filter(FieldDescriptorProto.Builder::getProto3Optional)
                .forEach(field -> {
                    field.setOneofIndex(message.getOneofDeclCount());
                    message.addOneofDeclBuilder().setName("_" + field.getName());
                });
        sometimes(() -> message.addReservedName("gone")
                .addReservedRangeBuilder()
                .setStart(100)
                .setEnd(101 + random.nextInt(3)));
        return message.build();
    }

    private void addOneof(DescriptorProto.Builder message) {
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            message.addField(typed(name("o"), message.getFieldCount() + 1).setOneofIndex(message.getOneofDeclCount()));
        }
        message.addOneofDeclBuilder().setName(name("choice"));
    }

    private void addMap(DescriptorProto.Builder message, String scope) {
        int number = names++;
        message.addNestedTypeBuilder()
                .setName("ByKey" + number + "Entry")
                .addField(FieldDescriptorProto.newBuilder()
                        .setName("key")
                        .setNumber(1)
                        .setLabel(Label.LABEL_OPTIONAL)
                        .setType(FieldDescriptorProto.Type.TYPE_STRING))
                .addField(typed("value", 2))
                .getOptionsBuilder()
                .setMapEntry(true);
        int fieldNumber = message.getFieldCount() + 1;
        message.addFieldBuilder()
                .setName("by_key" + number)
                .setNumber(fieldNumber)
                .setLabel(Label.LABEL_REPEATED)
                .setType(FieldDescriptorProto.Type.TYPE_MESSAGE)
                .setTypeName(scope + ".ByKey" + number + "Entry");
    }

    private FieldDescriptorProto.Builder field(int number) {
        FieldDescriptorProto.Builder field = typed(number <= NAMES.size() ? NAMES.get(number - 1) : name("f"), number);
        switch (random.nextInt(3)) {
            case 0 -> field.setLabel(Label.LABEL_REPEATED);
            case 1 -> {
                switch (syntax) {
                    case "proto2" -> withDefault(field).setLabel(Label.LABEL_REQUIRED);
                    case "proto3" -> field.setProto3Optional(true);
                    default -> withDefault(field);
                }
            }
            default ->
                sometimes(() ->
                        field.setJsonName("json" + text()).getOptionsBuilder().setDeprecated(random.nextBoolean()));
        }
        return field;
    }

    private FieldDescriptorProto.Builder withDefault(FieldDescriptorProto.Builder field) {
        return switch (field.getType()) {
            case TYPE_STRING -> field.setDefaultValue(text());
            case TYPE_BYTES -> field.setDefaultValue(TextFormat.escapeBytes(ByteString.copyFromUtf8(text())));
            case TYPE_FLOAT, TYPE_DOUBLE ->
                field.setDefaultValue(pick(random, List.of("0.1", "-2.5", "inf", "-inf", "nan", "1E+30")));
            case TYPE_INT64, TYPE_SINT64 -> field.setDefaultValue(Long.toString(random.nextLong()));
            case TYPE_UINT64, TYPE_FIXED64 -> field.setDefaultValue(Long.toUnsignedString(random.nextLong()));
            case TYPE_BOOL -> field.setDefaultValue("true");
            default -> field;
        };
    }

    private FieldDescriptorProto.Builder typed(String name, int number) {
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setNumber(number)
                .setLabel(Label.LABEL_OPTIONAL);
        int kind = random.nextInt(5);
        if (kind == 0) {
            return field.setType(FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName(pick(random, messages));
        }
        return kind == 1 && !enums.isEmpty()
                ? field.setType(FieldDescriptorProto.Type.TYPE_ENUM).setTypeName(pick(random, enums))
                : field.setType(pick(random, SCALARS));
    }

    private EnumDescriptorProto enumeration(String scope) {
        EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(name("E"));
        enums.add(scope + "." + type.getName());
        type.addValueBuilder().setName(name("V")).setNumber(0);
        repeat(
                2,
                () -> type.addValueBuilder()
                        .setName(name("V"))
                        .setNumber(random.nextInt())
                        .getOptionsBuilder()
                        .setDeprecated(true));
        sometimes(() -> type.addReservedName("GONE")
                .addReservedRangeBuilder()
                .setStart(-5)
                .setEnd(-1));
        return type.build();
    }

    private String text() {
        return Stream.generate(() ->
                        pick(random, List.of("a", " ", "\"", "'", "\\", "\n", "\0", "é", "\uD83C\uDF0A", "//", "7")))
                .limit(4)
                .collect(joining());
    }

    private String name(String prefix) {
        return prefix + names++;
    }

    private void sometimes(Runnable action) {
        if (random.nextInt(3) == 0) {
            action.run();
        }
    }

    private void repeat(int most, Runnable action) {
        for (int left = random.nextInt(most + 1); left > 0; left--) {
            action.run();
        }
    }
}
