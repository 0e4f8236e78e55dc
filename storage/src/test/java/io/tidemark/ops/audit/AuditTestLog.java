package io.tidemark.ops.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Creates a valid log with a segment, a page and a tail. Each audit test damages this log, and checks that the audit
 * finds the damage.
 */
abstract class AuditTestLog {
    static final AuditScope QUICK = AuditScope.quick();
    static final AuditScope DEEP = TestAudits.EVERYTHING;
    static final int MERGED = 40;
    static final int SEALED = 56;
    static final int HIGH = 60;

    final SweepEnvironment env = new SweepEnvironment(81);
    final ItemStore items = env.items();
    final Topic topic = filled();
    final PartitionId partition = topic.partition(0);

    /**
     * Creates a topic, and fills its partition 0: 40 batches are in a segment, 16 in a page and 4 in the tail. Each
     * batch has one record, and the timestamps rise.
     */
    Topic filled() {
        Topic created = env.create("orders", 2);
        for (int i = 0; i < MERGED; i++) {
            env.append(created, 0, 1_000 + i);
        }
        env.mergeAll();
        for (int i = MERGED; i < HIGH; i++) {
            env.append(created, 0, 1_000 + i);
        }
        env.passes(Duration.ofHours(2));
        env.swept();
        return created;
    }

    /**
     * Runs an audit, and asserts that it finds at least one problem. Each problem must have the given {@code rule} and
     * location ({@code where}). Ignores problems about unused objects, because most kinds of damage also leave such
     * objects.
     */
    void assertFound(AuditScope scope, AuditRule rule, String where) {
        assertThat(env.audit(scope).findings())
                .filteredOn(finding -> finding.rule() != AuditRule.ORPHANS_ARE_DELETED)
                .filteredOn(finding -> !finding.where().equals("orphan objects"))
                .isNotEmpty()
                .allMatch(finding -> finding.rule() == rule)
                .allMatch(finding -> finding.where().equals(where));
    }

    void set(AttributePath path, long value) {
        Map<String, ItemValue> head = new HashMap<>(
                items.get(PartitionHead.key(partition)).orElseThrow().attributes());
        head.put(path.attribute(), ItemValue.of(value));
        items.put(PartitionHead.key(partition), new Item(head), List.of());
    }

    LogSegment segment() {
        ItemKey key = LogSegment.key(partition, 0);
        return LogSegment.decode(key, items.get(key).orElseThrow());
    }

    void putSegment(LogSegment segment) {
        items.put(LogSegment.key(partition, segment.beginOffset()), segment.encode(), List.of());
    }

    BatchReferencePage page() {
        ItemKey key = BatchReferencePage.key(partition, MERGED);
        return BatchReferencePage.decode(key, items.get(key).orElseThrow());
    }

    void putEntry(TimeIndexEntry entry) {
        items.put(TimeIndexEntry.key(partition, 1, entry.timestampMs()), entry.encode(), List.of());
    }

    /**
     * Removes the batch locations of all index entries. Otherwise they would also contradict a changed page or segment.
     */
    void dropLocations() {
        items.query(TimeIndexEntry.all(partition, 1, ItemStore.MAX_KEYS))
                .entries()
                .forEach(found -> putEntry(
                        TimeIndexEntry.decode(found.key(), found.item()).withoutLocations()));
    }

    void change(String key, UnaryOperator<byte[]> change) {
        Bytes content = content(key);
        env.objects().delete(List.of(key));
        env.objects().putIfAbsent(key, Bytes.wrap(change.apply(content.toByteArray())));
    }

    void copy(String from, String to) {
        env.objects().putIfAbsent(to, content(from));
    }

    Bytes content(String key) {
        return env.objects().get(key, 0, Integer.MAX_VALUE).orElseThrow();
    }

    static byte[] flipLastBit(byte[] content) {
        content[content.length - 1] ^= 1;
        return content;
    }
}
