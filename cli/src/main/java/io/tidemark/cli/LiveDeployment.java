package io.tidemark.cli;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.MaintenancePause;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.Backups;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsBackups;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.retry.RetryingItemStore;
import io.tidemark.sweep.BucketOwnership;
import java.time.Instant;
import java.util.Optional;

/**
 * The table and the bucket that {@code tidemark restore} begins with. It writes no item but the pause. After an earlier restore,
 * the bucket can belong to a later table, whose maintenance must be paused too.
 */
final class LiveDeployment implements AutoCloseable {
    private final StorageOptions storage;
    private final RestoreText text;
    private final RuntimeEnvironment environment;
    private final AwsStores stores;
    private final ItemStore items;
    private final BucketOwnership ownership;

    /** Calls only the table, so that no problem with the bucket delays the pause. */
    LiveDeployment(StorageOptions storage, RestoreText text, RuntimeEnvironment environment) throws StartupException {
        this.storage = storage;
        this.text = text;
        this.environment = environment;
        this.stores = ItemAndObjectStores.connect(storage.location(), environment, AwsStores::checkTableAccess);
        this.items = new RetryingItemStore(stores.items(), environment);
        this.ownership = new BucketOwnership(stores.objects(), items);
    }

    String table() {
        return text.table();
    }

    ItemStore items() {
        return items;
    }

    /** Returns the table that the deployment uses now. */
    String tableInUse() {
        return laterOwner().orElse(table());
    }

    /** Opens {@link #tableInUse}. */
    ItemAndObjectStores openTableInUse() throws StartupException {
        return ItemAndObjectStores.openTable(laterOwner().map(this::beside).orElseGet(storage::location), environment);
    }

    Backups backups() {
        return AwsBackups.of(stores);
    }

    /** Returns the location of another table with the same bucket. */
    StorageBackend beside(String otherTable) {
        return storage.locationOfOtherTable(otherTable);
    }

    void pauseMaintenance() {
        Instant until = MaintenancePause.begin(items, environment.clock());
        text.say("paused", "maintenance of " + table() + " until " + until + ". To end the pause earlier:");
        text.command(text.resumption(table()));
    }

    void resumeMaintenance() {
        MaintenancePause.end(items);
        text.say("resumed", "maintenance of " + table() + ". It can now delete objects that a restored table needs.");
    }

    /** Somebody may have emptied the bucket. Only its marks show that it is the right one, so they come back first. */
    void bringBackMarks(Instant deletedSince) {
        backups().removeDeleteMarkers(BucketMark.KEY_PREFIX, deletedSince, _ -> {});
    }

    /** In another bucket, a restore would bring back objects that somebody wanted to delete. */
    void requireOwnBucket() {
        if (!ownership.hasEverOwned()) {
            throw new CommandFailure(ownership
                            .otherOwner()
                            .map(owner -> "The bucket belongs to " + owner + ", and nothing")
                            .orElse("Nothing")
                    + " shows that this bucket has ever belonged to the table " + table()
                    + ". Check both names. If they are correct, see" + " docs/reference/recovery.md#restore-manually.");
        }
    }

    /** Such a table has been live, so it does not have the state of its time any more. */
    void requireNeverOwner(String newTable) {
        if (ownership.readAllMarks().stream().anyMatch(mark -> mark.tableName().equals(newTable))) {
            throw new CommandFailure(
                    "The table " + newTable + " has already adopted the bucket, so this command does not change it."
                            + " To finish that cutover, see docs/backup-and-restore.md#restore-on-aws."
                            + " To restore to the same time again, specify a time that differs by one second.");
        }
    }

    /** Returns the table that has adopted the bucket from this one. */
    Optional<String> laterOwner() {
        return ownership.otherOwnerName();
    }

    /** Returns until when no maintenance deletes objects of the bucket. */
    Instant requireOwnerIsPaused() throws StartupException {
        Optional<String> owner = laterOwner();
        if (owner.isEmpty()) {
            return MaintenancePause.until(items, environment.clock())
                    .orElseThrow(() -> new CommandFailure("The maintenance pause has expired. Run the command again."));
        }
        requireOwnBucket();
        try (ItemAndObjectStores other = ItemAndObjectStores.openTable(beside(owner.get()), environment)) {
            return MaintenancePause.until(other.items(), environment.clock())
                    .orElseThrow(() -> new CommandFailure("The bucket now belongs to the table " + owner.get()
                            + ", whose maintenance is not paused. To restore a second time, first run: "
                            + text.tidemark("restore", owner.get())));
        }
    }

    @Override
    public void close() {
        stores.close();
    }
}
