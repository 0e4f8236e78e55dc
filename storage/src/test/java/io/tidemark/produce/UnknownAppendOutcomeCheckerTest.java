package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailSealer;
import io.tidemark.produce.UnknownAppendOutcomeChecker.Result;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests how the resolver finds out whether a batch was appended after the store's response was lost. */
final class UnknownAppendOutcomeCheckerTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final PartitionId partition = env.topic().partition(0);
    private final BatchReference.InObject own = reference(1);

    @Test
    void appendWithLostResponseIsFoundInTheTail() {
        appendOthers(3);
        append(own, 0);
        appendOthers(2);

        assertThat(find(0)).isEqualTo(new Result.FoundInLog(3, env.head(0)));
    }

    @Test
    void appendWithLostResponseIsFoundInAPage() {
        appendOthers(20);
        append(own, 0);
        appendOthers(50);

        assertThat(env.head(0).offsets().sealed()).isGreaterThan(21);
        assertThat(find(0)).isEqualTo(new Result.FoundInLog(20, env.head(0)));
        assertThat(find(20)).isEqualTo(new Result.FoundInLog(20, env.head(0)));
    }

    @Test
    void delayedAppendFailsAfterResolverHasReportedItAsNotAppended() {
        appendOthers(40);

        assertThat(find(0)).isEqualTo(new Result.NotAppended());
        assertThat(append(own, 0)).isInstanceOf(ConditionalWriteResult.ConditionFailed.class);
        assertThat(env.head(0).offsets().high()).isEqualTo(40);
        assertThat(append(own, 1)).as("planned after the search").isInstanceOf(ConditionalWriteResult.Applied.class);
    }

    @Test
    void resolvingAnAppendTwiceGivesTheSameResult() {
        append(own, 0);

        assertThat(find(0)).isEqualTo(new Result.FoundInLog(0, env.head(0)));
        assertThat(find(0)).isEqualTo(new Result.FoundInLog(0, env.head(0)));
    }

    @Test
    void searchForALostAppendSkipsPagesThatAreOlderThanTheAppend() {
        appendOthers(64);
        FaultInjector pages = new FaultInjector().fail(call -> call.kind() == StoreCall.CallType.QUERY);

        assertThat(find(pages, 64)).isEqualTo(new Result.NotAppended());
        assertThat(find(pages, 63)).as("needs the last page").isEqualTo(new Result.Unclear());
    }

    @Test
    void appendOutcomeIsUnknownIfAPageToSearchWasDeleted() {
        appendOthers(48);
        env.items().delete(BatchReferencePage.key(partition, 16), List.of());

        assertThat(find(0)).isEqualTo(new Result.Unclear());
        assertThat(find(32)).isEqualTo(new Result.NotAppended());
        assertThat(find(31)).isEqualTo(new Result.Unclear());
    }

    @Test
    void appendOutcomeIsUnknownIfAllPagesWereDeleted() {
        appendOthers(16);
        env.items().delete(BatchReferencePage.key(partition, 0), List.of());

        assertThat(find(0)).isEqualTo(new Result.Unclear());
    }

    @Test
    void appendOutcomeIsUnknownIfThereAreTooManyPagesToSearch() {
        int pages = 32 * 64;
        for (int i = 0; i < pages; i++) {
            putPage(i);
        }
        setSealed(pages);
        assertThat(find(0)).isEqualTo(new Result.NotAppended());

        putPage(pages);
        setSealed(pages + 1);
        assertThat(find(0)).isEqualTo(new Result.Unclear());
        assertThat(find(1)).isEqualTo(new Result.NotAppended());
    }

    @Test
    void appendOutcomeIsUnknownIfTheStoreFails() {
        append(own, 0);

        assertThat(find(new FaultInjector().fail(StoreCall::isHeadUpdate), 0)).isEqualTo(new Result.Unclear());
    }

    @Test
    void resolverReportsNotAppendedIfTheTopicWasDeleted() {
        value(env.process().topics().delete(TopicEnvironment.TOPIC));

        assertThat(find(0)).isEqualTo(new Result.NotAppended());
    }

    private Result find(long from) {
        return find(StoreInterceptor.NONE, from);
    }

    private Result find(StoreInterceptor interceptor, long from) {
        PartitionHeadStore heads = new PartitionHeadStore(new InterceptedItemStore(env.items(), interceptor));
        return new UnknownAppendOutcomeChecker(heads, env.environment()).find(partition, own, from);
    }

    /**
     * Appends a one-record batch, unless the append was cancelled. Tidemark cancels appends in flight by increasing a
     * counter in the head.
     *
     * @param fencingCounter the value of that counter when the append began
     */
    private ConditionalWriteResult<PartitionHead> append(BatchReference.InObject reference, long fencingCounter) {
        return new PartitionHeadStore(env.items())
                .update(
                        partition,
                        ItemUpdate.builder()
                                .when(ItemFormatVersion.currentCondition())
                                .when(ItemCondition.atMost(PartitionHead.FENCING_COUNTER, fencingCounter))
                                .add(PartitionHead.HIGH, 1)
                                .append(PartitionHead.TAIL, List.of(reference.packed()))
                                .build());
    }

    private void appendOthers(int count) {
        for (int i = 0; i < count; i++) {
            value(produce(env.process(), 0, plain("other", i)));
            PartitionHead head = env.head(0);
            if (head.tail().size() >= 16) {
                new TailSealer(new PartitionHeadStore(env.items()), Runnable::run).seal(partition, head);
            }
        }
    }

    /** Stores a page with one batch that has one record. The "+ 2" makes its object id differ from {@link #own}. */
    private void putPage(long baseOffset) {
        BatchReferencePage page = new BatchReferencePage(baseOffset, List.of(reference(baseOffset + 2)));
        env.items().put(BatchReferencePage.key(partition, baseOffset), page.encode(), List.of());
    }

    private void setSealed(long offset) {
        env.items()
                .update(
                        PartitionHead.key(partition),
                        ItemUpdate.builder()
                                .when(ItemFormatVersion.currentCondition())
                                .set(PartitionHead.HIGH, ItemValue.of(offset))
                                .set(PartitionHead.SEALED, ItemValue.of(offset))
                                .build());
    }

    private BatchReference.InObject reference(long seed) {
        return new BatchReference.SingleBatch(ObjectId.create(env.now(), new Random(seed)), false, 0, 70, 0, 9);
    }
}
