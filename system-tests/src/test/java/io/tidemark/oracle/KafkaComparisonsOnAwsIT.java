package io.tidemark.oracle;

import io.tidemark.Nightly;
import io.tidemark.store.aws.NeedsAws;
import org.junit.jupiter.api.Nested;

/**
 * Repeats most tests that compare Tidemark with a Kafka broker. Here, Tidemark stores its data in an AWS emulator. In
 * the original tests, it stores them in memory.
 */
@NeedsAws
@Nightly
class KafkaComparisonsOnAwsIT {
    @Nested
    class ProduceOnAws extends ProduceMatchesKafkaIT {
        @Override
        TestStores stores() {
            return TestStores.onEndpoint();
        }
    }

    @Nested
    class IdempotenceOnAws extends IdempotenceMatchesKafkaIT {
        @Override
        TestStores stores() {
            return TestStores.onEndpoint();
        }
    }

    @Nested
    class ListOffsetsOnAws extends ListOffsetsMatchesKafkaIT {
        @Override
        TestStores stores() {
            return TestStores.onEndpoint();
        }
    }

    @Nested
    class FetchOnAws extends FetchMatchesKafkaIT {
        @Override
        TestStores stores() {
            return TestStores.onEndpoint();
        }
    }

    @Nested
    class TransactionReadsOnAws extends TransactionReadsMatchKafkaIT {
        @Override
        TestStores stores() {
            return TestStores.onEndpoint();
        }
    }

    @Nested
    class DamagedBatchesOnAws extends DamagedBatchesMatchKafkaIT {
        @Override
        TestStores stores() {
            return TestStores.onEndpoint();
        }
    }

    @Nested
    class TransactionalProducerOnAws extends TransactionalProducerMatchesKafkaIT {
        @Override
        TestStores stores() {
            return TestStores.onEndpoint();
        }
    }
}
