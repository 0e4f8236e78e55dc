package io.tidemark.client;

import io.tidemark.client.page.UncomparedSum;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Warns of calls that succeed, but may not do what the program means. Thread-safe. */
final class Warnings {
    private static final int MAX_REMEMBERED = 1000;

    /**
     * What this process has warned of: a group for its wait, a search, or a topic and a group for their dead letters.
     */
    private static final Set<Object> WARNED = ConcurrentHashMap.newKeySet();

    private Warnings() {}

    static void ofUnsetWait(String group) {
        once(
                List.of(group),
                "The group " + group + " has no retry backoff, so a short outage can use up all deliveries of a record."
                        + " Set tidemark.retry.backoff.ms with \"tidemark groups configure\", to 10s or 0."
                        + " Without share.isolation.level=read_committed, it also receives aborted records.");
    }

    static void ifUncompared(Cursor start, UncomparedSum uncompared) {
        if (uncompared.count() == 0) {
            return;
        }
        if (uncompared.hasUnparsed()) {
            String search = "In " + start.topic()
                    + ", the read skips records that might match, but could not be parsed or compared";
            once(
                    search,
                    search + ": " + uncompared.count() + " so far, such as " + uncompared.quotedValue()
                            + ". Specify their format with parse.");
            return;
        }
        String mark = start.query().path("decimal_mark").asText("");
        String search = "In " + start.topic() + ", the filters on "
                + uncompared.example().field() + (mark.isEmpty() ? "" : " with a decimal " + mark);
        once(
                search,
                search + " skip records whose value could not be compared: " + uncompared.count() + " so far, such as "
                        + uncompared.quotedValue() + ".");
    }

    static void ifOfOtherTopic(TopicRecord deadLetter, String topic, String group) {
        deadLetter.headers().stream()
                .filter(header -> header.getKey().equals("__dlq.errors.topic"))
                .flatMap(header -> header.getValue().stream())
                .map(origin -> new String(origin, StandardCharsets.UTF_8))
                .filter(origin -> !origin.equals(topic))
                .forEach(origin -> once(
                        List.of(topic, group),
                        "The worker for the dead letters of " + topic
                                + " also finishes those of other topics with the group " + group + ", such as " + origin
                                + ". Give each topic its own group."));
    }

    private static void once(Object subject, String message) {
        if (WARNED.size() >= MAX_REMEMBERED) {
            return;
        }
        boolean isFirst = WARNED.add(subject);
        if (isFirst) {
            Api.LOG.log(Level.WARNING, message);
        }
    }
}
