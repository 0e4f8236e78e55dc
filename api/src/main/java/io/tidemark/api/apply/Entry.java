package io.tidemark.api.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.TimestampParser;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.SubscriptionCreator;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A topic, subscription or queue of a declaration.
 *
 * @param displayName names it for the user, such as {@code topics.orders.queues.packers}
 * @param path its route below the cluster
 */
record Entry(String name, String displayName, String path, JsonFieldReader fields) {
    /** Each entry needs a few requests, and one call of a Lambda function must check them all. */
    private static final int MAX_ENTRIES = 500;

    static final List<String> SUBSCRIPTION_SETTINGS =
            List.of("function", "batch_size", "tries", "dead_letters", "decode", "filters", "batch_window_ms");
    static final List<String> FUNCTION_SETTINGS = List.of("function", "concurrency", "batch_size", "decode");
    static final List<String> GROUP_SETTINGS = List.of("dead_letters", "retry_backoff_ms", "isolation_level");

    static List<Entry> topicsOf(JsonNode declaration) {
        JsonFieldReader root = JsonFieldReader.of("The declaration", declaration, List.of("topics"));
        root.required("topics", root.value("topics"));
        List<Entry> topics = new Entry("", "", "", root)
                .children("topics", List.of("partitions", "configs", "allow"), "subscriptions", "queues");
        int count = topics.stream()
                .mapToInt(topic ->
                        1 + topic.subscriptions().size() + topic.queues().size())
                .sum();
        if (count > MAX_ENTRIES) {
            throw root.invalid(
                    "topics", "has " + count + " topics, subscriptions and queues, the limit is " + MAX_ENTRIES);
        }
        return topics;
    }

    List<Entry> subscriptions() {
        return children("subscriptions", SUBSCRIPTION_SETTINGS, "start", "paused");
    }

    List<Entry> queues() {
        return children(
                "queues", FUNCTION_SETTINGS, "start", "paused", "dead_letters", "retry_backoff_ms", "isolation_level");
    }

    private List<Entry> children(String kind, List<String> settings, String... others) {
        List<String> known = Stream.concat(settings.stream(), Stream.of(others)).toList();
        List<Entry> children = new ArrayList<>();
        map(kind).forEach((key, json) -> {
            String where = (displayName.isEmpty() ? "" : displayName + ".") + kind + "." + ErrorTextShortener.text(key);
            // Such a name is safe in a path on each host.
            if (TopicName.parse(key) instanceof ResultOrError.Failure) {
                throw HttpErrorException.at(
                        where, "a name must have 1 to 249 letters of A-Z or a-z, digits, '.', '_' or '-'.");
            }
            children.add(new Entry(key, where, path + "/" + kind + "/" + key, JsonFieldReader.of(where, json, known)));
        });
        return children;
    }

    /** Returns the object in a field. Null counts as left out, as in Terraform. */
    Map<String, JsonNode> map(String field) {
        JsonNode object = fields.value(field).orElseGet(StrictJsonMapper::object);
        if (!object.isObject()) {
            throw fields.invalid(field, "must be an object with the names as its keys");
        }
        Map<String, JsonNode> values = new TreeMap<>();
        object.forEachEntry(values::put);
        values.values().removeIf(JsonNode::isNull);
        return values;
    }

    /** Returns these settings as declared, and those that are left out as they are now. */
    ObjectNode over(JsonNode current, List<String> settings) {
        ObjectNode merged = StrictJsonMapper.object();
        for (String setting : settings) {
            fields.value(setting)
                    .or(() -> Optional.ofNullable(current.get(setting)))
                    .ifPresent(value -> merged.set(setting, value));
        }
        return merged;
    }

    /** Returns the start for the API. Only that of a new entry has an effect. */
    String start(boolean isNew, Clock clock) {
        String start = fields.required("start", fields.text("start"));
        Optional<Long> month = start.matches("\\d{4}-\\d{2}") ? TimestampParser.parse(start + "-01") : Optional.empty();
        long startMs = month.orElseGet(() -> TimestampParser.start(start));
        if (isNew) {
            HttpErrorConverter.valueOf(SubscriptionCreator.checkStart(startMs, clock));
        }
        if (isNew
                && start.matches("\\d{4}")
                && TimestampParser.parse(start + "-01-01").isPresent()) {
            throw refused("the start " + start
                    + " would be read as epoch milliseconds, which selects all records. For that year, write " + start
                    + "-01.");
        }
        return month.isPresent() ? start + "-01" : start;
    }

    boolean isPaused() {
        return fields.flag("paused").orElse(false);
    }

    HttpErrorException refused(String reason) {
        return HttpErrorException.at(displayName, reason);
    }

    /** Runs work whose error must name this entry. */
    void naming(Runnable work) {
        try {
            work.run();
        } catch (HttpErrorException e) {
            throw named(e);
        }
    }

    private HttpErrorException named(HttpErrorException error) {
        String reason = error.problem().message();
        if (error.location().isPresent()) {
            HttpErrorException.Location location = error.location().get();
            if (location.where().startsWith(displayName)) {
                return error;
            }
            // The user has written no request body. The entry stands for it.
            if (location.where().equals(StrictJsonMapper.BODY)) {
                reason = location.reason();
            }
        }
        return HttpErrorException.at(error.problem().errorCode(), displayName, reason);
    }
}
