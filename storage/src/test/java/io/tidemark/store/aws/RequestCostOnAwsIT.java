package io.tidemark.store.aws;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.log.FetchedBatches;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tidemark counts its store calls to report their cost. Checks that these counts equal the requests that the AWS SDK
 * really sends. The same workload must give the same counts with the in-memory stores.
 */
@NeedsAws
class RequestCostOnAwsIT {
    private static final int APPENDS = 40;

    @Test
    void storeCallsThatTidemarkCountsEqualTheRequestsSentToAws() {
        AwsSettings direct = AwsTestEndpoint.newStores();
        try (FaultProxy wire = new FaultProxy(direct.endpoint().orElseThrow());
                AwsStores stores = AwsTestEndpoint.open(direct.withEndpoint(wire.uri()));
                EmbeddedStore embedded = EmbeddedStore.inMemory()) {
            StoreUsage cost = cost(stores.items(), stores.objects());

            assertThat(cost).isEqualTo(cost(embedded.items(), embedded.objects()));
            assertThat(cost.objectWrites().puts()).isEqualTo(APPENDS / 2);
            assertThat(wire.sent("PutObject")).isEqualTo(APPENDS / 2);
            assertThat(wire.sent("UpdateItem"))
                    .isEqualTo((int) cost.itemWrites().updates());
            assertThat(wire.sent("PutItem")).isEqualTo((int) cost.itemWrites().puts());
            assertThat(wire.sent("GetItem") + wire.sent("BatchGetItem"))
                    .isEqualTo((int) cost.itemReads().gets());
            assertThat(wire.sent("Query")).isEqualTo((int) cost.itemReads().queries());
            assertThat(wire.sent("GetObject"))
                    .isEqualTo((int) cost.objectReads().gets());
            assertThat(wire.sent("HeadObject")).isZero();
        }
    }

    private static StoreUsage cost(ItemStore items, ObjectStore objects) {
        StoreUsageCounter meter = new StoreUsageCounter();
        TopicEnvironment env = new TopicEnvironment(
                new MeteredItemStore(items, meter),
                new MeteredObjectStore(objects, meter),
                1,
                new Random(17),
                Runnable::run);
        TestProcess process = env.process();
        for (int i = 0; i < APPENDS; i++) {
            // every second batch is too large to be stored inline in DynamoDB, and goes to S3
            String text = "a".repeat(i % 2 == 0 ? 10 : 5_000);
            value(TopicEnvironment.produce(process, 0, plain(text, timeMs(i))));
        }
        for (int i = 0; i < APPENDS; i += 7) {
            value(TopicEnvironment.list(process, 0, timeMs(i)));
            assertThat(TopicEnvironment.fetch(process, 0, i, 1)).isInstanceOf(FetchedBatches.class);
        }
        return meter.reading();
    }

    /**
     * Returns the timestamp of the batch with this number. The timestamps are not in order: 3, 2, 1, 0, 7, 6, 5, 4, …
     * seconds.
     */
    private static long timeMs(int batch) {
        return 1_000L * (batch ^ 3);
    }
}
