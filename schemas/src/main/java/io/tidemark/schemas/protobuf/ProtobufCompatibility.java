package io.tidemark.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.format.SchemaPath;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares two Protobuf files by the numbers of their fields. Each message of the writer's file is compared with the
 * reader's message of that name. The message of a field is compared by its fields, so it may have another name.
 */
final class ProtobufCompatibility {
    private record Pair(Descriptor reader, Descriptor writer) {}

    private final Set<Pair> seen = new HashSet<>();
    private final Queue<Pair> open = new ArrayDeque<>();
    private Conflicts conflicts = Conflicts.NONE;

    private ProtobufCompatibility() {}

    static Conflicts conflicts(FileDescriptor reader, FileDescriptor writer) {
        if (!reader.getPackage().equals(writer.getPackage())) {
            return Conflicts.of(
                    SchemaPath.ROOT,
                    "the reader has the package " + SchemaException.quoted(reader.getPackage())
                            + ", and the writer has " + SchemaException.quoted(writer.getPackage()));
        }
        ProtobufCompatibility check = new ProtobufCompatibility();
        check.pairByName(reader, writer);
        for (long steps = 0; !check.open.isEmpty(); ) {
            Pair pair = check.open.remove();
            steps += 1
                    + pair.reader().getFields().size()
                    + pair.writer().getFields().size();
            if (steps > 10L * SchemaLimits.MAX_COMPARISONS || check.seen.size() > SchemaLimits.MAX_COMPARISONS) {
                return Conflicts.tooComplex();
            }
            check.compareMessages(pair.reader(), pair.writer());
        }
        return check.conflicts;
    }

    private void pairByName(FileDescriptor reader, FileDescriptor writer) {
        Map<String, Descriptor> known = Symbols.messages(reader).stream()
                .collect(Collectors.toMap(Descriptor::getFullName, message -> message));
        for (Descriptor written : Symbols.messages(writer)) {
            // The entries of a map are compared with its field, which may be removed or renamed.
            if (written.getOptions().getMapEntry()) {
                continue;
            }
            Descriptor read = known.get(written.getFullName());
            if (read == null) {
                add(SchemaPath.ROOT.child(written.getFullName()), "the reader is missing the writer's message");
            } else {
                compareLater(read, written);
            }
        }
    }

    private void compareLater(Descriptor reader, Descriptor writer) {
        Pair pair = new Pair(reader, writer);
        if (!reader.equals(writer) && seen.add(pair)) {
            open.add(pair);
        }
    }

    private void compareMessages(Descriptor reader, Descriptor writer) {
        for (FieldDescriptor written : writer.getFields()) {
            FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
            if (read != null) {
                compareFields(read, written);
            } else if (written.isRequired()) {
                add(written, "the reader is missing the writer's required field");
            } else if (written.getRealContainingOneof() != null) {
                add(written, "the reader is missing this member of the writer's oneof");
            }
        }
        for (FieldDescriptor read : reader.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            if (read.isRequired() && (written == null || !written.isRequired())) {
                add(read, "the reader requires the field, and the writer does not");
            }
        }
        reader.getRealOneofs().forEach(oneof -> compareOneof(oneof, writer));
    }

    private void compareFields(FieldDescriptor reader, FieldDescriptor writer) {
        if (encodingOf(reader) != encodingOf(writer)) {
            add(reader, "the reader has " + typeOf(reader) + ", and the writer has " + typeOf(writer));
        } else if (reader.isRepeated() != writer.isRepeated() && (reader.isPackable() || writer.isPackable())) {
            add(reader, "only the " + (reader.isRepeated() ? "reader" : "writer") + " has a repeated numeric field");
        } else if (reader.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            compareLater(reader.getMessageType(), writer.getMessageType());
        }
    }

    /** A reader keeps one member of a oneof. So the writer must not be able to set two of them. */
    private void compareOneof(OneofDescriptor oneof, Descriptor writer) {
        long independent = oneof.getFields().stream()
                .map(member -> writer.findFieldByNumber(member.getNumber()))
                .filter(Objects::nonNull)
                .map(written -> Objects.<Object>requireNonNullElse(written.getRealContainingOneof(), written))
                .distinct()
                .count();
        if (independent > 1) {
            add(
                    SchemaPath.ROOT
                            .child(oneof.getContainingType().getFullName())
                            .child(oneof.getName()),
                    "the reader's oneof contains several fields that the writer can set at the same time");
        }
    }

    /** Returns the same type for all types that read each other's bytes. Two types can share a wire type, and differ. */
    private static FieldDescriptor.Type encodingOf(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, UINT32, INT64, UINT64, BOOL, ENUM -> FieldDescriptor.Type.INT64;
            case SINT32, SINT64 -> FieldDescriptor.Type.SINT64;
            case FIXED32, SFIXED32 -> FieldDescriptor.Type.FIXED32;
            case FIXED64, SFIXED64 -> FieldDescriptor.Type.FIXED64;
            case STRING, BYTES -> FieldDescriptor.Type.BYTES;
            case FLOAT, DOUBLE, MESSAGE, GROUP -> field.getType();
        };
    }

    private static String typeOf(FieldDescriptor field) {
        return field.getType().name().toLowerCase(Locale.ROOT);
    }

    private void add(FieldDescriptor field, String cause) {
        add(
                SchemaPath.ROOT.child(field.getContainingType().getFullName()).child(field.getName()),
                cause + " (number " + field.getNumber() + ")");
    }

    private void add(SchemaPath path, String cause) {
        conflicts = conflicts.and(Conflicts.of(path, cause));
    }
}
