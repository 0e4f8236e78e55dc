package io.tidemark.server;

import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.StoreLimitVariables;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.ops.migration.LayoutRaisingItemStore;
import io.tidemark.ops.migration.Migration;
import io.tidemark.record.UnreadableDataException;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.embedded.DataDirectoryException;
import io.tidemark.store.embedded.EmbeddedStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The item store and the object store that a command has opened. They must be closed when the command ends.
 *
 * @param items raises the layout of the store before its first write
 * @param embedded the owner of both stores, unless they are on AWS
 */
public record ItemAndObjectStores(
        ObjectStore objects, ItemStore items, Optional<EmbeddedStore> embedded, Runnable closing)
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ItemAndObjectStores.class);

    public ItemAndObjectStores {
        items = LayoutRaisingItemStore.of(items);
    }

    /**
     * Opens the stores for a server. Converts a data directory of an earlier release. A table is only checked, because
     * other processes may use it.
     *
     * @throws StartupException if the data directory, or the table and the bucket, cannot be used
     */
    public static ItemAndObjectStores open(StorageBackend location, RuntimeEnvironment environment)
            throws StartupException {
        ItemAndObjectStores stores = open(location, environment, ItemAndObjectStores::upgrade);
        try {
            if (UnfinishedCopy.isIn(stores.items())) {
                throw new StartupException(UnfinishedCopy.MESSAGE);
            }
            if (location instanceof StorageBackend.Directory directory) {
                stores.convert(directory.path(), environment);
            } else {
                stores.checkLayout(environment);
            }
            return stores;
        } catch (StoreUnavailableException | UnreadableDataException e) {
            stores.close();
            throw new StartupException(String.valueOf(e.getMessage()), e);
        } catch (StartupException | RuntimeException e) {
            stores.close();
            throw e;
        }
    }

    /** Opens existing stores for a {@link Migration}. Throws like {@link #open}. */
    public static ItemAndObjectStores openForMigration(StorageBackend location, RuntimeEnvironment environment)
            throws StartupException {
        checkExists(location);
        return open(location, environment, ItemAndObjectStores::upgrade);
    }

    /** Opens the target of a copy. Throws like {@link #open}. */
    public static ItemAndObjectStores openForCopy(StorageBackend location, RuntimeEnvironment environment)
            throws StartupException {
        return open(location, environment, EmbeddedStore::open);
    }

    /** Opens existing stores, and changes no byte of a data directory. Throws like {@link #open}. */
    public static ItemAndObjectStores openReadOnly(StorageBackend location, RuntimeEnvironment environment)
            throws StartupException {
        checkExists(location);
        return open(location, environment, EmbeddedStore::openReadOnly);
    }

    /** Opens a table on AWS or on an emulator, and never calls the bucket. Throws like {@link #open}. */
    public static ItemAndObjectStores openTable(StorageBackend location, RuntimeEnvironment environment)
            throws StartupException {
        return of(connect(location, environment, AwsStores::checkTableAccess));
    }

    /** @throws StartupException if the location is a directory without data */
    public static void checkExists(StorageBackend location) throws StartupException {
        if (location instanceof StorageBackend.Directory directory && !EmbeddedStore.isIn(directory.path())) {
            throw new StartupException("there is no data directory " + directory.path());
        }
    }

    private static EmbeddedStore upgrade(Path path) {
        return EmbeddedStore.openAndUpgrade(path, StoreLayout::read);
    }

    private static ItemAndObjectStores open(
            StorageBackend location, RuntimeEnvironment environment, Function<Path, EmbeddedStore> openDirectory)
            throws StartupException {
        if (location.awsSettings().isPresent()) {
            return of(connect(location, environment, AwsStores::checkAccess));
        }
        try {
            EmbeddedStore store = location instanceof StorageBackend.Directory directory
                    ? openDirectory.apply(directory.path())
                    : EmbeddedStore.inMemory(ServerHeap.ofThisProcess(ServerHeap.Stores.MEMORY, false)
                            .dataBytes());
            return new ItemAndObjectStores(store.objects(), store.items(), Optional.of(store), store::close);
        } catch (DataDirectoryException | UnreadableDataException e) {
            throw new StartupException(Optional.ofNullable(e.getMessage()).orElse("no data directory"), e);
        }
    }

    private static ItemAndObjectStores of(AwsStores stores) {
        return new ItemAndObjectStores(stores.objects(), stores.items(), Optional.empty(), stores::close);
    }

    /** Connects to a location on AWS or on an emulator, and runs a first check. Throws like {@link #open}. */
    public static AwsStores connect(StorageBackend location, RuntimeEnvironment environment, Consumer<AwsStores> check)
            throws StartupException {
        AwsStores stores =
                AwsStores.open(location.awsSettings().orElseThrow().withLimits(limits()), environment.random());
        try {
            check.accept(stores);
            return stores;
        } catch (StoreUnavailableException e) {
            stores.close();
            LOG.debug("the stores on AWS cannot be used", e);
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
    }

    private static AwsSettings.AwsCallLimits limits() throws StartupException {
        try {
            return StoreLimitVariables.read(new EnvironmentVariables(System.getenv()));
        } catch (IllegalArgumentException e) {
            throw new StartupException(String.valueOf(e.getMessage()), e);
        }
    }

    private void convert(Path directory, RuntimeEnvironment environment) {
        Migration migration = new Migration(items, environment);
        long layout = migration.layout();
        if (layout == 1 || copyOfItemFiles().isPresent()) {
            LOG.warn(
                    "converting data directory {} from layout {} to layout {}, which earlier releases cannot open{}",
                    directory,
                    layout,
                    Migration.NEWEST_LAYOUT,
                    copyOfItemFiles()
                            .map(copy -> "; a copy of the item files is in " + copy)
                            .orElse(""));
        }
        migration.run(Migration.Mode.UNPACED, _ -> {}).damaged().forEach(LOG::error);
    }

    /**
     * Checks that this release can read the data.
     *
     * @throws StartupException if the data needs a migration
     * @throws UnreadableDataException if its layout is newer than this release
     */
    public void checkLayout(RuntimeEnvironment environment) throws StartupException {
        if (new Migration(items, environment).layout() == 1) {
            throw new StartupException(Migration.NEEDED);
        }
    }

    /** Returns where the item files of a data directory were copied before its upgrade. */
    public Optional<Path> copyOfItemFiles() {
        return embedded.flatMap(EmbeddedStore::copyOfItemFiles);
    }

    /** Describes the damage in the files of a data directory. */
    public List<String> findDamage() {
        return embedded.map(EmbeddedStore::findDamage).orElse(List.of());
    }

    @Override
    public void close() {
        closing.run();
    }
}
