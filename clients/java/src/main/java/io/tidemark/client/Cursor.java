package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How far a read has come. Its text is the same in the clients of all languages.
 *
 * @param token names the page to fetch; absent for the first one
 * @param seen the last offset that was returned from each partition. A page that is fetched again has these records too.
 * @param isCaughtUp whether the page of the token begins with a look at the present end. Others go on to an end that was
 *     fixed before.
 */
record Cursor(String topic, ObjectNode query, Optional<String> token, Map<Integer, Long> seen, boolean isCaughtUp) {
    private static final Optional<String> LATEST = Optional.of("latest");

    static Cursor first(String topic, ObjectNode query, boolean atLatest) {
        return new Cursor(topic, query, atLatest ? LATEST : Optional.empty(), Map.of(), true);
    }

    static Cursor parse(String topic, String text) {
        JsonNode saved;
        Map<Integer, Long> seen = new HashMap<>();
        try {
            saved = Json.MAPPER.readTree(Base64.getUrlDecoder().decode(text.strip()));
            saved.path("seen")
                    .forEachEntry((partition, offset) -> seen.put(Integer.valueOf(partition), offset.asLong()));
        } catch (IOException | IllegalArgumentException e) {
            saved = Json.object();
        }
        if (!(saved.path("query") instanceof ObjectNode query) || !saved.has("token")) {
            throw new TidemarkException("The cursor is damaged. Pass it exactly as a record gave it.");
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
                saved.path("caught_up").asBoolean());
    }

    static String textOf(Optional<Supplier<Cursor>> cursor) {
        return cursor.orElseThrow(() -> new TidemarkException(
                        "Only follow has a cursor, and a read that has no end and is not newest first."))
                .get()
                .text();
    }

    private String text() {
        ObjectNode json = Json.object()
                .put("topic", topic)
                .put("token", token.orElse(null))
                .put("caught_up", isCaughtUp);
        String text = Json.text(json.putPOJO("query", query).putPOJO("seen", seen));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the options of a later call that differ from those of the first. */
    List<String> ignoredOf(ObjectNode asked) {
        return differing(asked, "filters", "partition", "search");
    }

    boolean lacksKeyOf(ObjectNode asked) {
        return !differing(asked, "key", "exact_key").isEmpty();
    }

    private List<String> differing(ObjectNode asked, String... names) {
        return Stream.of(names)
                .filter(name -> asked.has(name) && !asked.get(name).equals(query.get(name)))
                .toList();
    }

    /** Only the API's own following gives a token at the end. */
    boolean canResume() {
        return !query.has("to") && !query.has("order");
    }

    boolean isLatest() {
        return token.equals(LATEST);
    }

    long lastSeen(int partition) {
        return seen.getOrDefault(partition, -1L);
    }

    Cursor having(Map<Integer, Long> otherSeen) {
        return new Cursor(topic, query, token, otherSeen, isCaughtUp);
    }

    Cursor at(Optional<String> otherToken, boolean hasCaughtUp) {
        return new Cursor(topic, query, otherToken, seen, hasCaughtUp);
    }
}
