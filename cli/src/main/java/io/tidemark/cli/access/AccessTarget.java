package io.tidemark.cli.access;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.RetryingItemStore;
import java.util.ConcurrentModificationException;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;

/** Chooses where a command finds users and ACLs: at a server if one is named, and otherwise in the stored data. */
record AccessTarget(StorageOptions storage, ConnectionOptions connection) {
    static final String HELP = "With --data or --table, the command works directly on the stored data, without"
            + " authentication. With --url or --user, it calls a running server."
            + " Use that form while a server is running, because the server locks its data directory."
            + " With none of these options and no TIDEMARK_URL, the command opens the default data directory.";

    /** What a command may do to a data directory. */
    enum Use {
        READ,
        CHANGE,
        CREATE
    }

    void run(Use use, Consumer<UsersAndAcls> work) {
        if (storage.isGiven() && connection.isGiven()) {
            throw new CommandFailure(
                    "Specify either the stored data with --data or --table, or a server with --url and --user.");
        }
        try {
            if (!storage.isGiven() && connection.namesAServer()) {
                work.accept(new ServedUsersAndAcls(connection.connect()));
                return;
            }
            try (ItemAndObjectStores stores = open(storage.locationOfItems(), use)) {
                ItemStore items = new RetryingItemStore(stores.items(), ProductionRuntimeEnvironment.create());
                work.accept(new StoredUsersAndAcls(new AccessStore(items)));
            }
        } catch (ApiException e) {
            throw new CommandFailure("Nothing was changed: " + e.getMessage() + ".");
        } catch (StoreUnavailableException | ConcurrentModificationException e) {
            throw new CommandFailure("The command may not have completed, so run it again: " + e.getMessage());
        } catch (UnreadableDataException e) {
            throw new CommandFailure(e.getMessage() + ". `tidemark audit` lists all damaged items.");
        }
    }

    private static ItemAndObjectStores open(StorageBackend location, Use use) {
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.WARN);
        try {
            if (!(location instanceof StorageBackend.Directory)) {
                return ItemAndObjectStores.openTable(location, ProductionRuntimeEnvironment.create());
            }
            if (use == Use.READ) {
                return ItemAndObjectStores.openReadOnly(location, ProductionRuntimeEnvironment.create());
            }
            if (use == Use.CHANGE) {
                ItemAndObjectStores.checkExists(location);
            }
            return ItemAndObjectStores.open(location, ProductionRuntimeEnvironment.create());
        } catch (StartupException e) {
            String problem = String.valueOf(e.getMessage());
            throw new CommandFailure(
                    problem.contains("in use")
                            ? problem + ", or connect to that server with --url and --user"
                            : problem);
        }
    }
}
