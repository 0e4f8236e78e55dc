package io.tidemark.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.format.ReferencedSchema;
import io.tidemark.schemas.format.SchemaException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The files that one schema can import: its references and the built-in ones. Used by one thread. */
final class ProtoImports {
    private final Map<String, FileDescriptor> referenced = new HashMap<>();

    ProtoImports(List<ReferencedSchema> references) {
        for (ReferencedSchema reference : references) {
            // Options extend the library's own descriptor.proto, so no copy may replace it or its neighbours.
            if (!BuiltInImports.isOfLibrary(reference.name())) {
                referenced.put(
                        reference.name(),
                        build(reference.name(), reference.content().descriptor()));
            }
        }
    }

    FileDescriptor build(String name, Bytes descriptor) {
        return build(DescriptorTree.read(descriptor, ExtensionRegistry.getEmptyRegistry()).toBuilder()
                .setName(name)
                .build());
    }

    /** @throws SchemaException if an import is missing, or protobuf-java finds an error */
    FileDescriptor build(FileDescriptorProto file) {
        FileDescriptor[] imports =
                file.getDependencyList().stream().map(this::find).toArray(FileDescriptor[]::new);
        try {
            return FileDescriptor.buildFrom(file, imports);
        } catch (DescriptorValidationException e) {
            throw SchemaException.badSchema("at " + e.getProblemSymbolName() + ": " + e.getDescription());
        } catch (RuntimeException e) {
            // The library trusts that protoc has checked the file, and fails in many ways if it has not.
            throw SchemaException.badSchema(Objects.toString(e.getMessage(), "protobuf-java cannot build it."));
        }
    }

    private FileDescriptor find(String name) {
        return Optional.ofNullable(referenced.get(name))
                .or(() -> BuiltInImports.find(name))
                .orElseThrow(() -> SchemaException.badSchema("it imports " + SchemaException.quoted(name)
                        + ", but has no reference with that name. Register that file, and add a reference to it."));
    }
}
