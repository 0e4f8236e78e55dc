package io.tidemark.schemas.record;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The message types of one Protobuf schema and of its imports. Thread-safe. */
final class ProtobufTypes {
    private static final String WELL_KNOWN = "google.protobuf.";

    private final Map<String, Descriptor> byName = new HashMap<>();
    private final Map<Descriptor, Facts> facts = new ConcurrentHashMap<>();

    /** How the standard JSON of a message looks. */
    enum Form {
        OBJECT,
        /** The JSON of its only field: a wrapper such as Int32Value, a Struct or a ListValue. */
        FIRST_FIELD,
        VALUE,
        ANY,
        TIMESTAMP,
        DURATION,
        FIELD_MASK
    }

    /** @param fields by their declared names, and by their names in JSON */
    record Facts(
            Form form,
            Map<String, FieldDescriptor> fields,
            List<FieldDescriptor> required,
            List<FieldDescriptor> withoutPresence) {
        void requireAll(Predicate<FieldDescriptor> isPresent) {
            for (FieldDescriptor field : required) {
                if (!isPresent.test(field)) {
                    throw new MisfitException("the field is required, but missing").inField(field.getName());
                }
            }
        }
    }

    ProtobufTypes(FileDescriptor file) {
        add(file, new HashSet<>());
    }

    private void add(FileDescriptor file, Set<FileDescriptor> seen) {
        if (seen.add(file)) {
            file.getMessageTypes().forEach(this::add);
            file.getDependencies().forEach(imported -> add(imported, seen));
        }
    }

    private void add(Descriptor type) {
        byName.putIfAbsent(type.getFullName(), type);
        type.getNestedTypes().forEach(this::add);
    }

    /** Returns the type that the URL in an Any ends with. The URL is only a name. */
    Optional<Descriptor> forUrl(String url) {
        return Optional.ofNullable(byName.get(url.substring(url.lastIndexOf('/') + 1)));
    }

    Facts of(Descriptor type) {
        return facts.computeIfAbsent(type, ProtobufTypes::examine);
    }

    static boolean isNullValue(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.ENUM
                && field.getEnumType().getFullName().equals(WELL_KNOWN + "NullValue");
    }

    private static Facts examine(Descriptor type) {
        Map<String, FieldDescriptor> fields = new HashMap<>();
        type.getFields().forEach(field -> fields.put(field.getJsonName(), field));
        type.getFields().forEach(field -> fields.put(field.getName(), field));
        return new Facts(
                formOf(type),
                fields,
                type.getFields().stream().filter(FieldDescriptor::isRequired).toList(),
                type.getFields().stream().filter(field -> !field.hasPresence()).toList());
    }

    /** A schema can declare its own type with a well-known name, so the fields must match too. */
    private static Form formOf(Descriptor type) {
        if (!type.getFullName().startsWith(WELL_KNOWN)) {
            return Form.OBJECT;
        }
        String signature = type.getFields().stream()
                .map(field -> field.getNumber() + (field.isRepeated() ? "*" : ":") + field.getType())
                .collect(Collectors.joining(" ", type.getName() + " ", ""));
        return switch (signature) {
            case "Any 1:STRING 2:BYTES" -> Form.ANY;
            case "Timestamp 1:INT64 2:INT32" -> Form.TIMESTAMP;
            case "Duration 1:INT64 2:INT32" -> Form.DURATION;
            case "FieldMask 1*STRING" -> Form.FIELD_MASK;
            case "Value 1:ENUM 2:DOUBLE 3:STRING 4:BOOL 5:MESSAGE 6:MESSAGE" -> Form.VALUE;
            case "Struct 1*MESSAGE",
                    "ListValue 1*MESSAGE",
                    "BoolValue 1:BOOL",
                    "BytesValue 1:BYTES",
                    "DoubleValue 1:DOUBLE",
                    "FloatValue 1:FLOAT",
                    "Int32Value 1:INT32",
                    "Int64Value 1:INT64",
                    "StringValue 1:STRING",
                    "UInt32Value 1:UINT32",
                    "UInt64Value 1:UINT64" -> Form.FIRST_FIELD;
            default -> Form.OBJECT;
        };
    }
}
