package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.record.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What a topic has of one key and of its other spellings, also in open and aborted transactions. */
final class KeyCounts {
    private static final int PAGE_RECORDS = 5_000;
    private static final String JSON_STRING = "\"(?:[^\"\\\\]|\\\\.)*+\"";

    private final ApiClient api;
    private final String topic;
    private final boolean needsOrders;
    private final Map<Bytes, SortedMap<Integer, InPartition>> keys = new LinkedHashMap<>();
    private final Map<Bytes, String> spellings = new LinkedHashMap<>();

    /** The binary spellings that are also the text of another number, as 12592 in two bytes is the text 10. */
    private final Set<Bytes> lookalikes = new HashSet<>();

    private final Set<String> unread = new HashSet<>();

    /** The records of one key in one partition. */
    record InPartition(long records, boolean hasValue, long lastOffset, boolean endsWithTombstone) {
        static InPartition of(JsonNode record) {
            boolean hasValue = record.path("value").hasNonNull("data") || record.has("too_large");
            return new InPartition(1, hasValue, record.path("offset").asLong(), !hasValue);
        }

        InPartition plus(InPartition later) {
            return new InPartition(
                    records + later.records, hasValue || later.hasValue, later.lastOffset, later.endsWithTombstone);
        }
    }

    /**
     * @param needsOrders whether a tombstone erases only together with an order
     * @throws CommandFailure if a part of the topic was not searched
     */
    KeyCounts(ApiClient api, String topic, Bytes key, boolean needsOrders) {
        this.needsOrders = needsOrders;
        this.api = api;
        this.topic = topic;
        StrictUtf8Codec.decode(key.toByteArray()).ifPresent(text -> {
            read(query().put("key", text), record -> {
                if (record.has("too_large")) {
                    unread.add(place(record));
                } else {
                    count(
                            Bytes.wrap(Base64.getDecoder()
                                    .decode(record.at("/key/data").asText())),
                            record);
                }
            });
            otherSpacings(text).forEach(other -> countExactly(Bytes.utf8(other)));
            keys.keySet().forEach(other -> spellings.put(other, "Another spelling"));
            BinarySpellings.of(text).forEach((other, name) -> {
                countExactly(other);
                if (StrictUtf8Codec.decode(other.toByteArray()).orElse("").matches("\\d+")) {
                    lookalikes.add(other);
                }
                spellings.put(
                        other,
                        lookalikes.contains(other)
                                ? "Probably another person, whose key has the bytes of this one as " + name + ","
                                : "Another spelling, " + name + ",");
            });
        });
        countExactly(key);
        spellings.keySet().removeIf(other -> other.equals(key) || !keys.containsKey(other));
    }

    /** Returns a JSON object or array without spaces, and with those of Python. Leaves out the key itself. */
    static List<String> otherSpacings(String key) {
        if (!key.matches("(?s)\\s*[\\[{].*") || !StrictJsonMapper.isJson(key, 0)) {
            return List.of();
        }
        String compact = key.replaceAll("(" + JSON_STRING + ")|\\s", "$1");
        String spaced = compact.replaceAll("\\G(?:" + JSON_STRING + "|[^\",:])*+[,:]", "$0 ");
        return Stream.of(compact, spaced)
                .distinct()
                .filter(other -> !other.equals(key))
                .toList();
    }

    /** Returns the partitions that have records with exactly these bytes as their key. */
    SortedMap<Integer, InPartition> partitionsOf(Bytes key) {
        return keys.getOrDefault(key, new TreeMap<>());
    }

    /** Returns the other spellings that have records, each with the words for it. */
    Map<Bytes, String> spellings() {
        return spellings;
    }

    /** Returns the number of records with another spelling that are too large to show it. */
    long unreadSpellings() {
        return unread.size();
    }

    /** Returns whether another spelling has a value that no tombstone will remove. */
    boolean hasValueInAnotherSpelling() {
        return !unread.isEmpty()
                || spellings.keySet().stream()
                        .filter(other -> !lookalikes.contains(other))
                        .anyMatch(other -> partitionsOf(other).entrySet().stream()
                                .anyMatch(in ->
                                        in.getValue().hasValue() && !isErased(other, in.getKey(), in.getValue())));
    }

    /** Returns whether the last record of the key is a tombstone that will remove the others. */
    boolean isErased(Bytes key, int partition, InPartition found) {
        return found.endsWithTombstone()
                && (needsOrders
                        ? hasOrder(partition, found.lastOffset())
                        : isCommitted(key, partition, found.lastOffset()));
    }

    private boolean hasOrder(int partition, long offset) {
        return api.find(ApiCall.topicPath(topic) + "/partitions/" + partition).stream()
                .flatMap(status -> status.at("/erasures/offsets").valueStream())
                .anyMatch(ordered -> ordered.asLong() == offset);
    }

    /** Returns false also if an open transaction holds the record back. */
    private boolean isCommitted(Bytes key, int partition, long lastOffset) {
        ObjectNode query = exactly(key)
                .put("isolation_level", "read_committed")
                .put("order", "newest")
                .put("partition", partition)
                .put("limit", 1);
        List<Long> newest = new ArrayList<>();
        for (boolean hasMore = true; hasMore && newest.isEmpty(); ) {
            hasMore = readPage(query, record -> newest.add(record.path("offset").asLong()));
        }
        return newest.contains(lastOffset);
    }

    /** A record that is too large comes without its key, so only the API can compare that. */
    private void countExactly(Bytes key) {
        keys.remove(key);
        read(exactly(key), record -> {
            count(key, record);
            unread.remove(place(record));
        });
    }

    private void count(Bytes key, JsonNode record) {
        keys.computeIfAbsent(key, any -> new TreeMap<>())
                .merge(record.path("partition_id").asInt(), InPartition.of(record), InPartition::plus);
    }

    private static String place(JsonNode record) {
        return record.path("partition_id") + "/" + record.path("offset");
    }

    private static ObjectNode exactly(Bytes key) {
        return query().put("exact_key", Base64.getEncoder().encodeToString(key.toByteArray()));
    }

    private static ObjectNode query() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("isolation_level", "read_uncommitted")
                .put("order", "partition")
                .put("limit", PAGE_RECORDS)
                .put("key_format", "binary")
                .put("value_format", "binary");
    }

    private void read(ObjectNode query, Consumer<JsonNode> found) {
        while (readPage(query, found)) {
            // Each call moves the query to the next page.
        }
    }

    /** Returns whether another page follows. */
    private boolean readPage(ObjectNode query, Consumer<JsonNode> found) {
        try {
            JsonNode page = api.json(ApiCall.json("POST", ApiCall.topicPath(topic) + "/records:read", query)
                    .repeatable());
            if (!page.path("lost").isEmpty()) {
                throw new CommandFailure("Records were deleted meanwhile. Run the command again.");
            }
            page.path("data").forEach(found);
            return query.put("page_token", page.path("next_page_token").textValue())
                    .hasNonNull("page_token");
        } catch (CommandFailure e) {
            throw new CommandFailure("The search is incomplete, so nothing was erased. " + e.getMessage());
        }
    }
}
