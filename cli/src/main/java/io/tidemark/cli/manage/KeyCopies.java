package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.record.Bytes;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Finds and erases a key in the table and the dead letters of a topic, and in the tables and letters of those letters.
 *
 * @param commandFor returns the command that erases the key from a topic
 */
record KeyCopies(ApiClient api, String topic, Bytes key, PrintWriter err, UnaryOperator<String> commandFor) {
    /** The origin of a record that is too large for HTTP. It may be a letter of this topic. */
    private static final String TOO_LARGE = "an unknown topic";

    /**
     * @param letters the partitions with letters that can be erased, by their topic
     * @param leftovers a sentence for each place in which the key can stay
     */
    record Found(boolean hasTable, Map<String, Set<Integer>> letters, List<String> leftovers) {}

    /** @param sources the topics whose letters are wanted */
    Found search(Set<String> sources) {
        JsonNode copies;
        try {
            copies = api.json(ApiCall.get(ApiCall.topicPath(topic) + "/copies"));
        } catch (CommandFailure e) {
            return new Found(
                    false, Map.of(), List.of("The key can stay in the table and the dead letters. " + e.getMessage()));
        }
        Found found = new Found(copies.path("has_table").asBoolean(), new TreeMap<>(), new ArrayList<>());
        if (copies.path("hidden_dead_letter_topics").asInt() > 0) {
            found.leftovers.add("The key can stay in dead letters that you may not see. You need the rights to read"
                    + " and delete for the topics that begin with \"dlq.\" or \"" + topic + ".\".");
        }
        for (JsonNode name : copies.path("dead_letter_topics")) {
            if (!sources.contains(name.asText())) {
                attempt(name.asText(), found.leftovers, () -> search(name.asText(), sources, found));
            }
        }
        return found;
    }

    private void search(String name, Set<String> sources, Found found) {
        Map<Integer, Set<String>> origins = new TreeMap<>();
        new KeySearches(api, name, err).all(KeyCounts.exactly(key), record -> {
            String origin = record.key().isEmpty() ? TOO_LARGE : record.origin().orElse("other writers");
            if (record.hasValue() || record.origin().isPresent()) {
                origins.computeIfAbsent(record.partition(), any -> new HashSet<>())
                        .add(origin);
            } else if (KeyCounts.hasOrder(api, name, record.partition(), record.offset())) {
                origins.remove(record.partition());
            }
        });
        Set<String> others = new TreeSet<>();
        origins.values().forEach(others::addAll);
        others.remove(name);
        if (others.removeAll(sources) || others.contains(TOO_LARGE)) {
            if (!others.isEmpty()) {
                throw new CommandFailure("It also has records from " + String.join(", ", others) + " there.");
            }
            found.letters.put(name, origins.keySet());
        }
    }

    /** Call this when the topic has its orders, which stop new letters. Returns the leftovers. */
    List<String> erase(Consumer<String> report) {
        List<String> leftovers = new ArrayList<>();
        Set<String> erased = new HashSet<>();
        Found found = new Found(false, Map.of(topic, Set.of()), List.of());
        for (; erased.addAll(found.letters.keySet()); found = search(erased)) {
            found.letters.forEach((name, partitions) -> attempt(name, leftovers, () -> {
                partitions.forEach(
                        partition -> send(name, StrictJsonMapper.object().put("partition_id", partition)));
                if (!partitions.isEmpty()) {
                    report.accept("Maintenance removes the key's dead letters from " + name + " too.");
                }
                if (send(name, StrictJsonMapper.object().put("table", true))
                        .path("has_table")
                        .asBoolean()) {
                    report.accept("The table of " + name + " loses the key's rows in its next runs.");
                }
            }));
        }
        leftovers.addAll(found.leftovers);
        return leftovers;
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
