package io.tidemark.schemas.protobuf;

import static java.util.Comparator.comparing;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Sorts all that a client may reorder when it prints a file again: imports, fields, oneofs, values of enums, extensions
 * and reserved numbers. Each declared message keeps its position, because records name it by that.
 */
final class ProtoOrder {
    /** Any fixed order will do. */
    private static final Comparator<Object> BY_CONTENT = comparing(
            entry ->
                    entry instanceof Message message ? message.toByteString() : ByteString.copyFromUtf8((String) entry),
            ByteString.unsignedLexicographicalComparator());

    private ProtoOrder() {}

    /** Returns a descriptor that is only good for comparing. */
    static FileDescriptorProto sorted(FileDescriptorProto file) {
        return DescriptorTree.changeEach(file, (element, _) -> {
            switch (element) {
                case FileDescriptorProto.Builder root -> {
                    sortImports(root);
                    sort(root, "extension");
                }
                case DescriptorProto.Builder message -> {
                    sortOneofs(message);
                    sortMapEntries(message);
                    sort(message, "field", "extension", "extension_range", "reserved_range", "reserved_name");
                }
                case EnumDescriptorProto.Builder enumeration ->
                    sort(enumeration, "value", "reserved_range", "reserved_name");
                default -> {}
            }
        });
    }

    /** Moves the types of maps behind the declared messages, where a text with {@code map<K, V>} has them. */
    static FileDescriptorProto withMapsLast(FileDescriptorProto file) {
        return DescriptorTree.changeEach(file, (element, _) -> {
            if (element instanceof DescriptorProto.Builder message) {
                List<DescriptorProto> moved = message.getNestedTypeList().stream()
                        .sorted(comparing(nested -> nested.getOptions().getMapEntry()))
                        .toList();
                message.clearNestedType().addAllNestedType(moved);
            }
        });
    }

    private static void sortImports(FileDescriptorProto.Builder file) {
        file.getPublicDependencyList().stream()
                .filter(index -> index >= 0 && index < file.getDependencyCount())
                .forEach(index -> file.setDependency(index, "public " + file.getDependency(index)));
        sort(file.clearPublicDependency().clearWeakDependency(), "dependency");
    }

    private static void sortOneofs(DescriptorProto.Builder message) {
        List<OneofDescriptorProto> given = message.getOneofDeclList();
        List<Integer> byName = IntStream.range(0, given.size())
                .boxed()
                .sorted(comparing(index -> given.get(index).getName()))
                .toList();
        Map<Integer, Integer> positions = new HashMap<>();
        byName.forEach(index -> positions.put(index, positions.size()));
        List<OneofDescriptorProto> sorted = byName.stream().map(given::get).toList();
        message.clearOneofDecl().addAllOneofDecl(sorted);
        message.getFieldBuilderList().stream()
                .filter(FieldDescriptorProto.Builder::hasOneofIndex)
                .forEach(field -> field.setOneofIndex(positions.getOrDefault(field.getOneofIndex(), -1)));
    }

    /** The types of maps follow the order of their fields. They change places only with each other. */
    private static void sortMapEntries(DescriptorProto.Builder message) {
        List<DescriptorProto> given = List.copyOf(message.getNestedTypeList());
        Iterator<DescriptorProto> entries = given.stream()
                .filter(nested -> nested.getOptions().getMapEntry())
                .sorted(comparing(DescriptorProto::getName))
                .iterator();
        message.clearNestedType();
        given.forEach(nested -> message.addNestedType(nested.getOptions().getMapEntry() ? entries.next() : nested));
    }

    private static void sort(Message.Builder element, String... lists) {
        for (String name : lists) {
            FieldDescriptor list = element.getDescriptorForType().findFieldByName(name);
            element.setField(
                    list,
                    ((List<?>) element.getField(list))
                            .stream().sorted(BY_CONTENT).toList());
        }
    }
}
