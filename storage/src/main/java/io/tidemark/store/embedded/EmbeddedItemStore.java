package io.tidemark.store.embedded;

import io.tidemark.concurrent.ConcurrentWriteBatcher;
import io.tidemark.record.Bytes;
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
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.EmbeddedDatabaseSerializers.EncodedItem;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import io.tidemark.store.embedded.objects.StoreMemoryLimiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedItemStore.class);
    private static final String MAP = "items";
    static final String JOURNAL_SUFFIX = ".writes";
    private static final int STORE_VERSION = 3;

    /** If less than this percentage of the database file is in use, each checkpoint defragments a part of the file. */
    private static final int COMPACTION_FILL_PERCENT = 60;

    private static final int COMPACTION_BYTES = 2 * 1024 * 1024;

    private final MVStore store;
    private final MVMap<ItemKey, EncodedItem> items;
    private final Optional<Files> files;

    /** The memory limit of an in-memory store; empty for a store on disk. */
    private final Optional<StoreMemoryLimiter> memory;

    private final ConcurrentWriteBatcher<PendingItemWrite, ConditionalWriteResult<Item>> writes =
            new ConcurrentWriteBatcher<>(this::commit);
    private volatile boolean closed;

    private record Files(CrashSafeMvStoreFile database, Journal journal, Runnable syncObjects) {}

    private EmbeddedItemStore(MVStore.Builder builder, Optional<Files> files, Optional<StoreMemoryLimiter> memory) {
        this.files = files;
        this.memory = memory;
        this.store = builder.autoCommitDisabled().open();
        // Let MVStore reuse the file space of old data at once. By default it waits, in case the newer data is not on
        // disk yet. That is not needed here, because a checkpoint reaches the disk completely or not at all.
        store.setRetentionTime(0);
        checkVersion();
        this.items = store.openMap(MAP, EmbeddedDatabaseSerializers.map());
    }

    /**
     * Opens the item store in local files. Creates them if they do not exist.
     *
     * @param syncObjects fsyncs the object store. Called before a write is confirmed, because items can refer to new
     *     objects.
     * @throws DataDirectoryException if the files cannot be read or written, if they are damaged, or if a newer release
     *     wrote them
     */
    public static EmbeddedItemStore open(Path file, Runnable syncObjects) {
        try {
            UninterruptibleFile journal = new UninterruptibleFile(Path.of(file + JOURNAL_SUFFIX));
            return open(CrashSafeFileSystem.name(file), new Journal(journal, Journal.MAX_BYTES), syncObjects);
        } catch (IOException e) {
            throw new DataDirectoryException("cannot open item file " + file + JOURNAL_SUFFIX + ": " + e, e);
        }
    }

    static EmbeddedItemStore open(String fileName, Journal journal, Runnable syncObjects) {
        try {
            CrashSafeMvStoreFile database = CrashSafeMvStoreFile.open(fileName);
            EmbeddedItemStore opened = new EmbeddedItemStore(
                    new MVStore.Builder().adoptFileStore(database),
                    Optional.of(new Files(database, journal, syncObjects)),
                    Optional.empty());
            opened.restore(journal);
            return opened;
        } catch (MVStoreException | IllegalStateException | UncheckedIOException e) {
            throw new DataDirectoryException("cannot open item file " + fileName + ": " + e.getMessage(), e);
        }
    }

    public static EmbeddedItemStore inMemory(StoreMemoryLimiter memory) {
        return new EmbeddedItemStore(new MVStore.Builder(), Optional.empty(), Optional.of(memory));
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

    /** Waits for the writes that are being committed, and then closes the files. Later writes fail. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        try {
            checkpoint();
            closed = true;
            // Pass 0 to skip MVStore's file compaction on close. That compaction can throw an AssertionError.
            store.close(0);
            closeJournal();
        } catch (IOException | UncheckedIOException | MVStoreException e) {
            LOG.warn("could not write the item file when closing it; no acknowledged write is lost", e);
            closeImmediately();
        }
    }

    private void checkVersion() {
        int version = store.getStoreVersion();
        if (version > STORE_VERSION) {
            store.closeImmediately();
            throw new IllegalStateException(
                    "the file has version " + version + ", but this program supports only version " + STORE_VERSION);
        }
        if (version < STORE_VERSION) {
            store.setStoreVersion(STORE_VERSION);
        }
    }

    /** Replays the journal, which contains the writes since the last checkpoint. */
    private void restore(Journal journal) {
        try {
            journal.readAll(entry -> {
                PendingItemChanges changes = new PendingItemChanges(items);
                changes.decode(entry);
                changes.apply();
            });
            checkpoint();
        } catch (IOException e) {
            closeImmediately();
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            closeImmediately();
            throw e;
        }
    }

    private <T> T read(Function<MVMap<ItemKey, EncodedItem>, T> reader) {
        if (closed) {
            throw new StoreUnavailableException(Effect.NONE, "the item store is closed");
        }
        // pin the current version of the data, so that MVStore does not overwrite it during the read
        MVStore.TxCounter usage = store.registerVersionUsage();
        try {
            return reader.apply(items);
        } catch (MVStoreException e) {
            throw new StoreUnavailableException(Effect.NONE, "the item store cannot be read", e);
        } finally {
            store.deregisterVersionUsage(usage);
        }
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
    private static Supplier<ConditionalWriteResult<Item>> evaluate(PendingItemWrite write, PendingItemChanges changes) {
        ConditionalWriteResult<Item> outcome;
        try {
            outcome = write.evaluate().apply(changes.get(write.key()).map(EncodedItem::item));
            if (outcome instanceof ConditionalWriteResult.Applied<Item> applied) {
                ItemSize.check(write.key(), applied.item());
            }
        } catch (MVStoreException e) {
            return () -> {
                throw new StoreUnavailableException(Effect.NONE, "the item store cannot be read", e);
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
        Journal journal = files.get().journal();
        Effect effect = Effect.NONE;
        try {
            Bytes entry = changes.encode();
            if (!journal.hasRoomFor(entry)) {
                checkpoint();
            }
            journal.write(entry);
            effect = Effect.UNKNOWN;
            journal.sync();
        } catch (IOException | UncheckedIOException | MVStoreException e) {
            String file = files.get().database().getFileName();
            throw new StoreUnavailableException(
                    effect, Kind.DISK, "cannot write item file " + file + ": " + e.getMessage(), e);
        }
    }

    /**
     * Writes all changes to the database file, and clears the journal. If this fails, the changes stay in memory and in
     * the journal.
     */
    private void checkpoint() throws IOException {
        if (files.isEmpty()) {
            return;
        }
        store.commit();
        files.get().database().flush();
        files.get().journal().clear();
        store.compact(COMPACTION_FILL_PERCENT, COMPACTION_BYTES);
    }

    private void closeImmediately() {
        closed = true;
        store.closeImmediately();
        closeJournal();
    }

    private void closeJournal() {
        try {
            if (files.isPresent()) {
                files.get().journal().close();
            }
        } catch (IOException e) {
            LOG.warn("could not close the journal of the item file", e);
        }
    }

    private static List<Supplier<ConditionalWriteResult<Item>>> failures(
            List<PendingItemWrite> group, StoreUnavailableException failure) {
        Supplier<ConditionalWriteResult<Item>> supplier = () -> {
            throw new StoreUnavailableException(
                    failure.effect(), failure.kind(), String.valueOf(failure.getMessage()), failure);
        };
        return group.stream().map(write -> supplier).toList();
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
