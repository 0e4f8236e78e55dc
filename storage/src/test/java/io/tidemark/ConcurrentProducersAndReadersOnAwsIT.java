package io.tidemark;

import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import org.junit.jupiter.api.AfterAll;

/** Runs the inherited tests against the AWS emulator, with few appends because the emulator is slow. */
@NeedsAws
class ConcurrentProducersAndReadersOnAwsIT extends ConcurrentProducersAndReadersContract {
    private static final AwsStores STORES = AwsTestEndpoint.open(AwsTestEndpoint.newStores());

    @AfterAll
    static void close() {
        STORES.close();
    }

    @Override
    protected ItemStore items() {
        return STORES.items();
    }

    @Override
    protected ObjectStore objects() {
        return STORES.objects();
    }

    @Override
    protected int producers() {
        return 20;
    }

    @Override
    protected int appendsPerProducer() {
        return 10;
    }
}
