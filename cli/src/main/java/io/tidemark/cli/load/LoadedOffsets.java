package io.tidemark.cli.load;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.client.page.ReadRecord;
import java.util.List;

/**
 * How far the loaded exports reach in their source. The note of each export carries this on. It has the source's
 * {@code ends}, and the topic's offsets {@code since} which only exports have written. If the topic's ends do not add up to
 * the {@code total}, there was another writer.
 */
record LoadedOffsets(ObjectNode json) {
    /** Returns whether no loaded export can have had one of these records. */
    boolean areBefore(InputSummary records) {
        return json.has("ends")
                && records.hasPlaces()
                && records.offsets().entrySet().stream()
                        .allMatch(range -> range.getValue().getMin()
                                >= json.at("/ends/" + range.getKey()).asLong());
    }

    /** Returns the state for a topic that has these ends, and then gets so many records. */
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

    ObjectNode noteFor(Part part, InputSummary records) {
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
