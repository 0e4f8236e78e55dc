package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ZoneOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select the records of a replay, as they do in a read. A command includes them as a mixin. */
public final class ReplayOptions {
    @Option(names = "--from", paramLabel = "TIME", required = true, description = RangeOptions.FROM)
    String from = "";

    @Option(names = "--to", paramLabel = "TIME", description = RangeOptions.TO)
    Optional<String> to = Optional.empty();

    @Mixin
    ConditionOptions conditions = new ConditionOptions();

    @Mixin
    ZoneOption times = new ZoneOption();

    private final UncomparedWarning uncompared = new UncomparedWarning(conditions);

    /** Returns the fields of the request. */
    public Map<String, String> fields() {
        conditions.check();
        RangeOptions range = new RangeOptions();
        range.from = Optional.of(from);
        range.to = to;
        Map<String, String> fields = range.parameters(times);
        fields.remove("isolation_level");
        fields.putAll(conditions.parameters());
        return fields;
    }

    /** @param isHeldBack whether an open transaction may hold back further records of the range */
    public record Count(long records, boolean isHeldBack) {}

    /** Counts the selected records. Warns as a read does. */
    public Count count(ApiClient api, String topic, Map<String, String> fields) {
        Map<String, String> query = new HashMap<>(fields);
        query.put("buckets", "1");
        JsonNode histogram;
        boolean isHeldBack = false;
        do {
            histogram = api.json(ApiCall.get(ApiCall.topicPath(topic) + "/histogram", query));
            query.put("page_token", histogram.path("next_page_token").asText());
            isHeldBack |= histogram
                    .path("held_back")
                    .valueStream()
                    .anyMatch(held -> held.path("may_be_in_range").asBoolean());
        } while (histogram.has("next_page_token"));
        uncompared.add(histogram);
        uncompared.print();
        return new Count(histogram.at("/data/0/at_most").asLong(), isHeldBack);
    }

    /** Fails if {@link #count} has met a text that might match, but is in no format. */
    public void requireParsed() {
        uncompared.requireParsed();
    }
}
