package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.client.page.ReadRecord;
import java.util.List;

/**
 * Tracks which offsets of the source topic the loaded exports have covered, so that a new record that equals an old one
 * is not mistaken for a duplicate. The checkpoint of each export stores this state, which has three fields:
 *
 * <ul>
 *   <li>{@code ends}: for each source partition, the offset after the last loaded record.
 *   <li>{@code since}: for each target partition, the offset from which only loads of exports have written to it.
 *   <li>{@code total}: the expected sum of the target's end offsets. If the actual sum differs, another producer has
 *       written to the topic, and {@code since} moves to the current end offsets.
 * </ul>
 */
record LoadedOffsets(ObjectNode json) {
    /** Returns whether all these records come after the loaded source offsets, so that none of them has been loaded. */
    boolean areBefore(InputSummary records) {
        return json.has("ends")
                && records.hasPositions()
                && records.offsets().entrySet().stream()
                        .allMatch(range -> range.getValue().getMin()
                                >= json.at("/ends/" + range.getKey()).asLong());
    }

    /** Returns the state after this number of records has been written to a target topic with these end offsets. */
    LoadedOffsets at(List<Long> topicEnds, long records) {
        ObjectNode next = json.deepCopy();
        long total = topicEnds.stream().mapToLong(end -> end).sum();
        if (json.path("total").asLong(-1) != total) {
            topicEnds.forEach(next.putArray("since")::add);
        }
        return new LoadedOffsets(next.put("total", total + records));
    }

    boolean cover(ReadRecord stored) {
        return stored.offset() >= json.at("/since/" + stored.partition()).asLong();
    }

    ObjectNode checkpointFor(Part part, InputSummary records) {
        ObjectNode next = at(part.producer().startOffsets(), records.records()).json();
        ObjectNode ends = next.withObjectProperty("ends");
        records.offsets()
                .forEach((partition, range) -> ends.put(
                        partition.toString(),
                        Math.max(
                                range.getMax() + 1,
                                ends.path(partition.toString()).asLong())));
        return next;
    }
}
