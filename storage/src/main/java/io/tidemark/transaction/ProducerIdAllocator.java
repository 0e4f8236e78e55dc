package io.tidemark.transaction;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemStore;
import java.util.List;

/**
 * Allocator of unique ids for producers without a transactional id. Thread-safe.
 *
 * <p>Reserves 1,000 ids at a time by increasing a counter in the store. If the store's response is lost, these ids stay
 * unused, and the next call reserves new ones. So no id is issued twice.
 */
final class ProducerIdAllocator {
    private final ItemStore items;
    private long next;
    private long end;

    ProducerIdAllocator(ItemStore items) {
        this.items = items;
    }

    /**
     * Returns a producer id that no other producer has.
     *
     * @throws io.tidemark.store.StoreUnavailableException if a new block of ids is needed and cannot be reserved
     */
    synchronized long take() {
        if (next == end) {
            ProducerIdBlock block = reserveBlock();
            next = block.begin();
            end = block.end();
        }
        return next++;
    }

    /**
     * Drops the producer ids that this process has reserved, but not used. Call this after the process was restored
     * from a snapshot (AWS Lambda SnapStart). Other processes from the same snapshot would otherwise use the same ids.
     */
    synchronized void dropBlock() {
        next = end;
    }

    private ProducerIdBlock reserveBlock() {
        return switch (items.update(ProducerIdBlock.key(), ProducerIdBlock.take())) {
            case ConditionalWriteResult.Applied(var item) -> ProducerIdBlock.decode(item);
            case ConditionalWriteResult.ConditionFailed(var current) -> {
                // The item that counts producer ids is either missing or has an unsupported format version.
                // If it exists, decode() throws an error about the version. Otherwise create the item.
                current.ifPresent(ProducerIdBlock::decode);
                yield reserveFirstBlock();
            }
        };
    }

    private ProducerIdBlock reserveFirstBlock() {
        ProducerIdBlock first = ProducerIdBlock.first();
        if (items.put(ProducerIdBlock.key(), first.encode(), List.of(ItemFormatVersion.absentCondition()))
                instanceof ConditionalWriteResult.Applied) {
            return first;
        }
        // Another process has just created the item that counts producer ids. Try again to reserve ids from it.
        if (items.update(ProducerIdBlock.key(), ProducerIdBlock.take())
                instanceof ConditionalWriteResult.Applied<Item> applied) {
            return ProducerIdBlock.decode(applied.item());
        }
        throw new IllegalStateException("the counter of producer ids was created and then deleted by another process");
    }
}
