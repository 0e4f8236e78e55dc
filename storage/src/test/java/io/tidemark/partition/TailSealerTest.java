package io.tidemark.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.IndexEntryRecorder;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoredPartition;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class TailSealerTest {
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final IndexEntryRecorder items = new IndexEntryRecorder(store.items());
    private final TopicEnvironment env = new TopicEnvironment(items, store.objects(), 1, new Random(3), Runnable::run);
    private final PartitionId partition = env.topic().partition(0);
    private final TailSealer seal = new TailSealer(new PartitionHeadStore(items), Runnable::run);

    @Test
    void sealMovesTailIntoPageAndAddsTimeIndexEntry() {
        append(100, 300);
        append(200);
        PartitionHead before = env.head(0);

        ConditionalWriteResult<PartitionHead> outcome = seal.seal(partition, before);

        PartitionHead after = env.head(0);
        assertThat(outcome).isEqualTo(new ConditionalWriteResult.Applied<>(after));
        assertThat(after.offsets()).isEqualTo(new PartitionHead.Offsets(0, 3, 3, 0, 0, 0, DroppedOffsets.NONE));
        assertThat(after.tail()).isEmpty();
        assertThat(after.timeIndex()).isEqualTo(new PartitionHead.TimeIndexState(300, 1, 0));
        assertThat(page(0)).isEqualTo(new BatchReferencePage(0, before.tail()));
        assertThat(log().entries())
                .map(TimeIndexEntry::withoutLocations)
                .containsExactly(new TimeIndexEntry(300, 0, -1, 0));
    }

    @Test
    void timeIndexEntryPointsToFirstBatchThatRaisesMaxTimestamp() {
        append(500);
        seal.seal(partition, env.head(0));
        append(500);
        append(400, 400);
        append(700);
        append(900);
        seal.seal(partition, env.head(0));

        assertThat(log().entries())
                .map(TimeIndexEntry::withoutLocations)
                .containsExactly(new TimeIndexEntry(500, 0, -1, 0), new TimeIndexEntry(900, 4, 500, 0));
    }

    @Test
    void pageWithoutNewMaximumTimestampGetsNoTimeIndexEntry() {
        append(500);
        seal.seal(partition, env.head(0));
        append(500);
        seal.seal(partition, env.head(0));

        assertThat(log().entries()).hasSize(1);
        assertThat(env.head(0).timeIndex().maxTimestampMs()).isEqualTo(500);
    }

    @Test
    void pageWithoutTimestampsGetsNoTimeIndexEntry() {
        append(-1);
        seal.seal(partition, env.head(0));

        assertThat(log().entries()).isEmpty();
        assertThat(env.head(0).timeIndex().maxTimestampMs()).isEqualTo(-1);
    }

    @Test
    void batchAppendedDuringSealStaysInTail() {
        append(100);
        PartitionHead seen = env.head(0);
        append(200);

        assertThat(seal.seal(partition, seen)).isInstanceOf(ConditionalWriteResult.Applied.class);
        assertThat(env.head(0).offsets().sealed()).isEqualTo(1);
        assertThat(env.head(0).tail()).hasSize(1);
        assertConsistent();
    }

    @Test
    void sealWithStalePartitionHeadIsRejected() {
        append(100);
        PartitionHead seen = env.head(0);
        seal.seal(partition, seen);
        PartitionHead after = env.head(0);

        assertThat(seal.seal(partition, seen))
                .isEqualTo(new ConditionalWriteResult.ConditionFailed<>(Optional.of(after)));
        assertThat(env.head(0)).isEqualTo(after);
    }

    @Test
    void sealOfEmptyTailFails() {
        assertThatThrownBy(() -> seal.seal(partition, env.head(0))).isInstanceOf(IllegalArgumentException.class);
        assertThat(env.head(0).offsets().sealed()).isZero();
    }

    @Test
    void sealReusesPageOfACrashedSealEvenIfItCoversOnlyPartOfTheTail() {
        append(300);
        PartitionHead shorter = env.head(0);
        append(100);
        append(500);
        crashBeforeCommit(shorter);

        seal.seal(partition, env.head(0));

        assertThat(page(0).references()).hasSize(1);
        assertThat(env.head(0).offsets().sealed()).isEqualTo(1);
        assertThat(env.head(0).tail()).hasSize(2);
        assertThat(env.head(0).timeIndex().maxTimestampMs()).isEqualTo(300);
        assertThat(log().entries()).map(TimeIndexEntry::withoutLocations).contains(new TimeIndexEntry(300, 0, -1, 0));
        assertConsistent();
    }

    @Test
    void sealAddsTimeIndexEntryIfACrashLeftOnlyThePage() {
        append(300);
        PartitionHead shorter = env.head(0);
        append(500);
        items.put(BatchReferencePage.key(partition, 0), new BatchReferencePage(0, shorter.tail()).encode(), List.of());

        seal.seal(partition, env.head(0));

        assertThat(log().entries()).map(TimeIndexEntry::withoutLocations).contains(new TimeIndexEntry(300, 0, -1, 0));
        assertThat(env.head(0).timeIndex().maxTimestampMs()).isEqualTo(300);
        assertConsistent();
    }

    @Test
    void sealReusesPageOfACrashedSealEvenIfThePageHasNewerBatches() {
        append(300);
        PartitionHead shorter = env.head(0);
        append(100);
        append(500);
        crashBeforeCommit(env.head(0));

        seal.seal(partition, shorter);

        assertThat(env.head(0).offsets().sealed()).isEqualTo(3);
        assertThat(env.head(0).tail()).isEmpty();
        assertThat(env.head(0).timeIndex().maxTimestampMs()).isEqualTo(500);
        assertConsistent();
    }

    @Test
    void sealingCanBeRetriedAfterCrashAtAnyStoreCall() {
        long timeMs = 0;
        for (Loss loss : List.of(Loss.NO_EFFECT, Loss.LOST_REPLY, Loss.LATE)) {
            for (int call = 1; call <= 3; call++) {
                timeMs += 1_000;
                append(timeMs, timeMs + 50);
                append(timeMs + 10);
                FaultInjector faults = new FaultInjector().lose(call, loss);
                TailSealer dying =
                        new TailSealer(new PartitionHeadStore(new InterceptedItemStore(items, faults)), Runnable::run);
                PartitionHead seen = env.head(0);
                assertThatThrownBy(() -> dying.seal(partition, seen)).isInstanceOf(StoreUnavailableException.class);
                append(timeMs + 20);
                assertConsistent();

                if (!env.head(0).tail().isEmpty()) {
                    seal.seal(partition, env.head(0));
                }
                faults.applyLateCalls();

                assertThat(env.head(0).tail()).as("%s at call %d", loss, call).hasSizeLessThan(2);
                assertConsistent();
            }
        }
    }

    @Test
    void sealIsRejectedIfDeleteRecordsHasDeletedTheWholeLog() {
        append(900);
        seal.seal(partition, env.head(0));
        append(500);
        PartitionHead seen = env.head(0);
        deleteTo(2);

        assertThat(seal.seal(partition, seen)).isInstanceOf(ConditionalWriteResult.ConditionFailed.class);
        assertThat(env.head(0).timeIndex()).isEqualTo(new PartitionHead.TimeIndexState(-1, 1, 2));

        append(400);
        seal.seal(partition, env.head(0));
        assertThat(log().entries()).map(TimeIndexEntry::withoutLocations).contains(new TimeIndexEntry(500, 1, -1, 2));
        assertConsistent();
    }

    @Test
    void timeIndexIsCorrectIfRecordsAreDeletedBetweenACrashedSealAndItsRetry() {
        append(900);
        seal.seal(partition, env.head(0));
        append(500);
        append(950);
        crashBeforeCommit(env.head(0));
        deleteTo(2);
        append(600);

        seal.seal(partition, env.head(0));

        assertThat(env.head(0).offsets().sealed()).isEqualTo(3);
        assertThat(env.head(0).timeIndex()).isEqualTo(new PartitionHead.TimeIndexState(950, 1, 2));
        assertConsistent();
    }

    @Test
    void deletingOnlyPartOfAPageDoesNotResetTheMaxTimestampInTheHead() {
        append(900);
        append(500);
        PartitionHead seen = env.head(0);
        seal.seal(partition, seen);
        deleteTo(1);

        assertThat(env.head(0).timeIndex()).isEqualTo(new PartitionHead.TimeIndexState(900, 1, 0));
        assertConsistent();
    }

    private void append(long... timestampsMs) {
        TopicEnvironment.value(TopicEnvironment.produce(env.process(), 0, RawBatchBuilder.plain("r", timestampsMs)));
    }

    /** Simulates a crash during sealing: writes the page and its time index entry, but does not update the head. */
    private void crashBeforeCommit(PartitionHead seen) {
        FaultInjector faults = new FaultInjector().lose(call -> call.isHeadUpdate(), 1, Loss.NO_EFFECT);
        assertThatThrownBy(() -> new TailSealer(
                                new PartitionHeadStore(new InterceptedItemStore(items, faults)), Runnable::run)
                        .seal(partition, seen))
                .isInstanceOf(StoreUnavailableException.class);
    }

    private void deleteTo(long offset) {
        TopicEnvironment.value(env.process()
                .deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC,
                        List.of(new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(offset)))))
                .get(0));
    }

    private BatchReferencePage page(long baseOffset) {
        return BatchReferencePage.decode(
                BatchReferencePage.key(partition, baseOffset),
                items.get(BatchReferencePage.key(partition, baseOffset)).orElseThrow());
    }

    private StoredPartition log() {
        return StoredPartition.read(items, partition);
    }

    private void assertConsistent() {
        items.assertAllTrue(partition);
    }
}
