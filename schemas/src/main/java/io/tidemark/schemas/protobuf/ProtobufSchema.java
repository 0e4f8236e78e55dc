package io.tidemark.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ExtensionRegistry;
import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.Conflicts;
import io.tidemark.schemas.format.ParsedSchema;
import io.tidemark.schemas.format.ReferencedSchema;
import io.tidemark.schemas.format.SchemaException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** One {@code .proto} file in proto2, proto3 or an edition. */
public final class ProtobufSchema implements ParsedSchema {
    /** The file name in descriptors that clients get. A registered file has no name of its own. */
    private static final String FILE_NAME = "default";

    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]++={0,2}");

    private final Optional<String> givenText;
    private final Bytes descriptor;
    private final FileDescriptor file;

    private ProtobufSchema(Optional<String> givenText, Bytes descriptor, ProtoImports imports) {
        this.givenText = givenText;
        this.descriptor = descriptor;
        this.file = imports.build(FILE_NAME, descriptor);
    }

    /**
     * Parses the text of a file, or its {@code FileDescriptorProto} in base64.
     *
     * @throws SchemaException if the schema is invalid or too large
     */
    public static ProtobufSchema parse(String text, List<ReferencedSchema> references) {
        boolean isDescriptor = BASE64.matcher(text.strip()).matches();
        FileDescriptorProto given = isDescriptor ? decode(text.strip()) : FileParser.parse(text);
        ProtoImports imports = new ProtoImports(references);
        return new ProtobufSchema(
                isDescriptor ? Optional.empty() : Optional.of(text), ProtoNormalForm.of(given, imports), imports);
    }

    /** Returns the schema of a stored {@link #descriptor}. */
    public static ProtobufSchema ofDescriptor(Bytes descriptor, List<ReferencedSchema> references) {
        return new ProtobufSchema(Optional.empty(), descriptor, new ProtoImports(references));
    }

    private static FileDescriptorProto decode(String base64) {
        try {
            return DescriptorTree.read(
                    Bytes.wrap(Base64.getDecoder().decode(base64)), ExtensionRegistry.getEmptyRegistry());
        } catch (IllegalArgumentException _) {
            throw SchemaException.badSchema("it is neither the text of a .proto file nor a descriptor in base64.");
        }
    }

    /** Returns protobuf-java's model. It has no groups. */
    public FileDescriptor file() {
        return file;
    }

    /** Returns the descriptor in base64. */
    public String serialized() {
        return Base64.getEncoder().encodeToString(file.toProto().toByteArray());
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public String text() {
        return givenText.orElseGet(() -> ProtoPrinter.print(withOptions()));
    }

    /** Returns the text that was stored with this descriptor, unless an earlier release has printed it wrongly. */
    public String corrected(String storedText) {
        boolean isWrong =
                hasMapBesideMessage() && storedText.equals(ProtoPrinter.printAsEarlierReleases(withOptions()));
        return isWrong ? ProtoPrinter.print(withOptions()) : storedText;
    }

    /**
     * Returns the descriptor for a client that asks to normalize; empty if it is this one. Confluent's Java client then
     * does not count the types of maps, although its text has them. The other clients send a descriptor, and always do.
     *
     * @param sent what this schema was parsed from
     * @throws SchemaException if it is not clear how the client counts
     */
    public Optional<Bytes> normalized(String sent) {
        Bytes folded = Bytes.wrap(ProtoOrder.withMapsLast(withOptions()).toByteArray());
        // Java gives its descriptors this name. So does any client that has built its types from a registered schema.
        if (givenText.isEmpty()
                && !folded.equals(descriptor)
                && decode(sent.strip()).getName().equals(FILE_NAME)) {
            throw SchemaException.badSchema("this descriptor has a map before a nested message, and with normalize=true"
                    + " clients number such messages differently. Send it as text, without schema.format=serialized,"
                    + " or do not normalize it.");
        }
        return givenText.isPresent() && !folded.equals(descriptor) ? Optional.of(folded) : Optional.empty();
    }

    private FileDescriptorProto withOptions() {
        return DescriptorTree.read(descriptor, Symbols.extensionsFor(file));
    }

    /** Returns whether the numbers of the messages can depend on the spelling of a map. */
    public boolean hasMapBesideMessage() {
        return file.getMessageTypes().stream().anyMatch(ProtobufSchema::hasMapBesideMessage);
    }

    private static boolean hasMapBesideMessage(Descriptor message) {
        List<Descriptor> nested = message.getNestedTypes();
        return nested.stream()
                                .map(type -> type.getOptions().getMapEntry())
                                .distinct()
                                .count()
                        == 2
                || nested.stream().anyMatch(ProtobufSchema::hasMapBesideMessage);
    }

    @Override
    public Bytes lookupForm() {
        return Bytes.wrap(ProtoOrder.sorted(withOptions()).toByteArray());
    }

    @Override
    public Bytes descriptor() {
        return descriptor;
    }

    @Override
    public Bytes normalForm() {
        return descriptor;
    }

    @Override
    public boolean isBuiltIn(String referenceName) {
        return BuiltInImports.has(referenceName);
    }

    @Override
    public Conflicts conflictsReading(ParsedSchema writer, RegistrySettings.Policy policy) {
        return ProtobufCompatibility.conflicts(file, ((ProtobufSchema) writer).file);
    }
}
