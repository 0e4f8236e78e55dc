package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.sweep.OrphanObjectSweep;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.protocol.Errors;

/**
 * Tidemark log that runs random maintenance between requests, to test that maintenance changes no response.
 *
 * <p>A merge does change the ListOffsets responses for Kafka's tiered storage (timestamps -4 to -6, KIP-405). Tidemark
 * reports merged records as "tiered", and all others as "local". For these requests, this class checks that the local
 * records begin where the tiered records end. It then hides the change from the test: it answers as if nothing was
 * merged.
 */
final class LogWithRandomMaintenance implements ComparedLog {
    /** The maintenance steps to choose from at random. The sweep runs separately. */
    private static final List<MaintenanceStepName> STEPS = List.of(
            MaintenanceStepName.SEAL,
            MaintenanceStepName.RETENTION,
            MaintenanceStepName.REBUILD_INDEX,
            MaintenanceStepName.REMOVE,
            MaintenanceStepName.MERGE);

    private final ComparedLog log;
    private final MaintenanceRunner maintenance;
    private final MaintenanceRunner sweeping;
    private final RandomGenerator random;
    private final Consumer<TopicName> chooseSegmentForm;
    private int merges;
    private long objectsSwept;

    /**
     * Creates a Tidemark log on these stores. Maintenance gets clocks that show a future time, so that new data looks
     * old enough to be merged or swept.
     */
    static LogWithRandomMaintenance over(TestStores stores, ManualClock clock, long seed) {
        MaintenanceRunner late = maintenance(stores, Clock.offset(clock, Duration.ofDays(2)), seed);
        MaintenanceRunner sweeping = maintenance(stores, Clock.offset(clock, OrphanObjectSweep.MIN_GRACE), seed + 1);
        SegmentForms forms = new SegmentForms(seed);
        TestProcess admin = stores.tidemark(clock, seed + 2);
        return new LogWithRandomMaintenance(
                stores.twoTidemarks(clock, seed),
                late,
                sweeping,
                new Random(seed),
                topic -> forms.chooseNext(admin, topic));
    }

    private static MaintenanceRunner maintenance(TestStores stores, Clock clock, long seed) {
        return new MaintenanceRunner(
                stores.objects(),
                stores.items(),
                new RuntimeEnvironment(clock, new Random(seed), _ -> {}, Runnable::run),
                MaintenanceSettings.USUAL);
    }

    private LogWithRandomMaintenance(
            ComparedLog log,
            MaintenanceRunner maintenance,
            MaintenanceRunner sweeping,
            RandomGenerator random,
            Consumer<TopicName> chooseSegmentForm) {
        this.chooseSegmentForm = chooseSegmentForm;
        this.log = log;
        this.maintenance = maintenance;
        this.sweeping = sweeping;
        this.random = random;
    }

    int merges() {
        return merges;
    }

    long objectsSwept() {
        return objectsSwept;
    }

    @Override
    public Errors createTopic(String topic, int partitions, Map<String, String> configs) {
        return log.createTopic(topic, partitions, configs);
    }

    @Override
    public SortedMap<Integer, ProduceOutcome> produce(String topic, SortedMap<Integer, Bytes> batches) {
        maintain(topic);
        return log.produce(topic, batches);
    }

    @Override
    public List<ListOffsetsOutcome> listOffsets(String topic, int partitions, long timestamp) {
        if (timestamp > -4 || timestamp < -6) {
            maintain(topic);
            return log.listOffsets(topic, partitions, timestamp);
        }
        List<ListOffsetsOutcome> earliest = log.listOffsets(topic, partitions, -2);
        List<ListOffsetsOutcome> local = log.listOffsets(topic, partitions, -4);
        List<ListOffsetsOutcome> tiered = log.listOffsets(topic, partitions, -5);
        assertThat(log.listOffsets(topic, partitions, -6)).isEqualTo(local);
        for (int i = 0; i < partitions; i++) {
            long behindTier = tiered.get(i).offset() + 1;
            assertThat(local.get(i).offset()).isEqualTo(Math.max(earliest.get(i).offset(), behindTier));
        }
        return timestamp == -5
                ? tiered.stream().map(_ -> ListOffsetsOutcome.NO_MATCH).toList()
                : earliest;
    }

    @Override
    public FetchOutcome fetch(String topic, int partition, long offset, int maxSizeBytes) {
        maintain(topic);
        return log.fetch(topic, partition, offset, maxSizeBytes);
    }

    @Override
    public DeleteRecordsOutcome deleteRecords(String topic, int partition, long offset) {
        maintain(topic);
        return log.deleteRecords(topic, partition, offset);
    }

    private void maintain(String topic) {
        if (random.nextInt(6) > 0) {
            return;
        }
        if (random.nextInt(4) == 0) {
            sweep();
            return;
        }
        chooseSegmentForm.accept(new TopicName(topic));
        Set<MaintenanceStepName> steps = EnumSet.copyOf(STEPS);
        if (random.nextBoolean()) {
            steps.retainAll(Set.of(STEPS.get(random.nextInt(STEPS.size()))));
        }
        MaintenanceReport report = maintenance.run(new MaintenanceRequest(Duration.ofMinutes(1), steps, Set.of()));
        assertThat(report.failed()).isEmpty();
        assertThat(report.skipped()).isEmpty();
        merges += report.done().getOrDefault(MaintenanceStepName.MERGE, 0);
    }

    private void sweep() {
        MaintenanceReport report = sweeping.run(
                new MaintenanceRequest(Duration.ofMinutes(1), Set.of(MaintenanceStepName.SWEEP), Set.of()));
        assertThat(report.failed()).isEmpty();
        objectsSwept += report.swept().orElseThrow().objectsDeleted();
    }
}
