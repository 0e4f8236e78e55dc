package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Page;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How far a read has come. Its text is the same in the clients of all languages.
 *
 * @param token names the page to fetch; absent for the first one
 * @param seen the last offset that was returned from each partition. A page that is fetched again has these records too.
 *     Backwards, each partition begins at its end in the first page. A partition that is missing was added later.
 * @param isCaughtUp whether the page of the token begins with a look at the present end. Others go on to an end that was
 *     fixed before.
 * @param topicId set when a read backwards knows its ends. Inside the first page, it may have no token that names the topic.
 */
record Cursor(
        String topic,
        ObjectNode query,
        Optional<String> token,
        Map<Integer, Long> seen,
        boolean isCaughtUp,
        Optional<String> topicId) {
    private static final Optional<String> LATEST = Optional.of("latest");

    /** The token of a read backwards that has nothing left. */
    private static final Optional<String> ENDED = Optional.of("ended");

    /** A read that resumes may change these. Without them, it keeps those of the cursor. */
    private static final List<String> CHANGEABLE = List.of("parse", "fields");

    static Cursor first(String topic, ObjectNode query, boolean atLatest) {
        return new Cursor(topic, query, atLatest ? LATEST : Optional.empty(), Map.of(), true, Optional.empty());
    }

    static Cursor parse(String topic, String text) {
        JsonNode saved = decode(text);
        Map<Integer, Long> seen = new HashMap<>();
        try {
            if (saved.has("back")) {
                saved = saved.path("back");
            }
            saved.path("seen")
                    .forEachEntry((partition, offset) -> seen.put(Integer.valueOf(partition), offset.asLong()));
        } catch (NumberFormatException _) {
            saved = Json.object();
        }
        if (!(saved.path("query") instanceof ObjectNode query) || !saved.has("token")) {
            throw new TidemarkException("The cursor is not valid. Pass it exactly as it was returned.");
        }
        if (!saved.path("topic").asText().equals(topic)) {
            throw new TidemarkException(
                    "The cursor is for the topic " + saved.path("topic").asText() + ", not for " + topic + ".");
        }
        return new Cursor(
                topic,
                query,
                Optional.ofNullable(saved.path("token").textValue()),
                seen,
                saved.path("caught_up").asBoolean(),
                Optional.ofNullable(saved.path("topic_id").textValue()));
    }

    static String textOf(Optional<Supplier<Cursor>> cursor) {
        return cursor.orElseThrow(
                        () -> new TidemarkException("This read has no cursor. Only follow, a read without an end, and"
                                + " a newest-first read have one. The read of a split never does."))
                .get()
                .text();
    }

    private String text() {
        ObjectNode json = Json.object()
                .put("topic", topic)
                .put("token", token.orElse(null))
                .put("caught_up", isCaughtUp);
        json.putPOJO("query", query).putPOJO("seen", seen);
        topicId.ifPresent(id -> json.put("topic_id", id));
        return encode(isBackward() ? Json.object().putPOJO("back", json) : json);
    }

    static String encode(ObjectNode fields) {
        byte[] json = Json.text(fields).getBytes(StandardCharsets.UTF_8);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(json);
    }

    /** Returns an empty object for a damaged text. */
    static JsonNode decode(String text) {
        try {
            return Json.MAPPER.readTree(Base64.getUrlDecoder().decode(text.strip()));
        } catch (IOException | IllegalArgumentException _) {
            return Json.object();
        }
    }

    /**
     * Throws unless a later call selects what the first one did. A call may leave out each time, and the whole search.
     *
     * @param asked without the times that count from now
     */
    void requireSelection(ObjectNode asked) {
        Predicate<String> isSearch =
                name -> !Set.of("from", "to", "order", "isolation_level").contains(name) && !CHANGEABLE.contains(name);
        boolean hasSearch =
                asked.propertyStream().anyMatch(field -> !field.getValue().isNull() && isSearch.test(field.getKey()));
        String others = Stream.concat(asked.propertyStream(), query.propertyStream())
                .map(Map.Entry::getKey)
                .distinct()
                .filter(name -> !CHANGEABLE.contains(name))
                .filter(name -> asked.hasNonNull(name) || (hasSearch && isSearch.test(name) && query.hasNonNull(name)))
                .filter(name -> !asked.path(name).equals(Cursor::compare, query.path(name)))
                .map(Splits::optionOf)
                .sorted()
                .collect(Collectors.joining(", "));
        if (!others.isEmpty()) {
            throw new TidemarkException("The cursor belongs to a read that differs in: " + others
                    + ". Use the same options as that read, or omit the cursor.");
        }
    }

    /** Returns this cursor with the formats and the fields that a later call names. */
    Cursor withChangesOf(ObjectNode asked) {
        ObjectNode changed = query.deepCopy().setAll(asked.deepCopy().retain(CHANGEABLE));
        return new Cursor(topic, changed, token, seen, isCaughtUp, topicId);
    }

    /** Languages spell the same number in different ways. */
    private static int compare(JsonNode one, JsonNode other) {
        return one.isNumber() && other.isNumber()
                ? one.decimalValue().compareTo(other.decimalValue())
                : one.equals(other) ? 0 : 1;
    }

    /** Forwards, only the API's own following gives a token at the end. */
    boolean canResume() {
        return isBackward() || !query.has("to");
    }

    boolean isBackward() {
        return query.has("order");
    }

    boolean hasEnded() {
        return token.equals(ENDED);
    }

    boolean isLatest() {
        return token.equals(LATEST);
    }

    /** Returns the lowest offset that may still come. */
    long unseenFrom(int partition) {
        return isBackward() ? 0 : seen.getOrDefault(partition, -1L) + 1;
    }

    /** Returns the offset after the highest one that may still come. */
    long unseenTo(int partition) {
        return topicId.isPresent() ? seen.getOrDefault(partition, 0L) : Long.MAX_VALUE;
    }

    /** Keeps the ends of the first page of a read backwards. If that page is fetched again, it can have newer records. */
    Cursor withEndsOf(Page page) {
        Optional<String> id = page.fields().topicId();
        if (topicId.isPresent() && id.isPresent() && !id.equals(topicId)) {
            throw new TidemarkException("The topic was deleted and created again. Omit the cursor to start again.");
        }
        return isCaughtUp ? new Cursor(topic, query, token, page.endOffsets(), false, id) : this;
    }

    /** The server checks only the token. A cursor from inside a page is further, and would skip new records. */
    Cursor checkedAgainst(Page page) {
        Map<Integer, Long> ends = page.endOffsets();
        seen.forEach((partition, offset) -> {
            if (!ends.isEmpty() && offset >= ends.getOrDefault(partition, 0L)) {
                throw new TidemarkException("The cursor is beyond the end of partition " + partition
                        + ". The log was probably restored from a backup."
                        + " Omit the cursor, and start again at a time before the backup.");
            }
        });
        return this;
    }

    Cursor after(Page page) {
        return at(isBackward() && page.nextToken().isEmpty() ? ENDED : page.nextToken(), page.isCaughtUp());
    }

    Cursor having(Map<Integer, Long> otherSeen) {
        return new Cursor(topic, query, token, otherSeen, isCaughtUp, topicId);
    }

    Cursor at(Optional<String> otherToken, boolean hasCaughtUp) {
        return new Cursor(topic, query, otherToken, seen, hasCaughtUp, topicId);
    }
}
