package io.tidemark.schemas.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;

/** Reads and changes the tree of a {@code FileDescriptorProto}: its messages, fields, enums, services and so on. */
final class DescriptorTree {
    /** Options can be nested 100 deep below the deepest message. */
    private static final int RECURSION_LIMIT = SchemaLimits.MAX_DEPTH + 110;
    /** For the full names of all elements together. The library keeps each as a string of its own. */
    private static final int MAX_NAME_CHARS = 4_000_000;

    private final BiConsumer<Message.Builder, String> change;
    private long nameChars;

    private DescriptorTree(BiConsumer<Message.Builder, String> change) {
        this.change = change;
    }

    /** Reads a descriptor. The options that are in the registry become fields, and the others stay bytes. */
    static FileDescriptorProto read(Bytes descriptor, ExtensionRegistry options) {
        CodedInputStream input = CodedInputStream.newInstance(descriptor.toByteArray());
        input.setRecursionLimit(RECURSION_LIMIT);
        try {
            return FileDescriptorProto.parseFrom(input, options);
        } catch (IOException _) {
            throw SchemaException.badSchema("it is neither the text of a .proto file nor a descriptor in base64.");
        }
    }

    /**
     * Returns the file with a change to each element, which also gets the element's full name.
     *
     * @throws SchemaException if the file is too deep, or its names are too long
     */
    static FileDescriptorProto changeEach(FileDescriptorProto file, BiConsumer<Message.Builder, String> change) {
        return (FileDescriptorProto) new DescriptorTree(change).visit(file, file.getPackage(), 0);
    }

    private Message visit(Message element, String fullName, int depth) {
        checkLimits(element, fullName, depth);
        Message.Builder changed = element.toBuilder();
        element.getAllFields().forEach((field, value) -> {
            if (field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                changed.clearField(field);
                for (Object each : (List<?>) value) {
                    Message child = (Message) each;
                    changed.addRepeatedField(field, visit(child, fullNameOf(child, fullName), depth + 1));
                }
            }
        });
        change.accept(changed, fullName);
        return changed.build();
    }

    private void checkLimits(Message element, String fullName, int depth) {
        if (element instanceof DescriptorProto && depth > SchemaLimits.MAX_DEPTH) {
            throw SchemaLimits.tooDeep();
        }
        SchemaLimits.checkName(fullName);
        nameChars += fullName.length();
        if (nameChars > MAX_NAME_CHARS) {
            throw SchemaError.TOO_LARGE.exception("The fully qualified names in the schema have more than "
                    + MAX_NAME_CHARS + " characters in total.");
        }
    }

    private static String fullNameOf(Message element, String scope) {
        FieldDescriptor name = element.getDescriptorForType().findFieldByName("name");
        return name == null ? scope : Symbols.join(scope, (String) element.getField(name));
    }
}
