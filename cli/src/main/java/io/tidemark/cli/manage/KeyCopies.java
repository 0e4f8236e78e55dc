package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.common.Bytes;
import io.tidemark.topic.DeadLetterNames;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Finds and erases a key in the table and the dead letters of a topic, and in the tables and letters of those letters.
 *
 * @param commandFor returns the command that erases the key from a topic
 */
record KeyCopies(ApiClient api, String topic, Bytes key, PrintWriter err, UnaryOperator<String> commandFor) {
    /** The origin of a record that is too large for HTTP. It may be a letter of this topic. */
    private static final String TOO_LARGE = "an unknown topic";

    /**
     * @param partitions those with letters of the key that have no order yet
     * @param origins the topics whose rows leave the table; empty for all
     */
    record Copy(String name, Set<Integer> partitions, boolean hasTable, Set<String> origins) {}

    /**
     * @param hasLetterTopics whether a queue or a subscription can be writing a letter
     * @param leftovers a sentence for each place in which the key can stay
     */
    record Outcome(boolean hasLetterTopics, List<String> leftovers) {}

    /** Passes on the topic, then the topics with its letters, and then those with letters of these, each after its search. */
    Outcome walk(Consumer<Copy> action) {
        List<String> failures = new ArrayList<>();
        Set<String> followed = new HashSet<>();
        while (true) {
            JsonNode copies;
            try {
                copies = api.json(ApiCall.get(ApiCall.topicPath(topic) + "/copies"));
            } catch (CommandFailure e) {
                failures.add("The key can stay in the table and the dead letters. " + e.getMessage());
                return new Outcome(false, failures);
            }
            List<String> tables = copies.path("topics_with_table")
                    .valueStream()
                    .map(JsonNode::asText)
                    .toList();
            List<String> names = copies.path("dead_letter_topics")
                    .valueStream()
                    .map(JsonNode::asText)
                    .toList();
            List<String> leftovers = new ArrayList<>();
            int before = followed.size();
            for (String name : Stream.concat(Stream.of(topic), names.stream())
                    .filter(each -> !followed.contains(each))
                    .toList()) {
                Optional<Set<Integer>> partitions =
                        name.equals(topic) ? Optional.of(Set.of()) : search(name, followed, leftovers);
                if (partitions.isPresent() && followed.add(name)) {
                    Copy copy = new Copy(name, partitions.get(), tables.contains(name) && !isShared(name), Set.of());
                    attempt(name, failures, () -> action.accept(copy));
                }
            }
            // Letters of the topic itself are all found in the first round.
            if (followed.size() == Math.max(before, 1)) {
                if (copies.path("hidden_dead_letter_topics").asInt() > 0) {
                    failures.add("The key can stay in dead letters that you may not see. You need the rights to read"
                            + " and delete for the topics that begin with \"dlq.\" or \"" + topic + ".\".");
                }
                failures.addAll(leftovers);
                for (String name : tables) {
                    if (!names.contains(name) && DeadLetterNames.descendsFrom(name, topic)) {
                        failures.add("The key can stay in the table of the deleted topic " + name
                                + ". Drop that table, or create that topic again. Then repeat this command.");
                    } else if (isShared(name)) {
                        try {
                            action.accept(new Copy(name, Set.of(), true, followed));
                        } catch (CommandFailure e) {
                            failures.add("The key can stay in the table of " + name + ". " + e.getMessage());
                        }
                    }
                }
                return new Outcome(!names.isEmpty(), failures);
            }
        }
    }

    /**
     * Returns the partitions with letters of the sources, or empty if the topic is none of their copies. It is also a copy without
     * such letters, if it belongs to a subscription of the topic, or if an erasure of the key has begun in it.
     */
    private Optional<Set<Integer>> search(String name, Set<String> sources, List<String> leftovers) {
        Map<Integer, Set<String>> origins = new TreeMap<>();
        Set<String> others = new TreeSet<>();
        AtomicBoolean isCopy = new AtomicBoolean();
        attempt(name, leftovers, () -> {
            new KeySearches(api, name, err).all(KeyCounts.exactly(key), record -> {
                String origin =
                        record.key().isEmpty() ? TOO_LARGE : record.origin().orElse("other writers");
                if (record.hasValue() || record.origin().isPresent()) {
                    origins.computeIfAbsent(record.partition(), any -> new HashSet<>())
                            .add(origin);
                } else if (KeyCounts.hasOrder(api, name, record.partition(), record.offset())) {
                    origins.put(record.partition(), new HashSet<>());
                }
            });
            origins.values().forEach(others::addAll);
            boolean hasOurs = others.removeAll(sources) || others.contains(TOO_LARGE);
            others.remove(name);
            if (hasOurs && !others.isEmpty()) {
                throw new CommandFailure("It also has records from " + String.join(", ", others) + " there.");
            }
            boolean isOurs = !origins.isEmpty() || DeadLetterNames.descendsFrom(name, topic);
            origins.values().removeIf(Set::isEmpty);
            isCopy.set(hasOurs || (isOurs && origins.isEmpty()));
        });
        return Optional.of(origins.keySet()).filter(any -> isCopy.get());
    }

    /** The table of such a topic can have letters of any topic, also those that its own topic has lost. */
    private boolean isShared(String name) {
        return DeadLetterNames.isForQueues(name) && !name.equals(topic) && !DeadLetterNames.descendsFrom(name, topic);
    }

    /** Call this when the topic has its orders, which stop new letters. */
    Outcome erase(Consumer<String> report) {
        return walk(copy -> {
            copy.partitions.forEach(
                    partition -> send(copy.name, StrictJsonMapper.object().put("partition_id", partition)));
            if (!copy.partitions.isEmpty()) {
                report.accept("Maintenance removes the key's dead letters from " + copy.name + " too.");
            }
            if (copy.hasTable) {
                ObjectNode body = StrictJsonMapper.object().put("table", true);
                copy.origins.forEach(origin -> body.withArrayProperty("origins").add(origin));
                send(copy.name, body);
                report.accept("The table of " + copy.name + " loses " + rowsOf(copy) + " in its next runs.");
            }
        });
    }

    String rowsOf(Copy copy) {
        return copy.origins.isEmpty() ? "the key's rows" : "any rows of the key that came from " + topic;
    }

    private void attempt(String name, List<String> leftovers, Runnable step) {
        try {
            step.run();
        } catch (CommandFailure e) {
            String place = name.equals(topic) ? "the table of " + name : name;
            leftovers.add("The key can stay in " + place + ". " + e.getMessage()
                    + " To erase all its records there, run: " + commandFor.apply(name));
        }
    }

    /** A second order does no harm, so the request needs no idempotency key. */
    JsonNode send(String name, ObjectNode body) {
        body.putObject("key").put("type", "BINARY").put("data", key.toByteArray());
        return api.json(ApiCall.json("POST", ApiCall.topicPath(name) + "/keys:erase", body)
                .repeatable());
    }
}
