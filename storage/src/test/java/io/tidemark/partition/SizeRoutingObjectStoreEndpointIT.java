package io.tidemark.partition;

import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import org.junit.jupiter.api.AfterAll;

@NeedsAws
class SizeRoutingObjectStoreEndpointIT extends SizeRoutingObjectStoreContract {
    private static final AwsStores STORES = AwsTestEndpoint.open(AwsTestEndpoint.newStores());

    @AfterAll
    static void close() {
        STORES.close();
    }

    @Override
    protected ObjectStore bucket() {
        return STORES.objects();
    }

    @Override
    protected ItemStore items() {
        return STORES.items();
    }
}
