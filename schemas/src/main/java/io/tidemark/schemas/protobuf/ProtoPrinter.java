package io.tidemark.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.SymbolVisibility;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes a descriptor in normal form as a {@code .proto} file. Parsing that text gives the same descriptor. */
final class ProtoPrinter {
    private static final int MAX_INDENT = 16;

    private final FileDescriptorProto file;
    private final boolean hidesAllEntries;
    private final StringBuilder text = new StringBuilder();
    private int depth;

    private ProtoPrinter(FileDescriptorProto file, boolean hidesAllEntries) {
        this.file = file;
        this.hidesAllEntries = hidesAllEntries;
    }

    static String print(FileDescriptorProto file) {
        return print(file, /* hidesAllEntries= */ false);
    }

    /** Returns the text that releases up to 0.4.0 have stored for a descriptor. It can number the messages wrongly. */
    static String printAsEarlierReleases(FileDescriptorProto file) {
        return print(file, /* hidesAllEntries= */ true);
    }

    private static String print(FileDescriptorProto file, boolean hidesAllEntries) {
        ProtoPrinter printer = new ProtoPrinter(file, hidesAllEntries);
        printer.header();
        file.getMessageTypeList().forEach(message -> printer.message(message, file.getPackage()));
        file.getEnumTypeList().forEach(printer::enumeration);
        file.getExtensionList().forEach(printer::extension);
        file.getServiceList().forEach(printer::service);
        return printer.text.toString();
    }

    private void header() {
        line(
                file.hasEdition()
                        ? "edition = \"" + file.getEdition().name().substring("EDITION_".length()) + "\";"
                        : "syntax = \"" + (file.hasSyntax() ? file.getSyntax() : "proto2") + "\";");
        if (file.hasPackage()) {
            line("package " + file.getPackage() + ";");
        }
        Set<Integer> shared = Set.copyOf(file.getPublicDependencyList());
        Set<Integer> weak = Set.copyOf(file.getWeakDependencyList());
        for (int i = 0; i < file.getDependencyCount(); i++) {
            String kind = shared.contains(i) ? "public " : weak.contains(i) ? "weak " : "";
            line("import " + kind + OptionText.quoted(file.getDependency(i)) + ";");
        }
        file.getOptionDependencyList().forEach(name -> line("import option " + OptionText.quoted(name) + ";"));
        optionStatements(file.getOptions());
    }

    private void message(DescriptorProto message, String scope) {
        String fullName = Symbols.join(scope, message.getName());
        block(visibility(message.getVisibility()) + "message " + message.getName(), message.getOptions(), () -> {
            members(message, fullName);
            message.getEnumTypeList().forEach(this::enumeration);
            message.getExtensionList().forEach(this::extension);
            message.getExtensionRangeList()
                    .forEach(range -> line("extensions " + range(range.getStart(), range.getEnd() - 1)
                            + optionList(OptionText.of(range.getOptions())) + ";"));
            message.getReservedRangeList()
                    .forEach(range -> line("reserved " + range(range.getStart(), range.getEnd() - 1) + ";"));
            message.getReservedNameList().forEach(this::reservedName);
        });
    }

    /** Writes the fields and the nested messages. A map is both, so each nested message before it comes first. */
    private void members(DescriptorProto message, String fullName) {
        Map<Integer, List<FieldDescriptorProto>> oneofs = message.getFieldList().stream()
                .filter(ProtoPrinter::isInOneof)
                .collect(Collectors.groupingBy(FieldDescriptorProto::getOneofIndex));
        Set<DescriptorProto> unwritten = new LinkedHashSet<>(message.getNestedTypeList());
        Map<String, DescriptorProto> entries = unwritten.stream()
                .filter(ProtoPrinter::isMapEntry)
                .collect(Collectors.toMap(
                        entry -> "." + fullName + "." + entry.getName(), entry -> entry, (a, _) -> a, HashMap::new));
        if (!hidesAllEntries && !endsWithItsMaps(message, entries)) {
            // The short form of a map would give the later messages other numbers.
            entries.clear();
        }
        for (FieldDescriptorProto field : message.getFieldList()) {
            DescriptorProto entry = entries.get(field.getTypeName());
            if (isInOneof(field)) {
                Optional.ofNullable(oneofs.remove(field.getOneofIndex()))
                        .ifPresent(members -> oneof(message.getOneofDecl(field.getOneofIndex()), members));
            } else if (entry != null && isMap(field, entry) && unwritten.contains(entry)) {
                List<DescriptorProto> earlier = unwritten.stream()
                        .takeWhile(nested -> !nested.equals(entry))
                        .toList();
                earlier.forEach(nested -> message(nested, fullName));
                earlier.forEach(unwritten::remove);
                unwritten.remove(entry);
                field("map<" + typeOf(entry.getField(0)) + ", " + typeOf(entry.getField(1)) + ">", field);
            } else {
                field(labelOf(field) + typeOf(field), field);
            }
        }
        unwritten.forEach(nested -> message(nested, fullName));
    }

    private static boolean endsWithItsMaps(DescriptorProto message, Map<String, DescriptorProto> entries) {
        List<DescriptorProto> ofMaps = message.getFieldList().stream()
                .flatMap(field ->
                        Optional.ofNullable(entries.get(field.getTypeName()))
                                .filter(entry -> isMap(field, entry))
                                .stream())
                .toList();
        List<DescriptorProto> nested = message.getNestedTypeList();
        return nested.subList(Math.max(0, nested.size() - ofMaps.size()), nested.size())
                .equals(ofMaps);
    }

    private static boolean isInOneof(FieldDescriptorProto field) {
        return field.hasOneofIndex() && !field.getProto3Optional();
    }

    private static boolean isMapEntry(DescriptorProto message) {
        return message.getOptions().getMapEntry()
                && message.getFieldList().stream()
                        .map(field -> field.getName() + field.getNumber())
                        .toList()
                        .equals(List.of("key1", "value2"));
    }

    private static boolean isMap(FieldDescriptorProto field, DescriptorProto entry) {
        return field.getLabel() == Label.LABEL_REPEATED
                && entry.getName().equals(FieldParser.entryName(field.getName()));
    }

    private void oneof(OneofDescriptorProto oneof, List<FieldDescriptorProto> members) {
        block(
                "oneof " + oneof.getName(),
                oneof.getOptions(),
                () -> members.forEach(field -> field(typeOf(field), field)));
    }

    private void extension(FieldDescriptorProto field) {
        block(
                "extend " + field.getExtendee(),
                MessageOptions.getDefaultInstance(),
                () -> field(labelOf(field) + typeOf(field), field));
    }

    private void field(String type, FieldDescriptorProto field) {
        List<String> options = new ArrayList<>();
        if (field.hasDefaultValue()) {
            options.add("default = " + defaultOf(field));
        }
        if (field.hasJsonName()) {
            options.add("json_name = " + OptionText.quoted(field.getJsonName()));
        }
        options.addAll(OptionText.of(field.getOptions()));
        line(type + " " + field.getName() + " = " + field.getNumber() + optionList(options) + ";");
    }

    private String labelOf(FieldDescriptorProto field) {
        return switch (field.getLabel()) {
            case LABEL_REPEATED -> "repeated ";
            case LABEL_REQUIRED -> "required ";
            case LABEL_OPTIONAL -> field.getProto3Optional() || !file.hasSyntax() ? "optional " : "";
        };
    }

    private static String typeOf(FieldDescriptorProto field) {
        return field.hasTypeName() ? field.getTypeName() : FieldParser.scalarName(field.getType());
    }

    private static String defaultOf(FieldDescriptorProto field) {
        if (field.getType() == FieldDescriptorProto.Type.TYPE_STRING) {
            return OptionText.quoted(field.getDefaultValue());
        }
        return field.getType() == FieldDescriptorProto.Type.TYPE_BYTES
                ? "\"" + field.getDefaultValue() + "\""
                : field.getDefaultValue();
    }

    private void enumeration(EnumDescriptorProto type) {
        block(visibility(type.getVisibility()) + "enum " + type.getName(), type.getOptions(), () -> {
            type.getValueList()
                    .forEach(value -> line(value.getName() + " = " + value.getNumber()
                            + optionList(OptionText.of(value.getOptions())) + ";"));
            type.getReservedRangeList()
                    .forEach(range -> line("reserved " + range(range.getStart(), range.getEnd()) + ";"));
            type.getReservedNameList().forEach(this::reservedName);
        });
    }

    private void service(ServiceDescriptorProto service) {
        block(
                "service " + service.getName(),
                service.getOptions(),
                () -> service.getMethodList().forEach(this::method));
    }

    private void method(MethodDescriptorProto method) {
        String head = "rpc " + method.getName() + "(" + (method.getClientStreaming() ? "stream " : "")
                + method.getInputType() + ") returns (" + (method.getServerStreaming() ? "stream " : "")
                + method.getOutputType() + ")";
        if (method.hasOptions()) {
            block(head, method.getOptions(), () -> {});
        } else {
            line(head + ";");
        }
    }

    private void reservedName(String name) {
        line("reserved " + (file.hasEdition() && name.matches("[A-Za-z_]\\w*") ? name : OptionText.quoted(name)) + ";");
    }

    private static String range(int first, int last) {
        return first == last ? String.valueOf(first) : first + " to " + last;
    }

    private static String visibility(SymbolVisibility visibility) {
        return switch (visibility) {
            case VISIBILITY_EXPORT -> "export ";
            case VISIBILITY_LOCAL -> "local ";
            case VISIBILITY_UNSET -> "";
        };
    }

    private static String optionList(List<String> options) {
        return options.isEmpty() ? "" : " [" + String.join(", ", options) + "]";
    }

    private void optionStatements(Message options) {
        OptionText.of(options).forEach(option -> line("option " + option + ";"));
    }

    private void block(String head, Message options, Runnable body) {
        text.append(depth == 0 ? "\n" : "");
        line(head + " {");
        depth++;
        optionStatements(options);
        body.run();
        depth--;
        line("}");
    }

    private void line(String line) {
        text.append("  ".repeat(Math.min(depth, MAX_INDENT))).append(line).append('\n');
    }
}
