package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.record.Bytes;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * What a topic has of one key, also in open and aborted transactions.
 *
 * @param partitions the number of records with exactly this key, for each partition that has any
 * @param spellings the number of records for each other key that {@code read --key} finds
 * @param unreadSpellings the number of records with such a key that are too large to show it
 */
record KeyCounts(SortedMap<Integer, Long> partitions, Map<Bytes, Long> spellings, long unreadSpellings) {
    private static final int PAGE_RECORDS = 5_000;

    /** @throws CommandFailure if a part of the topic was not searched */
    static KeyCounts of(ApiClient api, String topic, Bytes key) {
        SortedMap<Integer, Long> partitions = new TreeMap<>();
        Map<Bytes, Long> spellings = new LinkedHashMap<>();
        Set<String> unread = new HashSet<>();
        StrictUtf8Codec.decode(key.toByteArray())
                .ifPresent(text -> read(api, topic, "key", text, record -> {
                    if (record.has("too_large")) {
                        unread.add(place(record));
                    } else {
                        spellings.merge(
                                Bytes.wrap(Base64.getDecoder()
                                        .decode(record.at("/key/data").asText())),
                                1L,
                                Long::sum);
                    }
                }));
        spellings.remove(key);
        // A record that is too large comes without its key, so only the API can compare that.
        read(api, topic, "exact_key", Base64.getEncoder().encodeToString(key.toByteArray()), record -> {
            partitions.merge(record.path("partition_id").asInt(), 1L, Long::sum);
            unread.remove(place(record));
        });
        return new KeyCounts(partitions, spellings, unread.size());
    }

    private static String place(JsonNode record) {
        return record.path("partition_id") + "/" + record.path("offset");
    }

    private static void read(ApiClient api, String topic, String parameter, String key, Consumer<JsonNode> found) {
        ObjectNode query = JsonNodeFactory.instance
                .objectNode()
                .put(parameter, key)
                .put("isolation_level", "read_uncommitted")
                .put("order", "partition")
                .put("limit", PAGE_RECORDS)
                .put("key_format", "binary")
                .put("value_format", "binary");
        try {
            do {
                JsonNode page = api.json(ApiCall.json("POST", ApiCall.topicPath(topic) + "/records:read", query)
                        .repeatable());
                if (!page.path("lost").isEmpty()) {
                    throw new CommandFailure("Records were deleted meanwhile. Run the command again.");
                }
                page.path("data").forEach(found);
                query.put("page_token", page.path("next_page_token").textValue());
            } while (query.hasNonNull("page_token"));
        } catch (CommandFailure e) {
            throw new CommandFailure("The search is incomplete, so nothing was erased. " + e.getMessage());
        }
    }
}
