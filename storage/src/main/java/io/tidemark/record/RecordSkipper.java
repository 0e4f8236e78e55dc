package io.tidemark.record;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.PartialDefaultRecord;
import org.jspecify.annotations.Nullable;

/**
 * Calls Kafka's parser that skips the content of a record. It got one more parameter in {@code kafka-clients} 4.3.2, and
 * a program that embeds Tidemark may bring 4.3.1.
 */
final class RecordSkipper {
    private static final MethodHandle PARSER = findParser();

    private RecordSkipper() {}

    static DefaultRecord skip(
            InputStream record, long baseOffset, long baseTimestampMs, int baseSequence, @Nullable Long appendTimeMs)
            throws IOException {
        try {
            return (PartialDefaultRecord)
                    PARSER.invokeExact(record, baseOffset, baseTimestampMs, baseSequence, appendTimeMs);
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable undeclared) {
            throw new IllegalStateException(undeclared);
        }
    }

    private static MethodHandle findParser() {
        MethodType type = MethodType.methodType(
                PartialDefaultRecord.class, InputStream.class, long.class, long.class, int.class, Long.class);
        // Skipping takes no memory, so Kafka need not limit the size of the record.
        return find(type.appendParameterTypes(int.class))
                .map(parser -> MethodHandles.insertArguments(parser, type.parameterCount(), Integer.MAX_VALUE))
                .or(() -> find(type))
                .orElseThrow(() -> new LinkageError("Tidemark needs kafka-clients 4.3.1 or 4.3.2."));
    }

    private static Optional<MethodHandle> find(MethodType type) {
        try {
            return Optional.of(MethodHandles.lookup().findStatic(DefaultRecord.class, "readPartiallyFrom", type));
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }
}
