package io.tidemark.server;

import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.StoreLimitVariables;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.MissingCredentials;
import io.tidemark.store.embedded.DataDirectoryException;
import io.tidemark.store.embedded.EmbeddedStore;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The item store and the object store that a command has opened. They must be closed when the command ends. */
public record ItemAndObjectStores(ObjectStore objects, ItemStore items, Runnable closing) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ItemAndObjectStores.class);

    private static final ItemKey ANY_ITEM = new ItemKey("T", "-");
    private static final String ANY_OBJECT = "data/-";

    /**
     * Opens the stores at a location.
     *
     * @throws StartupException if the data directory, or the table and the bucket, cannot be used
     */
    public static ItemAndObjectStores open(StorageBackend location, RuntimeEnvironment environment)
            throws StartupException {
        if (location instanceof StorageBackend.Endpoint endpoint) {
            return onAws(endpoint.settings(), environment);
        }
        if (location instanceof StorageBackend.Aws aws) {
            return onAws(aws.settings(), environment);
        }
        try {
            EmbeddedStore store = location instanceof StorageBackend.Directory directory
                    ? EmbeddedStore.open(directory.path())
                    : EmbeddedStore.inMemory();
            return new ItemAndObjectStores(store.objects(), store.items(), store::close);
        } catch (DataDirectoryException e) {
            throw new StartupException(Optional.ofNullable(e.getMessage()).orElse("no data directory"), e);
        }
    }

    private static ItemAndObjectStores onAws(AwsSettings settings, RuntimeEnvironment environment)
            throws StartupException {
        AwsStores stores = AwsStores.open(settings.withLimits(limits()), environment.random());
        try {
            // Reads from both stores once, to find a wrong name or a missing permission. Otherwise, the user would see
            // the error only at the first request.
            stores.items().get(ANY_ITEM);
            stores.objects().get(ANY_OBJECT, 0, 1);
            return new ItemAndObjectStores(stores.objects(), stores.items(), stores::close);
        } catch (StoreUnavailableException e) {
            stores.close();
            Optional<String> credentials = MissingCredentials.explain(e);
            if (credentials.isPresent()) {
                LOG.debug("no AWS credentials found", e);
                throw new StartupException(credentials.get(), e);
            }
            throw new StartupException(
                    "table " + settings.table() + " and bucket " + settings.bucket() + " cannot be used: "
                            + e.getMessage(),
                    e);
        }
    }

    private static AwsSettings.AwsCallLimits limits() throws StartupException {
        try {
            return StoreLimitVariables.read(new EnvironmentVariables(System.getenv()));
        } catch (IllegalArgumentException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public void close() {
        closing.run();
    }
}
