package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.manage.KeySearches.Found;
import io.tidemark.common.Bytes;
import io.tidemark.wire.PartitionData;
import java.io.PrintWriter;
import java.text.Normalizer;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a topic has of one key and of its other spellings, also in open and aborted transactions. */
final class KeyCounts {
    private static final String JSON_STRING = "\"(?:[^\"\\\\]|\\\\.)*+\"";

    private final ApiClient api;
    private final String topic;
    private final KeySearches searches;
    private final Map<Bytes, SortedMap<Integer, InPartition>> keys = new LinkedHashMap<>();
    private final Map<Bytes, String> spellings = new LinkedHashMap<>();

    /** The binary spellings that are also the text of another number, as 12592 in two bytes is the text 10. */
    private final Set<Bytes> lookalikes = new HashSet<>();

    private final Set<String> unread = new HashSet<>();

    /** The records of one key in one partition. */
    record InPartition(long records, boolean hasValue, long lastOffset, boolean endsWithTombstone) {
        static InPartition of(Found record) {
            return new InPartition(1, record.hasValue(), record.offset(), !record.hasValue());
        }

        InPartition plus(InPartition later) {
            return new InPartition(
                    records + later.records, hasValue || later.hasValue, later.lastOffset, later.endsWithTombstone);
        }
    }

    /** @throws CommandFailure if a part of the topic was not searched */
    KeyCounts(ApiClient api, String topic, Bytes key, boolean hasKeyIndex, PrintWriter err) {
        this.searches = new KeySearches(api, topic, err);
        this.api = api;
        this.topic = topic;
        StrictUtf8Codec.decode(key.toByteArray()).ifPresent(text -> {
            boolean isQuick = countNewKeys(query().put("key", text), unread);
            // An index that is still being built leaves much to scan.
            List<String> texts = Stream.concat(DecimalSpellings.of(text).stream(), otherPaddings(text))
                    .toList();
            countTexts(texts, hasKeyIndex && isQuick);
            otherSpacings(text).forEach(other -> countExactly(Bytes.utf8(other)));
            // A letter with an accent can be one character, or two.
            Stream.of(Normalizer.Form.NFC, Normalizer.Form.NFD)
                    .filter(form -> !Normalizer.isNormalized(text, form))
                    .forEach(form -> countExactly(Bytes.utf8(Normalizer.normalize(text, form))));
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

    /** Returns the key without padding, and with the space that a CSV file has next to a comma. Leaves out the key itself. */
    private static Stream<String> otherPaddings(String key) {
        String bare = key.strip();
        return Stream.of(bare, bare + " ", " " + bare).distinct().filter(other -> !other.equals(key));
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
                                .anyMatch(in -> in.getValue().hasValue() && !isErased(in.getKey(), in.getValue())));
    }

    /** Returns whether the last record of the key is a tombstone that will remove the others. */
    boolean isErased(int partition, InPartition found) {
        return found.endsWithTombstone() && hasErasureRequest(api, topic, partition, found.lastOffset());
    }

    static boolean hasErasureRequest(ApiClient api, String topic, int partition, long offset) {
        return api.find(ApiCall.topicPath(topic) + "/partitions/" + partition, PartitionData.class)
                .flatMap(PartitionData::erasures)
                .flatMap(PartitionData.Erasures::offsets)
                .orElse(List.of())
                .contains(offset);
    }

    /**
     * One search with a pattern finds all the texts. But a pattern cannot use the key index, and cannot test a record that is too
     * large. In these two cases, each text gets its own search.
     */
    private void countTexts(List<String> texts, boolean isIndexQuick) {
        if (!texts.isEmpty() && !isIndexQuick) {
            ObjectNode query = query();
            texts.forEach(query.putArray("filters").addObject().putArray("key")::add);
            Set<String> untested = new HashSet<>();
            countNewKeys(query, untested);
            if (untested.isEmpty()) {
                return;
            }
        }
        texts.forEach(text -> countNewKeys(query().put("key", text), unread));
    }

    /** Two searches can find the same key, if it has a schema. Returns false if the search has scanned much. */
    private boolean countNewKeys(ObjectNode query, Set<String> tooLarge) {
        Set<Bytes> known = Set.copyOf(keys.keySet());
        return searches.all(query, record -> {
            if (record.isTooLarge()) {
                tooLarge.add(position(record));
            } else if (!known.contains(record.key().get())) {
                count(record.key().get(), record);
            }
        });
    }

    /** A record that is too large comes without its key, so only the API can compare that. */
    private void countExactly(Bytes key) {
        keys.remove(key);
        searches.all(exactly(key), record -> {
            count(key, record);
            unread.remove(position(record));
        });
    }

    private void count(Bytes key, Found record) {
        keys.computeIfAbsent(key, _ -> new TreeMap<>())
                .merge(record.partition(), InPartition.of(record), InPartition::plus);
    }

    private static String position(Found record) {
        return record.partition() + "/" + record.offset();
    }

    static ObjectNode exactly(Bytes key) {
        return query().put("exact_key", Base64.getEncoder().encodeToString(key.toByteArray()));
    }

    private static ObjectNode query() {
        return JsonNodeFactory.instance.objectNode().put("isolation_level", "read_uncommitted");
    }
}
