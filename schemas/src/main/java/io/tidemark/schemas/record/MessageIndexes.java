package io.tidemark.schemas.record;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.List;
import java.util.Optional;

/** Reads the list of numbers by which a record says which message of a Protobuf schema it is. */
final class MessageIndexes {
    /** The short form of the list that names the first message. */
    static final int FIRST_MESSAGE = 0;

    private MessageIndexes() {}

    /** Returns empty if the bytes are not the indexes of a message. */
    static Optional<Descriptor> read(FileDescriptor file, ByteInput in) {
        try {
            long count = in.readZigZag();
            if (count == FIRST_MESSAGE) {
                return pick(file.getMessageTypes(), 0);
            }
            Optional<Descriptor> type = count < 0 ? Optional.empty() : pick(file.getMessageTypes(), in.readZigZag());
            for (long i = 1; i < count && type.isPresent(); i++) {
                type = pick(type.get().getNestedTypes(), in.readZigZag());
            }
            return type;
        } catch (MisfitException _) {
            return Optional.empty();
        }
    }

    /** A client that counts the messages in the text of the schema does not see the types for the entries of maps. */
    private static Optional<Descriptor> pick(List<Descriptor> types, long index) {
        if (index < 0 || index >= types.size()) {
            return Optional.empty();
        }
        return Optional.of(types.get((int) index))
                .filter(MessageIndexes::isDeclared)
                .or(() -> types.stream()
                        .filter(MessageIndexes::isDeclared)
                        .skip(index)
                        .findFirst());
    }

    private static boolean isDeclared(Descriptor type) {
        return !type.getOptions().getMapEntry();
    }
}
