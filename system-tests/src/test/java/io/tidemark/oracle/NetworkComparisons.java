package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.oracle.ComparedLog.ListOffsetsOutcome;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.kafka.KafkaServer;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/**
 * Compares Tidemark's server with a Kafka broker by sending the same network requests to both.
 *
 * <p>Tests such as {@link ProduceMatchesKafkaIT} normally call Tidemark's methods directly. Most nested classes extend
 * such a test, to run it again over the network.
 */
public abstract class NetworkComparisons {
    private static final List<AutoCloseable> OPEN = new ArrayList<>();

    @AfterEach
    void closeServers() throws Exception {
        for (AutoCloseable open : OPEN) {
            open.close();
        }
        OPEN.clear();
    }

    @Nested
    class ProduceOverNetwork extends ProduceMatchesKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    class IdempotenceOverNetwork extends IdempotenceMatchesKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    class ListOffsetsOverNetwork extends ListOffsetsMatchesKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    class ListOffsetsFromMemoryOverNetwork extends ListOffsetsMatchesKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork().withMemoryIndex();
        }

        @Test
        void lookupGivesTheAnswerOfKafkaWithoutAStore() {
            FaultInjector calls = new FaultInjector();
            KafkaAndTidemarkLog owned = new KafkaAndTidemarkLog(TestStores.inMemory()
                    .behind(calls)
                    .withMemoryIndex()
                    .withAccess(overNetwork().access()));
            String topic = owned.topicOf(RawBatch.of(100, 300), RawBatch.of(200, 400));
            AtomicInteger reads = new AtomicInteger();
            calls.beforeEach((call, _) -> {
                if (call.isForObjects() || call.key().startsWith("P#")) {
                    reads.incrementAndGet();
                }
            });

            assertThat(owned.listOffset(topic, 301)).isEqualTo(ListOffsetsOutcome.of(3, 400));
            assertThat(reads).hasValue(0);
            // The in-memory time index never answers -3, which asks for the largest timestamp.
            assertThat(owned.listOffset(topic, -3)).isEqualTo(ListOffsetsOutcome.of(3, 400));
            assertThat(reads).hasPositiveValue();
        }
    }

    @Nested
    class FetchOverNetwork extends FetchMatchesKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    @Nightly
    class DamagedBatchesOverNetwork extends DamagedBatchesMatchKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    @Nightly
    class TransactionalProducerOverNetwork extends TransactionalProducerMatchesKafkaIT {
        @Override
        ComparedProducer calls(TestProcess tidemark) {
            return new KafkaProducerCalls(connect(tidemark));
        }
    }

    /**
     * Tests only reads over the network. Writes call Tidemark's methods directly, because their batches have producer
     * ids from the Kafka broker, which Tidemark's server would reject.
     *
     * <p>{@link RandomTransactionsOverNetwork} tests writes over the network.
     */
    @Nested
    @Nightly
    class TransactionReadsOverNetwork extends TransactionReadsMatchKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    class RandomTransactionsOverNetwork extends RandomTransactionsMatchKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    @Nightly
    class TopicCreationOverNetwork extends TopicCreationMatchesKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    @Nightly
    class RetentionOverNetwork extends RetentionMatchesKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    @Nightly
    class CompactionOverNetwork extends CompactionMatchesKafkaIT {
        @Override
        TestStores stores() {
            return overNetwork();
        }
    }

    @Nested
    @Nightly
    class RawRequestsOverNetwork extends RawRequestComparisons {}

    @Test
    void randomRequestsGetTheSameResponsesAsFromKafka() throws InterruptedException {
        try (KafkaLog broker = new KafkaLog(KafkaBroker.running().connect())) {
            SeededTestRunner.forEach(
                    2,
                    60,
                    seed -> new RandomRequestsCheck(
                                    seed,
                                    TestStores.inMemory(),
                                    Optional.of(broker),
                                    (stores, clock) -> new KafkaLog(connect(stores.tidemark(clock, seed))))
                            .run());
        }
    }

    private static TestStores overNetwork() {
        return TestStores.inMemory().withAccess(tidemark -> new KafkaLog(connect(tidemark)));
    }

    private static KafkaConnection connect(TestProcess tidemark) {
        try {
            KafkaServer server = KafkaServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    tidemark.services(),
                    "test",
                    new BrokerSettings(
                            false,
                            Duration.ofMinutes(15),
                            Map.of(),
                            true,
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty()),
                    SystemEnvironment.create());
            KafkaConnection connection = KafkaConnection.to(server.bootstrapServers());
            OPEN.add(connection);
            OPEN.add(server);
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
