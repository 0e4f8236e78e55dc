package io.tidemark.store.aws;

import io.tidemark.Exhaustive;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectStoreContract;
import org.junit.jupiter.api.AfterAll;

@Exhaustive
class S3ObjectStoreIT extends ObjectStoreContract {
    private static final AwsStores STORES = AwsTestEndpoint.open(InProcessS3.newBucket());

    @AfterAll
    static void close() {
        STORES.close();
    }

    @Override
    protected ObjectStore objects() {
        return STORES.objects();
    }
}
