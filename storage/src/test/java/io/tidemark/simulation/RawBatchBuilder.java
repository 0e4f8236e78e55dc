package io.tidemark.simulation;

import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds record batches as clients send them. Each batch has one record for each timestamp. The values of the records
 * are {@code name.0}, {@code name.1} and so on.
 */
public final class RawBatchBuilder {
    private RawBatchBuilder() {}

    public static Bytes plain(String name, long... timestampsMs) {
        return BatchWriter.write(records(name, timestampsMs), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
    }

    public static Bytes idempotent(ProducerIdAndSequence idAndSequence, String name, long... timestampsMs) {
        return BatchWriter.write(
                records(name, timestampsMs), CompressionCodec.UNCOMPRESSED, Optional.of(idAndSequence), false);
    }

    public static Bytes transactional(ProducerIdAndSequence idAndSequence, String name, long... timestampsMs) {
        return BatchWriter.write(
                records(name, timestampsMs), CompressionCodec.UNCOMPRESSED, Optional.of(idAndSequence), true);
    }

    public static ProducerIdAndSequence idAndSequence(long producerId, int epoch, int baseSequence) {
        return new ProducerIdAndSequence(producerId, (short) epoch, baseSequence);
    }

    private static List<NewRecord> records(String name, long... timestampsMs) {
        List<NewRecord> records = new ArrayList<>();
        for (int i = 0; i < timestampsMs.length; i++) {
            Bytes value = Bytes.utf8(name + "." + i);
            records.add(new NewRecord(timestampsMs[i], Optional.empty(), Optional.of(value), List.of()));
        }
        return records;
    }
}
