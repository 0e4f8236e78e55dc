package io.tidemark.sweep;

import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanNotesItem;
import io.tidemark.layout.OrphanNotesItem.Note;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored notes for one page of the bucket's listing. Each sweep has other pages, so it replaces the items inside each page
 * with one at its end. A note stays true, and a lost one only keeps its object longer. So no write needs a condition. Used by
 * one thread.
 */
public final class OrphanNotes {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanNotes.class);

    private final ItemStore items;
    private final String tableId;
    private final ItemKey end;
    private final Map<ObjectId, Note> notes = new HashMap<>();
    private final List<ItemKey> inside = new ArrayList<>();

    private OrphanNotes(ItemStore items, String tableId, String lastKey) {
        this.items = items;
        this.tableId = tableId;
        this.end = OrphanNotesItem.key(lastKey);
    }

    /** Reads the notes of these objects. Their keys are above {@code afterKey}, and not above {@code lastKey}. */
    public static OrphanNotes read(
            ItemStore items, String tableId, String afterKey, String lastKey, Set<ObjectId> objects) {
        OrphanNotes page = new OrphanNotes(items, tableId, lastKey);
        ItemIterator stored = new ItemIterator(items, OrphanNotesItem.after(afterKey));
        for (int order = -1; order < 0 && stored.hasNext(); ) {
            ItemQueryResult.ItemWithKey entry = stored.next();
            page.add(entry, objects);
            order = entry.key().sortKey().compareTo(lastKey);
            if (order <= 0) {
                page.inside.add(entry.key());
            }
        }
        return page;
    }

    private void add(ItemQueryResult.ItemWithKey entry, Set<ObjectId> objects) {
        try {
            OrphanNotesItem item = OrphanNotesItem.decode(entry.item());
            for (Note note : item.notes()) {
                if (item.tableId().equals(tableId) && objects.contains(note.object())) {
                    notes.merge(note.object(), note, BinaryOperator.maxBy(Comparator.comparingLong(Note::sinceMs)));
                }
            }
        } catch (UnreadableItemException e) {
            LOG.warn(
                    "cannot read the sweep's notes, so the grace period of their orphans starts again,"
                            + " key={} reason={}",
                    entry.key(),
                    e.getMessage());
        }
    }

    public Optional<Note> of(ObjectId object) {
        return Optional.ofNullable(notes.get(object));
    }

    void replace(List<Note> next) {
        if (!next.isEmpty()) {
            items.put(end, new OrphanNotesItem(tableId, next).encode(), List.of());
            inside.remove(end);
        }
        inside.forEach(key -> items.delete(key, List.of()));
    }
}
