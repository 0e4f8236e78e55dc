package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredBatch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds out whether a file that ends inside a part has the records of that part. No checkpoint has a hash for this
 * position, so it compares the file with the stored records.
 */
final class OlderCopy {
    enum Verdict {
        STORED,
        DIFFERENT,

        /** The topic does not have enough records of the part to tell. */
        UNKNOWN
    }

    private final CheckedFile file;
    private final Part part;
    private final Map<Integer, RecordHashes> expected = new TreeMap<>();
    private int partitionOfLast;

    OlderCopy(CheckedFile file, Part part) {
        this.file = file;
        this.part = part;
        file.read((number, record) -> part.from()
                .map(from -> from.after(number, record))
                .orElse(Optional.of(record))
                .ifPresent(share -> expect(number, share)));
    }

    private void expect(long number, InputRecord record) {
        partitionOfLast = part.producer().partitionOf(number, record);
        for (InputRecord stored : part.producer().stored(record)) {
            NewRecord content = stored.record();
            expected.computeIfAbsent(partitionOfLast, _ -> new RecordHashes())
                    .add(withoutTime(content.key(), content.value(), content.headers()));
        }
    }

    /**
     * The hashes of the checkpoints cover the times. Here they are left out, because a time can be that of the load.
     */
    private static InputRecord withoutTime(Optional<Bytes> key, Optional<Bytes> value, List<RecordHeader> headers) {
        return new InputRecord(0, new NewRecord(0, key, value, headers), false);
    }

    Verdict compare(ApiClient api, TargetTopic topic, boolean isPartFinished) {
        Verdict verdict = Verdict.STORED;
        for (Map.Entry<Integer, RecordHashes> wanted : expected.entrySet()) {
            int partition = wanted.getKey();
            StoredPart batches = new StoredPart(
                    api,
                    topic.partitionPath(partition),
                    part.producer(),
                    part.producer().startOffsets().get(partition));
            RecordHashes stored = new RecordHashes();
            boolean isThinned = addFirst(wanted.getValue().count(), batches, stored);
            if (stored.count() < wanted.getValue().count() && (batches.hasGap() || !isPartFinished)) {
                verdict = Verdict.UNKNOWN;
            } else if (!Prefix.of(wanted.getValue(), growthIn(partition)).matches(stored)) {
                if (!isThinned) {
                    return Verdict.DIFFERENT;
                }
                verdict = Verdict.UNKNOWN;
            }
        }
        return verdict;
    }

    private LastValue.Growth growthIn(int partition) {
        return partition == partitionOfLast ? file.growth() : LastValue.Growth.NONE;
    }

    /** Returns whether one of the batches has lost a record. The file then differs from them, also if it is a copy. */
    private static boolean addFirst(long count, StoredPart batches, RecordHashes stored) {
        boolean isThinned = false;
        while (stored.count() < count) {
            Optional<StoredBatch> batch = batches.next();
            if (batch.isEmpty()) {
                break;
            }
            isThinned |= batch.get().recordCount() < batch.get().offsetCount();
            batch.get().records().stream()
                    .limit(count - stored.count())
                    .forEach(record -> stored.add(withoutTime(record.key(), record.value(), record.headers())));
        }
        return isThinned;
    }
}
