package io.tidemark.schemas.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/** Lists what a built file declares. */
final class Symbols {
    private Symbols() {}

    static String join(String scope, String name) {
        return scope.isEmpty() ? name : scope + "." + name;
    }

    /** Returns all messages, including the nested ones. */
    static List<Descriptor> messages(FileDescriptor file) {
        List<Descriptor> all = new ArrayList<>(file.getMessageTypes());
        for (int i = 0; i < all.size(); i++) {
            all.addAll(all.get(i).getNestedTypes());
        }
        return all;
    }

    /** Returns all fields and extensions. */
    static Stream<FieldDescriptor> fields(FileDescriptor file) {
        return Stream.concat(
                file.getExtensions().stream(),
                messages(file).stream()
                        .flatMap(message ->
                                Stream.concat(message.getFields().stream(), message.getExtensions().stream())));
    }

    /** Returns the extensions of the file and of all that it imports, directly or not. Custom options are among them. */
    static ExtensionRegistry extensionsFor(FileDescriptor file) {
        ExtensionRegistry registry = ExtensionRegistry.newInstance();
        Set<FileDescriptor> seen = new HashSet<>(Set.of(file));
        for (Queue<FileDescriptor> open = new ArrayDeque<>(seen); !open.isEmpty(); ) {
            FileDescriptor next = open.remove();
            next.getDependencies().stream().filter(seen::add).forEach(open::add);
            fields(next).filter(FieldDescriptor::isExtension).forEach(extension -> {
                if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                    registry.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
                } else {
                    registry.add(extension);
                }
            });
        }
        return registry;
    }
}
