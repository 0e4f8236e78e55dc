package io.tidemark.cli.input;

import io.tidemark.record.Bytes;
import io.tidemark.record.NewRecord;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a file contains.
 *
 * @param notes how the file was read, such as its time field, the zone, and the lines that were skipped
 * @param bytes the size of all keys, values and headers
 * @param largestRecordLine the line of the record with the most bytes
 * @param largestRecordBytes the size of its key, value and headers
 * @param fingerprint a hash of all records. It is the same for two files, or options, that give the same records.
 */
public record InputSummary(
        InputFormat format,
        List<String> notes,
        long records,
        long minTimestampMs,
        long maxTimestampMs,
        long bytes,
        long largestRecordLine,
        long largestRecordBytes,
        String fingerprint) {
    public InputSummary {
        notes = List.copyOf(notes);
    }

    /** Adds up the records of one pass. */
    static final class Builder implements Consumer<InputRecord> {
        private final LongSummaryStatistics timestamps = new LongSummaryStatistics();
        private final MessageDigest hash;
        private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);
        private long bytes;
        private long largestLine;
        private long largestBytes;

        Builder() {
            try {
                hash = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java has SHA-256", e);
            }
        }

        @Override
        public void accept(InputRecord input) {
            NewRecord record = input.record();
            timestamps.accept(record.timestampMs());
            bytes += record.payloadBytes();
            if (record.payloadBytes() > largestBytes) {
                largestBytes = record.payloadBytes();
                largestLine = input.line();
            }
            add(record.timestampMs());
            add(record.key());
            add(record.value());
            add(record.headers().size());
            record.headers().forEach(header -> {
                add(Optional.of(Bytes.utf8(header.name())));
                add(header.value());
            });
        }

        private void add(Optional<Bytes> data) {
            add(data.map(Bytes::size).orElse(-1));
            data.ifPresent(content -> hash.update(content.asByteBuffer()));
        }

        private void add(long value) {
            hash.update(number.putLong(0, value).array());
        }

        InputSummary build(InputFormat format, List<String> notes) {
            return new InputSummary(
                    format,
                    notes,
                    timestamps.getCount(),
                    timestamps.getMin(),
                    timestamps.getMax(),
                    bytes,
                    largestLine,
                    largestBytes,
                    HexFormat.of().formatHex(hash.digest()));
        }
    }
}
