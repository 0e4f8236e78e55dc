package io.tidemark.store.aws;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.common.RequestDeadline;
import io.tidemark.produce.IntervalWriter;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.ReceivedRecord;
import io.tidemark.queue.group.GroupId;
import io.tidemark.range.PageLimits;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.ShareUpdateContract;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * DynamoDB limits the length of an expression and its number of operators, but emulators do not. Checks that a head
 * update stays within these limits, even if it appends many batches.
 */
final class ExpressionLimitsTest {
    private static final int MAX_LENGTH = 4_096;
    private static final int MAX_OPERATORS = 300;
    private static final Pattern OPERATOR = Pattern.compile("=|<|\\+|AND|\\(");
    private static final int PRODUCERS = 300;

    private final VirtualTime time = new VirtualTime();
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private int longest;
    private long mostOperators;

    @Test
    @Exhaustive
    void concurrentAppendsOfManyTransactionsStayWithinExpressionLimits() throws Exception {
        CheckedItemStore items = new CheckedItemStore();
        TopicEnvironment env = new TopicEnvironment(items, store.objects(), 1, new Random(3), Runnable::run);
        TestProcess process = new TestProcess(
                store.objects(), items, new RuntimeEnvironment(env.clock(), new Random(5), time, Runnable::run));
        List<Runnable> producers = new ArrayList<>();
        for (int i = 0; i < PRODUCERS; i++) {
            String id = "producer-" + i;
            ProducerEpoch producer =
                    value(process.initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMinutes(1))));
            producers.add(() -> beginTransaction(process, id, producer));
        }

        time.run(producers);

        assertThat(longest).isBetween(MAX_LENGTH / 4, MAX_LENGTH);
        assertThat(mostOperators).isBetween(MAX_OPERATORS / 4L, (long) MAX_OPERATORS);
    }

    @Test
    void sharedCommitMarkersStayWithinExpressionLimits() throws Exception {
        CheckedItemStore items = new CheckedItemStore();
        TopicEnvironment env = new TopicEnvironment(store.items(), store.objects(), 1, new Random(3), Runnable::run);
        IntervalWriter writer = new TestProcess(
                        store.objects(),
                        items,
                        new RuntimeEnvironment(env.clock(), new Random(5), time, Runnable::run),
                        TidemarkSettings.DEFAULT.withCommitInterval(Duration.ofSeconds(1)))
                .newIntervalWriter(time);
        TestProcess other = env.process();
        List<Runnable> commits = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            String id = "producer-" + i;
            ProducerEpoch producer =
                    value(other.initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMinutes(1))));
            beginTransaction(other, id, producer);
            commits.add(() -> time.await(writer.endTransaction(
                    new EndTransactionRequest(id, producer.producerId(), producer.epoch(), true))));
        }

        time.run(commits);

        assertThat(env.head(0).transactions().open()).isEmpty();
        assertThat(longest).isBetween(MAX_LENGTH / 4, MAX_LENGTH);
        assertThat(mostOperators).isBetween(MAX_OPERATORS / 4L, (long) MAX_OPERATORS);
    }

    @Test
    void receiveWithTheMostLocksStaysWithinExpressionLimits() {
        TopicEnvironment env =
                new TopicEnvironment(new CheckedItemStore(), store.objects(), 1, new Random(3), Runnable::run);
        TestProcess process = env.process();
        QueueName name = new QueueName(TopicEnvironment.TOPIC, new GroupId("billing"));
        value(process.queues().admin().create(name, Optional.empty(), List.of()));
        value(TopicEnvironment.produce(process, 0, RawBatchBuilder.plain("v", new long[100])));
        PageLimits page = new PageLimits(2, 1_000, _ -> 1, RequestDeadline.NONE);
        List<Acknowledgement> halves = new ArrayList<>();
        for (int i = 0; i < Acknowledgements.MAX_LOCKS; i++) {
            ReceivedRecord first = value(process.queues().receive(name, Acknowledgements.NONE, page))
                    .records()
                    .get(0);
            halves.add(new Acknowledgement(
                    first.lock(), Acknowledgement.Type.ACCEPT, Optional.of(Set.of(first.offset()))));
        }

        value(process.queues().receive(name, new Acknowledgements(halves, Optional.empty()), page));

        assertThat(longest).isLessThan(MAX_LENGTH);
        assertThat(mostOperators).isBetween(2L * Acknowledgements.MAX_LOCKS, (long) MAX_OPERATORS);
    }

    @Test
    void joinedUpdateOfShareConsumersStaysWithinExpressionLimits() {
        new CheckedItemStore()
                .update(
                        new ItemKey("P", "Q#g"),
                        ShareUpdateContract.largestUpdate().encode());

        assertThat(longest).isBetween(MAX_LENGTH / 4, MAX_LENGTH);
        assertThat(mostOperators).isBetween(MAX_OPERATORS / 4L, (long) MAX_OPERATORS);
    }

    private static void beginTransaction(TestProcess process, String id, ProducerEpoch producer) {
        PartitionBatch batch = new PartitionBatch(
                TopicEnvironment.partition(0),
                transactional(idAndSequence(producer.producerId(), producer.epoch(), 0), "v", 1));
        value(process.produce(new ProduceRequest(Optional.of(id), List.of(batch)))
                .get(0));
    }

    /**
     * Item store that measures the DynamoDB expressions of each update.
     *
     * <p>To provoke large expressions, it delays each head update. More batches arrive meanwhile, and Tidemark appends
     * them together in one update.
     */
    private final class CheckedItemStore extends ForwardingItemStore {
        CheckedItemStore() {
            super(store.items());
        }

        @Override
        public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
            DynamoExpressions expressions = new DynamoExpressions();
            String actions = expressions.actions(update.actions());
            String conditions = expressions.conditions(update.conditions()).orElse("");
            for (String expression : List.of(actions, conditions)) {
                longest = Math.max(longest, expression.length());
                mostOperators = Math.max(
                        mostOperators, OPERATOR.matcher(expression).results().count());
            }
            if (key.sortKey().equals("H")) {
                time.sleep(Duration.ofMillis(5));
            }
            return super.update(key, update);
        }
    }
}
