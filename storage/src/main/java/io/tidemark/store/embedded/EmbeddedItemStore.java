package io.tidemark.store.embedded;

import io.tidemark.concurrent.ConcurrentWriteBatcher;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemSize;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.embedded.EmbeddedDatabaseSerializers.EncodedItem;
import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.objects.DiskObjectStore;
import io.tidemark.store.embedded.objects.StoreMemoryLimiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.h2.mvstore.DataUtils;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;

/**
 * Stores items in local files or in memory, with the embedded database H2 MVStore. Thread-safe.
 *
 * <p>Concurrent writes share one group commit. The commit checks their conditions, appends the changes to a journal
 * (write-ahead log), and fsyncs once. Only then do readers see the changes and writers get their results.
 *
 * <p>When the journal is full, a checkpoint writes the changes to the database file and clears the journal. After a
 * crash, the store replays the journal.
 *
 * <p>If the disk is full, writes are rejected and reads continue.
 */
public final class EmbeddedItemStore implements ItemStore, AutoCloseable {
    // A draft replaces these two under the lock of this object and the write lock of "replacing".
    private MVStore store;
    private MVMap<ItemKey, EncodedItem> items;

    private final ReadWriteLock replacing = new ReentrantReadWriteLock();

    /** Is held during {@link #eraseDeleted}. Take it before the lock of this object. */
    private final Object erasing = new Object();

    private volatile Optional<DatabaseDraft> draft = Optional.empty();
    private volatile boolean mayErase = true;

    private final Optional<Files> files;

    /** The memory limit of an in-memory store; empty for a store on disk. */
    private final Optional<StoreMemoryLimiter> memory;

    private final ConcurrentWriteBatcher<PendingItemWrite, ConditionalWriteResult<Item>> writes =
            new ConcurrentWriteBatcher<>(this::commit);
    private volatile boolean closed;

    private record Files(ItemFiles items, Runnable syncObjects, Optional<DiskObjectStore> objects) {}

    private EmbeddedItemStore(MVStore store, Optional<Files> files, Optional<StoreMemoryLimiter> memory) {
        this.store = store;
        this.items = EmbeddedDatabaseSerializers.items(store);
        this.files = files;
        this.memory = memory;
    }

    /**
     * Returns the store that keeps its items in these files. Closing the store closes the files.
     *
     * @param syncObjects fsyncs the object store. Called before a write is confirmed, because items can refer to new
     *     objects.
     */
    static EmbeddedItemStore in(ItemFiles files, Runnable syncObjects) {
        return new EmbeddedItemStore(
                files.store(), Optional.of(new Files(files, syncObjects, Optional.empty())), Optional.empty());
    }

    /** Returns the store of a directory with these objects. {@link #eraseDeleted} covers them too. */
    static EmbeddedItemStore beside(DiskObjectStore objects, ItemFiles files) {
        return new EmbeddedItemStore(
                files.store(), Optional.of(new Files(files, objects::sync, Optional.of(objects))), Optional.empty());
    }

    public static EmbeddedItemStore inMemory(StoreMemoryLimiter memory) {
        return new EmbeddedItemStore(
                EmbeddedDatabaseSerializers.open(new MVStore.Builder()), Optional.empty(), Optional.of(memory));
    }

    @Override
    public boolean isDirectory() {
        return files.isPresent();
    }

    @Override
    public Optional<Item> get(ItemKey key) {
        return read(stored -> Optional.ofNullable(stored.get(key)).map(EncodedItem::item));
    }

    @Override
    public Map<ItemKey, Item> getAll(Set<ItemKey> keys) {
        ItemStore.checkKeys(keys);
        return read(stored -> {
            Map<ItemKey, Item> found = new HashMap<>();
            for (ItemKey key : keys) {
                Optional.ofNullable(stored.get(key)).ifPresent(item -> found.put(key, item.item()));
            }
            return found;
        });
    }

    @Override
    public ItemQueryResult query(ItemRangeQuery range) {
        return read(stored -> ItemRangeQueryRunner.read(stored, range));
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        ItemSize.check(key, item);
        return writes.run(
                new PendingItemWrite(key, false, current -> ItemUpdateEvaluator.put(current, item, conditions)));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return writes.run(
                new PendingItemWrite(key, true, current -> ItemUpdateEvaluator.put(current, Item.EMPTY, conditions)));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return writes.run(new PendingItemWrite(key, false, current -> ItemUpdateEvaluator.update(current, update)));
    }

    @Override
    public void eraseDeleted() {
        synchronized (erasing) {
            if (files.isEmpty() || !mayErase) {
                return;
            }
            try {
                erase(files.get());
            } catch (IOException | UncheckedIOException | MVStoreException e) {
                throw new StoreUnavailableException(
                        Effect.NONE,
                        StoreUnavailableException.Kind.DISK,
                        "cannot copy the live data into new files; check the disk and its free space: "
                                + e.getMessage(),
                        e);
            }
        }
    }

    /** Tries both kinds of files, because a full disk may have room for the copy of only one. */
    private void erase(Files opened) throws IOException {
        try {
            rewrite(opened);
        } finally {
            if (opened.objects().isPresent()) {
                opened.objects().get().eraseDeleted(() -> mayErase);
            }
        }
    }

    private void rewrite(Files opened) throws IOException {
        MVStore old = store;
        try (DatabaseDraft copy = beginDraft(opened.items())) {
            while (mayErase && read(copy::copyStep)) {
                opened.objects().ifPresent(objects -> objects.checkSpaceToCopy(DatabaseDraft.STEP_BYTES));
            }
            replaceBy(copy, opened.items());
        } finally {
            draft = Optional.empty();
            if (!old.equals(store)) {
                old.closeImmediately();
            }
        }
    }

    private synchronized DatabaseDraft beginDraft(ItemFiles itemFiles) throws IOException {
        DatabaseDraft begun = itemFiles.beginDraft();
        draft = Optional.of(begun);
        return begun;
    }

    private synchronized void replaceBy(DatabaseDraft copy, ItemFiles itemFiles) throws IOException {
        if (!mayErase) {
            // The draft may be incomplete.
            return;
        }
        try {
            copy.copyChanged(items);
            itemFiles.replaceBy(copy);
        } finally {
            replacing.writeLock().lock();
            try {
                store = itemFiles.store();
                items = EmbeddedDatabaseSerializers.items(store);
            } finally {
                replacing.writeLock().unlock();
            }
        }
    }

    /** Ends {@link #eraseDeleted} after its current step, for good. */
    void stopErasing() {
        mayErase = false;
    }

    /** Waits for the writes that are being committed, and then closes the files. Later writes fail. */
    @Override
    public void close() {
        stopErasing();
        synchronized (erasing) {
            closeFiles();
        }
    }

    private synchronized void closeFiles() {
        if (closed) {
            return;
        }
        closed = true;
        files.ifPresentOrElse(opened -> opened.items().close(), store::closeImmediately);
    }

    private <T> T read(Function<MVMap<ItemKey, EncodedItem>, T> reader) {
        if (closed) {
            throw new StoreUnavailableException(Effect.NONE, "the item store is closed");
        }
        replacing.readLock().lock();
        try {
            return readPinned(reader);
        } finally {
            replacing.readLock().unlock();
        }
    }

    private <T> T readPinned(Function<MVMap<ItemKey, EncodedItem>, T> reader) {
        // pin the current version of the data, so that MVStore does not overwrite it during the read
        MVStore.TxCounter usage = store.registerVersionUsage();
        try {
            return reader.apply(items);
        } catch (MVStoreException e) {
            throw readFailure(e);
        } finally {
            store.deregisterVersionUsage(usage);
        }
    }

    private RuntimeException readFailure(MVStoreException failure) {
        if (files.isPresent() && !closed && failure.getErrorCode() == DataUtils.ERROR_FILE_CORRUPT) {
            return new DataDirectoryException(
                    new DamagedFileException(files.get().items().path(), "is damaged (" + failure.getMessage() + ")"));
        }
        return new StoreUnavailableException(Effect.NONE, "the item store cannot be read", failure);
    }

    private synchronized List<Supplier<ConditionalWriteResult<Item>>> commit(List<PendingItemWrite> group) {
        if (closed) {
            return failures(group, new StoreUnavailableException(Effect.NONE, "the item store is closed"));
        }
        PendingItemChanges changes = new PendingItemChanges(items);
        List<Supplier<ConditionalWriteResult<Item>>> results =
                group.stream().map(write -> evaluate(write, changes)).toList();
        try {
            memory.ifPresent(limit -> limit.addItems(changes.addedBytes()));
            writeJournal(changes);
        } catch (StoreUnavailableException e) {
            return failures(group, e);
        }
        try {
            changes.apply();
            draft.ifPresent(copy -> copy.changed(changes.keys()));
        } catch (RuntimeException | Error e) {
            // Some changes may be applied and others not. Close the store, so that readers cannot see this state.
            // Nothing is lost: the changes are in the journal file, and the next start replays it.
            closeImmediately();
            return failures(group, new StoreUnavailableException(Effect.UNKNOWN, "the item store has failed", e));
        }
        return results;
    }

    /**
     * Adds the write to the {@code changes} of the current group commit, if its conditions hold. The returned result
     * acknowledges the write, so pass it on only after the changes are stored.
     */
    private Supplier<ConditionalWriteResult<Item>> evaluate(PendingItemWrite write, PendingItemChanges changes) {
        ConditionalWriteResult<Item> outcome;
        try {
            outcome = write.evaluate().apply(changes.get(write.key()).map(EncodedItem::item));
            if (outcome instanceof ConditionalWriteResult.Applied<Item> applied) {
                ItemSize.check(write.key(), applied.item());
            }
        } catch (MVStoreException e) {
            return () -> {
                throw readFailure(e);
            };
        } catch (RuntimeException e) {
            // Throw later, and only to this write's caller. The other writes of the same commit must not fail.
            return () -> {
                throw e;
            };
        }
        if (outcome instanceof ConditionalWriteResult.Applied<Item> applied) {
            if (write.deletes()) {
                changes.delete(write.key());
            } else {
                changes.put(write.key(), EncodedItem.of(applied.item()));
            }
        }
        return () -> outcome;
    }

    /**
     * Writes changes to the journal and syncs it. Syncs the objects first, because the changed items can refer to them.
     *
     * @throws StoreUnavailableException if the disk is full or broken
     */
    private void writeJournal(PendingItemChanges changes) {
        if (files.isEmpty() || changes.isEmpty()) {
            return;
        }
        files.get().syncObjects().run();
        files.get().items().write(changes.encode());
    }

    private void closeImmediately() {
        stopErasing();
        closed = true;
        files.ifPresentOrElse(opened -> opened.items().closeImmediately(), store::closeImmediately);
    }

    private static List<Supplier<ConditionalWriteResult<Item>>> failures(
            List<PendingItemWrite> group, StoreUnavailableException failure) {
        Supplier<ConditionalWriteResult<Item>> supplier = () -> {
            throw new StoreUnavailableException(
                    failure.effect(), failure.kind(), String.valueOf(failure.getMessage()), failure);
        };
        return group.stream().map(_ -> supplier).toList();
    }

    /**
     * A write that waits to be committed. Concurrent writes are committed together, so that they share one fsync.
     *
     * @param deletes whether this write deletes the item
     * @param evaluate checks the conditions for the current item, and computes the result of the write
     */
    private record PendingItemWrite(
            ItemKey key, boolean deletes, Function<Optional<Item>, ConditionalWriteResult<Item>> evaluate) {}
}
