package io.tidemark.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The condition of a request.
 *
 * @param partition empty lets the key choose it
 */
record Condition(ObjectNode fields, Optional<Integer> partition) {
    /** What a program has given to {@code unlessChanged}. */
    interface Basis {
        /** @throws IllegalArgumentException if this cannot vouch for that write */
        Condition conditionFor(Target target);

        /** Notes that the write is stored, or that the program must read again. */
        default void settle() {}
    }

    /** What the records of a write name. Keys are in base64, and empty stands for a record without one. */
    record Target(String topic, Set<Optional<String>> keys, Set<Integer> partitions) {
        Optional<Integer> partition(Optional<Integer> wanted) {
            List<Integer> named = Stream.concat(partitions.stream(), wanted.stream())
                    .distinct()
                    .toList();
            if (named.size() > 1) {
                throw new IllegalArgumentException(
                        "A condition covers one partition, but the write goes to another one."
                                + " Omit the partition from the write.");
            }
            return named.stream().findFirst();
        }
    }

    /** The offset of the last record that the program has seen. */
    record LastSeen(long offset) implements Basis {
        LastSeen {
            if (offset < -1) {
                throw new IllegalArgumentException(
                        "Pass the last offset that you have seen, or -1 if you have seen none.");
            }
        }

        @Override
        public Condition conditionFor(Target target) {
            boolean lacksKey = target.keys().contains(Optional.empty());
            Optional<Integer> chosen = target.partition(Optional.empty());
            if (lacksKey && chosen.isEmpty()) {
                throw new IllegalArgumentException("With an offset in unlessChanged, specify a key or a partition.");
            }
            ObjectNode fields = Json.object().put("scope", lacksKey ? "partition" : "key");
            return new Condition(fields.put("end_offset", offset + 1), chosen);
        }
    }
}
