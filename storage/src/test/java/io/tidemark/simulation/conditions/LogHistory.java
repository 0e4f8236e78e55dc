package io.tidemark.simulation.conditions;

import io.tidemark.log.FetchedBatches;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.TransactionResult;
import io.tidemark.simulation.TopicEnvironment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Each record that the partition has ever had. It copies them when they arrive, so retention and compaction hide none. It
 * learns the fate of a transaction from its marker, and not from the items that the check reads.
 */
final class LogHistory {
    private final TopicEnvironment env;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<Long, List<Entry>> openByProducer = new HashMap<>();
    private final Set<Entry> uncommitted = new HashSet<>();
    private long end;

    record Entry(long offset, String key, String value) {}

    LogHistory(TopicEnvironment env) {
        this.env = env;
    }

    /** Call this after each store call. */
    void observe() {
        while (end < env.head(0).offsets().high()) {
            FetchedBatches fetched = env.fetch(TopicEnvironment.partition(0), end, 1 << 20);
            fetched.batches().forEach(this::add);
            end = fetched.nextOffset();
        }
    }

    private void add(StoredBatch batch) {
        if (batch.isControl()) {
            List<Entry> ended = open(batch);
            if (batch.transactionResult().orElseThrow() == TransactionResult.COMMIT) {
                ended.forEach(uncommitted::remove);
            }
            ended.clear();
            return;
        }
        List<Entry> added = batch.records().stream()
                .map(record -> new Entry(
                        record.offset(),
                        record.key().orElseThrow().utf8(),
                        record.value().orElseThrow().utf8().strip()))
                .toList();
        entries.addAll(added);
        if (batch.isTransactional()) {
            open(batch).addAll(added);
            uncommitted.addAll(added);
        }
    }

    private List<Entry> open(StoredBatch batch) {
        return openByProducer.computeIfAbsent(batch.producerId().orElseThrow(), _ -> new ArrayList<>());
    }

    long end() {
        return end;
    }

    /** Returns the records that are neither aborted nor in an open transaction. */
    List<Entry> committed() {
        return entries.stream().filter(entry -> !uncommitted.contains(entry)).toList();
    }
}
