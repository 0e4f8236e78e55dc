package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SwapItem;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.ops.migration.release.Answers;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.ReleaseApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.partition.SegmentFinder;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TransactionResult;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoredBatchLocations;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** The data of a {@link ReleasedSample} in any stores, with the checks that it must pass. */
public final class MigratedSample {
    private final ReleasedSample sample;
    private final ObjectStore objects;
    private final ItemStore items;
    private final ManualClock clock;
    private final RuntimeEnvironment environment;
    private final JavaApi api;

    public MigratedSample(ReleasedSample sample, ObjectStore objects, ItemStore items) {
        this.sample = sample;
        this.objects = objects;
        this.items = items;
        this.clock = sample.clock();
        this.environment = new RuntimeEnvironment(clock, new Random(27), _ -> {}, Runnable::run);
        this.api = new JavaApi(new TestProcess(objects, items, environment));
    }

    Migration migration() {
        return new Migration(items, environment);
    }

    /** A later release may know more configs, so it may give more answers. */
    void assertAnswersLikeItsRelease() {
        assertThat(Answers.of(api, clock.millis())).containsAll(sample.answers());
        if (sample.layout() >= 3) {
            Layout3Content.assertIsIn(api.log(), items);
        }
        assertAudited();
    }

    /** Gives the release's segments their batch locations, which must change no answer. */
    void assertSegmentsGetLocations() {
        PartitionId events = JavaApi.value(api.log().topics().describe(new TopicName(SampleWriter.EVENTS)))
                .partition(0);
        assertThat(StoredBatchLocations.segmentsWithoutLocations(items, events)).isNotEmpty();

        api.maintain(List.of("add-places"), List.copyOf(api.topics().keySet()));

        assertThat(StoredBatchLocations.segmentsWithoutLocations(items, events)).isEmpty();
        assertAnswersLikeItsRelease();
    }

    public void assertWorkGoesOn() {
        assertRetriesGetTheirOffsets();
        assertOpenTransactionCommits();
        assertDecidedTransactionsEnd();
        assertAudited();
    }

    private void assertRetriesGetTheirOffsets() {
        ReleaseApi.Batches before = api.fetch(SampleWriter.ORDERS, 0, 0, false);
        // The first batch is of an idle producer. The last five are all that the head remembers of the busy one.
        for (int batch : List.of(0, 12, 13, 14, 15, 16)) {
            assertThat(api.produce(
                            Optional.empty(),
                            SampleWriter.ORDERS,
                            0,
                            withoutOffset(before.batches().get(batch))))
                    .isEqualTo(2L * batch);
        }
        byte[] next = RawBatchBuilder.idempotent(RawBatchBuilder.idAndSequence(70_000, 3, 14), "next", 5)
                .toByteArray();
        assertThat(api.produce(Optional.empty(), SampleWriter.ORDERS, 0, next)).isEqualTo(before.nextOffset());
    }

    private static byte[] withoutOffset(byte[] batch) {
        return StoredBatch.at(0, Bytes.copyOf(batch)).bytesWithOffset().toByteArray();
    }

    private void assertOpenTransactionCommits() {
        ProducerEpoch open = producerOf("open");
        byte[] more = RawBatchBuilder.transactional(
                        RawBatchBuilder.idAndSequence(open.producerId(), open.epoch(), 2), "more", 5)
                .toByteArray();
        api.produce(Optional.of("open"), SampleWriter.PAYMENTS, 0, more);
        api.endTransaction("open", new ReleaseApi.Producer(open.producerId(), open.epoch()), true);
    }

    /** Maintenance finds the two transactions through their entries in its queue. */
    private void assertDecidedTransactionsEnd() {
        clock.advance(Duration.ofMinutes(30));
        api.maintain(List.of("end-transactions"), List.of());
        for (int partition = 0; partition < 2; partition++) {
            ReleaseApi.Batches read = api.fetch(SampleWriter.PAYMENTS, partition, 30, true);
            assertThat(read.nextOffset())
                    .isEqualTo(api.lookUp(SampleWriter.PAYMENTS, partition, -1, false)
                            .get(0));
            assertThat(markers(read, "open")).containsExactly(TransactionResult.COMMIT);
            assertThat(markers(read, "committing")).containsExactly(TransactionResult.COMMIT);
            assertThat(markers(read, "aborting")).containsExactly(TransactionResult.ABORT);
            assertThat(read.aborted())
                    .singleElement()
                    .asString()
                    .startsWith(producerOf("aborting").producerId() + "@");
        }
    }

    private List<TransactionResult> markers(ReleaseApi.Batches read, String transactionalId) {
        Optional<Long> producerId = Optional.of(producerOf(transactionalId).producerId());
        return read.batches().stream()
                .map(bytes -> StoredBatch.at(0, Bytes.wrap(bytes)))
                .filter(batch -> batch.producerId().equals(producerId))
                .flatMap(batch -> batch.transactionResult().stream())
                .toList();
    }

    private ProducerEpoch producerOf(String transactionalId) {
        return JavaApi.value(api.log().describeTransaction(transactionalId)).producer();
    }

    /** Completes the compaction, and merges old and new batches into segments. */
    void assertMaintenanceGoesOn() {
        PartitionId prices = firstPartition(SampleWriter.PRICES);
        assertThat(SwapItem.read(items, prices).passes().unfinished()).isPresent();
        List<StoredRecord> events = events();

        for (int day = 0; day < 2; day++) {
            clock.advance(Duration.ofHours(25));
            api.maintain(List.of(), List.of());
        }

        assertThat(SwapItem.read(items, prices).passes().unfinished()).isEmpty();
        assertThat(api.fetch(SampleWriter.PRICES, 0, 0, false).batches().stream()
                        .flatMap(bytes -> StoredBatch.at(0, Bytes.wrap(bytes)).records().stream())
                        .map(record -> record.key().orElseThrow()))
                .doesNotHaveDuplicates()
                .hasSize(5 + 12);
        assertThat(events()).isEqualTo(events);
        assertAudited();
    }

    /** Adds segments until those of the release are joined. Call it after {@link #assertMaintenanceGoesOn}. */
    void assertJoinsChangeNoAnswer() {
        migration().run(Migration.Mode.UNPACED, _ -> {});
        List<String> topics =
                List.of(SampleWriter.EVENTS, SampleWriter.PRICES, SampleWriter.ORDERS, SampleWriter.PAYMENTS);
        api.maintain(List.of("join"), topics);
        for (int day = 0; day < 4; day++) {
            NewRecord record = new NewRecord(
                    5, Optional.of(Bytes.utf8("day " + day)), Optional.of(Bytes.wrap(new byte[3_000])), List.of());
            topics.forEach(topic -> api.produce(
                    Optional.empty(),
                    topic,
                    0,
                    BatchWriter.plain(List.of(record), Optional.empty()).toByteArray()));
            clock.advance(Duration.ofHours(25));
            api.maintain(List.of("seal", "merge", "compact"), topics);
        }
        List<String> before = Answers.of(api, 0);
        List<LogSegment> unjoined = topics.stream().map(this::firstSegment).toList();

        for (int run = 0; run < 2; run++) {
            clock.advance(SwapItem.Settling.TIME);
            api.maintain(List.of("join"), topics);
        }

        assertThat(topics)
                .zipSatisfy(
                        unjoined,
                        (topic, old) ->
                                assertThat(firstSegment(topic).lastOffset()).isGreaterThan(old.lastOffset()));
        assertThat(Answers.of(api, 0)).isEqualTo(before);
        api.maintain(List.of("sweep"), List.of());
        assertAudited();
    }

    private LogSegment firstSegment(String topic) {
        return SegmentFinder.containing(items, firstPartition(topic), 3).orElseThrow();
    }

    private PartitionId firstPartition(String topic) {
        return JavaApi.value(api.log().topics().describe(new TopicName(topic))).partition(0);
    }

    /** Leaves out the deleted record in the first batch, which a trim erases. */
    private List<StoredRecord> events() {
        return api.fetch(SampleWriter.EVENTS, 0, 3, false).batches().stream()
                .flatMap(
                        bytes -> StoredBatch.at(ByteBuffer.wrap(bytes).getLong(), Bytes.wrap(bytes)).records().stream())
                .filter(record -> record.offset() >= 3)
                .toList();
    }

    private void assertAudited() {
        assertThat(new DataIntegrityAudit(objects, items, clock, Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .isEmpty();
    }
}
