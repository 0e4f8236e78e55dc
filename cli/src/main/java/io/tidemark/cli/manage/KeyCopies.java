package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.manage.KeySearches.Found;
import io.tidemark.common.Bytes;
import io.tidemark.topic.DeadLetterNames;
import io.tidemark.wire.Copies;
import io.tidemark.wire.PartitionErasure;
import io.tidemark.wire.TableErasure;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Finds and erases a key in the Iceberg table and the dead letters of a topic. A dead letter can fail again, so each
 * dead-letter topic can have such copies too.
 *
 * @param commandFor returns the command that erases the key from a topic
 */
record KeyCopies(ApiClient api, String topic, Bytes key, PrintWriter err, UnaryOperator<String> commandFor) {
    /**
     * Stands for the origin of a record that is too large for HTTP, and whose headers therefore cannot be read. Such a
     * record may be a dead letter of this topic.
     */
    private static final String TOO_LARGE = "an unknown topic";

    /**
     * A topic whose records or Iceberg table may contain the key.
     *
     * @param partitions the partitions that have dead letters with the key, and no erasure request for it yet
     * @param origins the source topics whose rows are removed from the Iceberg table, or empty to remove all rows with
     *     the key
     */
    record Copy(String name, Set<Integer> partitions, boolean hasTable, Set<String> origins) {}

    /**
     * @param hasDeadLetterTopics whether the walk has seen a dead-letter topic; false if the topics could not be
     *     listed. If true, the command pauses between the tombstones and its final walk, so that dead letters in flight
     *     can arrive.
     * @param leftovers one message for each topic or table in which the key may remain
     */
    record Outcome(boolean hasDeadLetterTopics, List<String> leftovers) {}

    /**
     * The topics that may contain a copy of the key.
     *
     * @param hasHidden whether there are more such topics, which the caller does not have permission to see
     */
    private record Candidates(List<String> withTable, List<String> withDeadLetters, boolean hasHidden) {}

    /**
     * What a dead-letter topic has of the key.
     *
     * @param originsByPartition where the records came from that no erasure request covers yet
     * @param wasErased whether a partition has the tombstone of an erasure request for the key
     */
    private record KeyRecords(Map<Integer, Set<String>> originsByPartition, boolean wasErased) {}

    /**
     * Passes each copy to the action: first the topic itself, then its dead-letter topics, then their dead-letter
     * topics, and so on. A topic is searched only after the action has run for the topics whose dead letters it
     * receives.
     */
    Outcome walk(Consumer<Copy> action) {
        List<String> failures = new ArrayList<>();
        Set<String> visited = new HashSet<>();
        while (true) {
            // Each round lists the topics again, because a dead-letter topic is created when its first record is
            // written, which can happen at any time.
            Candidates candidates;
            try {
                candidates = listCandidates();
            } catch (CommandFailure e) {
                failures.add("The key may remain in the Iceberg table and the dead letters. " + e.getMessage());
                return new Outcome(/* hasDeadLetterTopics= */ false, failures);
            }
            Consumer<Copy> guarded = copy -> attempt(copy.name(), failures, () -> action.accept(copy));
            if (visited.isEmpty()) {
                visit(topic, Set.of(), candidates, visited, guarded);
            }
            // A search fails if it also finds dead letters from unrelated topics. That counts only in the last round,
            // because until then those topics can turn out to be copies too.
            List<String> failedSearches = new ArrayList<>();
            int visitedBefore = visited.size();
            for (String name : candidates.withDeadLetters()) {
                if (!visited.contains(name)) {
                    search(name, visited, failedSearches)
                            .ifPresent(partitions -> visit(name, partitions, candidates, visited, guarded));
                }
            }
            if (visited.size() == visitedBefore) {
                if (candidates.hasHidden()) {
                    failures.add("The key may remain in dead letters that you cannot access."
                            + " You need read and delete permissions for the topics that begin with \"dlq.\" or \""
                            + topic + ".\".");
                }
                failures.addAll(failedSearches);
                failures.addAll(visitOtherTables(candidates, visited, action));
                return new Outcome(!candidates.withDeadLetters().isEmpty(), failures);
            }
        }
    }

    private Candidates listCandidates() {
        Copies copies = api.get(ApiCall.topicPath(topic) + "/copies", Copies.class);
        return new Candidates(copies.topicsWithTable(), copies.deadLetterTopics(), copies.hiddenDeadLetterTopics() > 0);
    }

    private void visit(
            String name, Set<Integer> partitions, Candidates candidates, Set<String> visited, Consumer<Copy> action) {
        visited.add(name);
        action.accept(new Copy(name, partitions, candidates.withTable().contains(name) && !isShared(name), Set.of()));
    }

    /**
     * Handles the Iceberg tables of dead-letter topics that are shared or have been deleted. Returns a message for each
     * table in which the key may remain.
     */
    private List<String> visitOtherTables(Candidates candidates, Set<String> origins, Consumer<Copy> action) {
        List<String> failures = new ArrayList<>();
        for (String name : candidates.withTable()) {
            if (!candidates.withDeadLetters().contains(name) && DeadLetterNames.descendsFrom(name, topic)) {
                failures.add("The key may remain in the table of the deleted topic " + name
                        + ". Drop that table, or recreate the topic. Then repeat this command.");
            } else if (isShared(name)) {
                try {
                    action.accept(new Copy(name, Set.of(), true, origins));
                } catch (CommandFailure e) {
                    failures.add("The key may remain in the table of " + name + ". " + e.getMessage());
                }
            }
        }
        return failures;
    }

    /** Works like {@link #partitionsToErase}, but turns a failure into a message in {@code leftovers}. */
    private Optional<Set<Integer>> search(String name, Set<String> sources, List<String> leftovers) {
        try {
            return partitionsToErase(name, sources);
        } catch (CommandFailure e) {
            leftovers.add(leftoverIn(name, e));
            return Optional.empty();
        }
    }

    /**
     * Searches a dead-letter topic for the key, and returns the partitions that have dead letters from the source
     * topics. Returns empty if the topic is not a copy.
     *
     * <p>A topic with no record of the key left to erase still counts as a copy, with no partitions, if it belongs to a
     * subscription of this topic, or if an earlier run has erased the key there. The reason is that its Iceberg table
     * and its own dead letters can still contain the key.
     *
     * @throws CommandFailure if erasing the dead letters would also erase records that came from elsewhere
     */
    private Optional<Set<Integer>> partitionsToErase(String name, Set<String> sources) {
        KeyRecords found = findRecords(name);
        Set<String> origins = new TreeSet<>();
        found.originsByPartition().values().forEach(origins::addAll);
        if (origins.isEmpty()) {
            boolean isRelated = found.wasErased() || DeadLetterNames.descendsFrom(name, topic);
            return isRelated ? Optional.of(Set.of()) : Optional.empty();
        }
        boolean mayHaveRecordsFromSources =
                origins.contains(TOO_LARGE) || origins.stream().anyMatch(sources::contains);
        if (!mayHaveRecordsFromSources) {
            return Optional.empty();
        }
        // A record that names this very topic as its origin is a copy of another record in it, so it adds no source.
        List<String> unrelated = origins.stream()
                .filter(origin -> !sources.contains(origin) && !origin.equals(name))
                .toList();
        if (!unrelated.isEmpty()) {
            throw new CommandFailure(
                    "That topic also has records with this key from " + String.join(", ", unrelated) + ".");
        }
        return Optional.of(found.originsByPartition().keySet());
    }

    private KeyRecords findRecords(String name) {
        Map<Integer, Set<String>> origins = new TreeMap<>();
        Set<Integer> erasedPartitions = new HashSet<>();
        new KeySearches(api, name, err).all(KeyCounts.exactly(key), record -> {
            if (!isPlainTombstone(record)) {
                origins.computeIfAbsent(record.partition(), _ -> new HashSet<>())
                        .add(originOf(record));
            } else if (KeyCounts.hasErasureRequest(api, name, record.partition(), record.offset())) {
                // A partition's records arrive in offset order, so this erasure covers all that were seen so far.
                origins.remove(record.partition());
                erasedPartitions.add(record.partition());
            }
        });
        return new KeyRecords(origins, !erasedPartitions.isEmpty());
    }

    /** Returns whether the record is a tombstone that was written to its topic directly, not as a dead letter. */
    private static boolean isPlainTombstone(Found record) {
        return !record.hasValue() && record.origin().isEmpty();
    }

    private static String originOf(Found record) {
        return record.isTooLarge() ? TOO_LARGE : record.origin().orElse("other writers");
    }

    /**
     * Returns whether this is the dead-letter topic of a queue's group, which any topic can write to. Its Iceberg table
     * can contain dead letters of any topic, including dead letters that retention has deleted from the topic.
     */
    private boolean isShared(String name) {
        return DeadLetterNames.isForQueues(name) && !name.equals(topic) && !DeadLetterNames.descendsFrom(name, topic);
    }

    /** Call this after the erasure requests are stored. From then on, no record of the key becomes a dead letter. */
    Outcome erase(Consumer<String> report) {
        return walk(copy -> {
            copy.partitions.forEach(partition ->
                    send(copy.name, StrictJsonMapper.object().put("partition_id", partition), PartitionErasure.class));
            if (!copy.partitions.isEmpty()) {
                report.accept("Maintenance will also remove the key's dead letters from " + copy.name + ".");
            }
            if (copy.hasTable) {
                ObjectNode body = StrictJsonMapper.object().put("table", true);
                copy.origins.forEach(origin -> body.withArrayProperty("origins").add(origin));
                send(copy.name, body, TableErasure.class);
                report.accept("The next updates of the table of " + copy.name + " will remove " + rowsOf(copy) + ".");
            }
        });
    }

    /** Returns a description of what an erasure would remove from a copy, for the confirmation prompt. */
    List<String> describe(Copy copy) {
        List<String> parts = new ArrayList<>();
        if (!copy.partitions().isEmpty()) {
            parts.add("the key's dead letters in " + copy.name());
        }
        if (copy.hasTable()) {
            parts.add(rowsOf(copy) + " in the table of " + copy.name());
        }
        return parts;
    }

    private String rowsOf(Copy copy) {
        return copy.origins.isEmpty() ? "the key's rows" : "any rows of the key that came from " + topic;
    }

    private void attempt(String name, List<String> leftovers, Runnable step) {
        try {
            step.run();
        } catch (CommandFailure e) {
            leftovers.add(leftoverIn(name, e));
        }
    }

    private String leftoverIn(String name, CommandFailure failure) {
        String location = name.equals(topic) ? "the table of " + name : name;
        return "The key may remain in " + location + ". " + failure.getMessage()
                + " To erase all of the key's records there, run: " + commandFor.apply(name);
    }

    /** Sends an erasure request. Sending it twice does no harm, so it is retried without an idempotency key. */
    <T extends Record> T send(String name, ObjectNode body, Class<T> response) {
        body.putObject("key").put("type", "BINARY").put("data", key.toByteArray());
        return api.call(
                ApiCall.json("POST", ApiCall.topicPath(name) + "/keys:erase", body)
                        .repeatable(),
                response);
    }
}
