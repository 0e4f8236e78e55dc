package io.tidemark.schemas.protobuf;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.SchemaException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Gives the text of a file and the descriptor in its generated code the same bytes. Type names become full names, and
 * options become fields. The file name, source positions and default JSON names are left out. No order changes.
 */
final class ProtoNormalForm {
    private final Map<String, FieldDescriptor> fields;
    private final Map<String, MethodDescriptor> methods;
    private final OptionInterpreter options;

    private ProtoNormalForm(FileDescriptor built, ExtensionRegistry extensions) {
        this.fields = Symbols.fields(built).collect(Collectors.toMap(FieldDescriptor::getFullName, field -> field));
        this.methods = built.getServices().stream()
                .flatMap(service -> service.getMethods().stream())
                .collect(Collectors.toMap(MethodDescriptor::getFullName, method -> method));
        this.options = new OptionInterpreter(extensions, /* isLastPass= */ true);
    }

    /** @throws SchemaException if the file is invalid or too large */
    static Bytes of(FileDescriptorProto given, ProtoImports imports) {
        // The library needs the standard options to build the file. Custom options need the built file.
        OptionInterpreter standardOptions =
                new OptionInterpreter(ExtensionRegistry.getEmptyRegistry(), /* isLastPass= */ false);
        FileDescriptorProto buildable = DescriptorTree.changeEach(withoutOrigin(given), standardOptions::interpret);
        FileDescriptor built = imports.build(buildable);
        ExtensionRegistry extensions = Symbols.extensionsFor(built);
        FileDescriptorProto resolved =
                DescriptorTree.changeEach(buildable, new ProtoNormalForm(built, extensions)::resolve);
        // Reading the options as fields puts them into the order of their numbers.
        return bytesOf(DescriptorTree.read(bytesOf(resolved), extensions));
    }

    private static FileDescriptorProto withoutOrigin(FileDescriptorProto given) {
        if (!Set.of("", "proto2", "proto3", "editions").contains(given.getSyntax())) {
            throw SchemaException.badSchema("the syntax " + SchemaException.quoted(given.getSyntax()) + " is unknown.");
        }
        FileDescriptorProto.Builder file = given.toBuilder().clearName().clearSourceCodeInfo();
        if (!file.getSyntax().equals("editions")) {
            file.clearEdition();
        }
        if (file.getSyntax().isEmpty() || file.getSyntax().equals("proto2")) {
            file.clearSyntax();
        }
        normalizeImports(file);
        return (file.getPackage().isEmpty() ? file.clearPackage() : file).build();
    }

    /** Keeps only what a text can say: each import is public, weak, or neither. */
    private static void normalizeImports(FileDescriptorProto.Builder file) {
        Set<Integer> shared = new TreeSet<>(file.getPublicDependencyList());
        Set<Integer> weak = new TreeSet<>(file.getWeakDependencyList());
        weak.removeIf(index -> index < 0 || index >= file.getDependencyCount() || shared.contains(index));
        file.clearPublicDependency()
                .addAllPublicDependency(shared)
                .clearWeakDependency()
                .addAllWeakDependency(weak);
    }

    private void resolve(Message.Builder element, String fullName) {
        element.setUnknownFields(UnknownFieldSet.getDefaultInstance());
        options.interpret(element, fullName);
        if (element instanceof FieldDescriptorProto.Builder field) {
            resolveField(field, requireNonNull(fields.get(fullName)));
        } else if (element instanceof MethodDescriptorProto.Builder method) {
            resolveMethod(method, requireNonNull(methods.get(fullName)));
        }
    }

    private static void resolveField(FieldDescriptorProto.Builder field, FieldDescriptor built) {
        if (built.getType() == FieldDescriptor.Type.GROUP) {
            throw SchemaException.badSchema("at " + built.getFullName() + ": " + FieldParser.NO_GROUPS + ".");
        }
        field.setType(built.getType().toProto()).setLabel(field.getLabel());
        switch (built.getJavaType()) {
            case MESSAGE -> field.setTypeName("." + built.getMessageType().getFullName());
            case ENUM -> field.setTypeName("." + built.getEnumType().getFullName());
            default -> {}
        }
        if (built.isExtension()) {
            field.setExtendee("." + built.getContainingType().getFullName());
        }
        if (field.hasDefaultValue()) {
            field.setDefaultValue(defaultText(built, field.getDefaultValue()));
        }
        if (field.getJsonName().equals(FieldParser.camelCase(field.getName(), false))) {
            field.clearJsonName();
        }
        if (!field.getProto3Optional()) {
            field.clearProto3Optional();
        }
    }

    /** Returns one spelling for each value, where the text can have several, such as 16 and 0x10. */
    private static String defaultText(FieldDescriptor field, String given) {
        Object value = field.getDefaultValue();
        return switch (field.getType()) {
            case STRING, ENUM -> given;
            case BYTES -> TextFormat.escapeBytes((ByteString) value);
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            case FLOAT, DOUBLE -> numberText((Number) value);
            default -> value.toString();
        };
    }

    private static String numberText(Number value) {
        double number = value.doubleValue();
        if (!Double.isFinite(number)) {
            return Double.isNaN(number) ? "nan" : number > 0 ? "inf" : "-inf";
        }
        BigDecimal brief = new BigDecimal(number, MathContext.DECIMAL32).stripTrailingZeros();
        boolean isExactAsFloat = value instanceof Float && brief.floatValue() == value.floatValue();
        return (isExactAsFloat ? brief : JsonText.decimal(number)).toString();
    }

    private static void resolveMethod(MethodDescriptorProto.Builder method, MethodDescriptor built) {
        method.setInputType("." + built.getInputType().getFullName());
        method.setOutputType("." + built.getOutputType().getFullName());
        if (!method.getClientStreaming()) {
            method.clearClientStreaming();
        }
        if (!method.getServerStreaming()) {
            method.clearServerStreaming();
        }
    }

    private static Bytes bytesOf(FileDescriptorProto file) {
        return Bytes.wrap(file.toByteArray());
    }
}
