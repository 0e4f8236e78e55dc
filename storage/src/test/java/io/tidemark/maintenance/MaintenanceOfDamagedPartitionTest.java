package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs maintenance while one partition has damaged data. Maintenance must still handle the other partitions, and must
 * not delete any data because of the damage.
 */
@Isolated("captures the log")
final class MaintenanceOfDamagedPartitionTest {
    private static final int SEGMENT_END = ConcurrentChangeEnvironment.PAGE;
    private static final int BYTE_OF_THE_RECORDS = 65;

    /** How the stored data of one partition is damaged before maintenance runs. */
    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    enum PartitionDamage {
        NEWER_HEAD(env -> newer(env, PartitionHead.key(env.contested))),
        NEWER_PAGE(env -> newer(env, BatchReferencePage.key(env.contested, SEGMENT_END))),
        NEWER_SEGMENT(env -> newer(env, LogSegment.key(env.contested, 0))),
        MISSING_OBJECT(env -> objects(env).delete(List.of(referencedObjects(env).get(3)))),
        DAMAGED_OBJECT(env -> {
            String key = referencedObjects(env).get(3);
            byte[] content =
                    objects(env).get(key, 0, Integer.MAX_VALUE).orElseThrow().toByteArray();
            content[BYTE_OF_THE_RECORDS] ^= 1;
            objects(env).delete(List.of(key));
            objects(env).putIfAbsent(key, Bytes.wrap(content));
        });

        private final Consumer<ConcurrentChangeEnvironment> action;

        PartitionDamage(Consumer<ConcurrentChangeEnvironment> action) {
            this.action = action;
        }

        private static void newer(ConcurrentChangeEnvironment env, ItemKey key) {
            assertThat(env.items().get(key)).isPresent();
            env.items().put(key, new Item(Map.of("v", ItemValue.of(9))), List.of());
        }
    }

    @ParameterizedTest
    @EnumSource(PartitionDamage.class)
    void damagedPartitionDoesNotStopMaintenanceOfOtherPartitions(PartitionDamage damage) {
        ConcurrentChangeEnvironment env = new ConcurrentChangeEnvironment();
        for (int partition = 0; partition < ConcurrentChangeEnvironment.PARTITIONS; partition++) {
            env.append(partition, ConcurrentChangeEnvironment.PAGE, 1);
        }
        env.mergeAll();
        for (int partition = 0; partition < ConcurrentChangeEnvironment.PARTITIONS; partition++) {
            env.append(partition, ConcurrentChangeEnvironment.PAGE, 1);
        }
        List<String> needed = referencedObjects(env);
        damage.action.accept(env);
        // A damaged segment does not stop the merge of the page, which frees its objects.
        needed = needed.stream()
                .filter(env::exists)
                .filter(key -> damage != PartitionDamage.NEWER_SEGMENT || key.startsWith(LogSegment.KEY_PREFIX))
                .toList();
        env.passes(Duration.ofHours(25));

        for (int run = 0; run < 2; run++) {
            MaintenanceReport report;
            try (CapturedLogMessages log = new CapturedLogMessages()) {
                report = env.runDue(StoreInterceptor.NONE);
                assertThat(log.lines(Level.SEVERE)).isNotEmpty();
            }
            assertThat(report.failed())
                    .isNotEmpty()
                    .allMatch(failed -> failed.partition() == ConcurrentChangeEnvironment.CONTESTED
                            || failed.step()
                                    .filter(MaintenanceStepName.SWEEP::equals)
                                    .isPresent());
            assertThat(report.failed()).anyMatch(failed -> failed.topic().equals("orders"));
            assertThat(report.skipped()).isEmpty();
            for (int partition : new int[] {0, 2}) {
                assertThat(env.head(partition).offsets().merged()).isEqualTo(2L * ConcurrentChangeEnvironment.PAGE);
            }
            assertThat(needed).isNotEmpty().allMatch(env::exists);
            env.passes(Duration.ofDays(2));
        }
    }

    private static ObjectStore objects(ConcurrentChangeEnvironment env) {
        return env.objects();
    }

    /** Returns the keys of all objects that contain batches of the damaged partition. */
    private static List<String> referencedObjects(ConcurrentChangeEnvironment env) {
        ItemKey page = BatchReferencePage.key(env.contested, SEGMENT_END);
        List<String> batches =
                BatchReferencePage.decode(page, env.items().get(page).orElseThrow()).references().stream()
                        .map(BatchReference.InObject.class::cast)
                        .map(BatchReference.InObject::object)
                        .map(object -> object.objectKey())
                        .toList();
        ItemKey segment = LogSegment.key(env.contested, 0);
        String merged = LogSegment.decode(segment, env.items().get(segment).orElseThrow())
                .objectKey(env.contested);
        return Stream.concat(batches.stream(), Stream.of(merged)).toList();
    }
}
