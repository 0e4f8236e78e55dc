package io.tidemark.cli.records;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.RecordCount;
import io.tidemark.cli.client.ZoneOption;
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

    /**
     * Counts the selected records, and prints the same warnings as {@code read}. Fails if a value that might match
     * could not be parsed.
     */
    public RecordCount count(ApiClient api, String topic, Map<String, String> fields) {
        RecordCount selected = RecordCount.of(api, topic, fields);
        uncompared.add(selected.histogram());
        uncompared.print();
        uncompared.requireParsed("Nothing was replayed.");
        return selected;
    }
}
