package io.tidemark.cli.manage;

import io.tidemark.api.apply.ApplyPlan;
import io.tidemark.api.json.ConfigWords;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.wire.PartitionData;
import io.tidemark.wire.PartitionData.KeyIndex;
import io.tidemark.wire.RiskyChange;
import io.tidemark.wire.TopicConfigData;
import io.tidemark.wire.TopicList;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark topics}. */
@Command(
        name = "topics",
        description = "list, describe, create, configure, trim and delete topics",
        subcommands = TrimCommand.class,
        addMethodSubcommands = false,
        footer = {"  tidemark topics create orders --partitions 6 retention.ms=30d", "  tidemark topics describe orders"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TopicsCommand implements Runnable {
    /** The defaults of these configs depend on how and where the topic was created. */
    private static final Set<String> ALWAYS_SHOWN = Set.of("retention.ms", "tidemark.segment.compression");

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    @Command(name = "list", description = "list the topics (default)")
    public void run() {
        listing.print(connection.connect().list("/topics", TopicList.class), "topic_name", "partitions_count");
    }

    @Command(description = "show the partitions and configs of a topic")
    void describe(
            @Parameters(paramLabel = "TOPIC") String topic,
            @Option(names = "--all", description = "also show configs that have their default value") boolean all) {
        ApiClient api = connection.connect();
        List<PartitionData> partitions = api.partitions(topic);
        listing.print(
                partitions,
                "partition_id",
                "log_start_offset",
                "last_stable_offset",
                "high_watermark",
                "size_bytes",
                "stored_bytes");
        List<KeyIndex> keyIndexes = partitions.stream()
                .flatMap(partition -> partition.keyIndex().stream())
                .toList();
        if (!keyIndexes.isEmpty()) {
            listing.note("");
            listing.note(describeKeyIndex(keyIndexes));
        }
        for (PartitionData partition : partitions) {
            partition
                    .erasures()
                    .ifPresent(erasures -> listing.note(describeErasures(partition.partitionId(), erasures)));
        }
        partitions.stream()
                .filter(partition -> !partition.droppedOffsets().isEmpty())
                .forEach(partition -> listing.note(describeGaps(partition)));
        listing.note("");
        List<TopicConfigData> configs = api.configs(topic).stream()
                .filter(config -> all || !config.isDefault() || ALWAYS_SHOWN.contains(config.name()))
                .toList();
        listing.print(configs, "name", "value", "is_default", "has_effect");
    }

    private static String describeGaps(PartitionData partition) {
        return "A restore has dropped these offsets of partition " + partition.partitionId() + ": "
                + partition.droppedOffsets().stream()
                        .map(gap -> gap.fromOffset() + " to " + (gap.toOffset() - 1))
                        .collect(Collectors.joining(", ", "", "."));
    }

    private static String describeErasures(int partition, PartitionData.Erasures erasures) {
        return "Unfinished erasures in partition " + partition + ", the oldest from "
                + Instant.ofEpochMilli(erasures.oldestTimestamp()) + ": "
                + erasures.erasing() + " with records left, " + erasures.tombstones() + " with only the tombstone left."
                + (erasures.failed() == 0
                        ? ""
                        : " " + erasures.failed() + " FAILED: run \"tidemark erase\" again for each key since then.");
    }

    /** The web page has the same words, in settings.js. */
    private static String describeKeyIndex(List<KeyIndex> partitions) {
        long indexed = partitions.stream().mapToLong(KeyIndex::indexed).sum();
        long missing = partitions.stream().mapToLong(KeyIndex::missing).sum();
        long recent = partitions.stream().mapToLong(KeyIndex::recent).sum();
        String counts = Stream.of(
                        Map.entry("indexed", indexed), Map.entry("missing", missing), Map.entry("recent", recent))
                .filter(count -> count.getValue() > 0)
                .map(count -> String.format(Locale.ROOT, "%,d %s", count.getValue(), count.getKey()))
                .collect(Collectors.joining(", "));
        return "Key index: " + (missing > 0 ? "not complete yet." : "up to date.")
                + (counts.isEmpty() ? "" : " Offsets: " + counts + ".")
                + (recent > 0 ? " Maintenance adds recent ones when it merges them." : "");
    }

    @Command(description = "create a topic")
    void create(
            @Parameters(index = "0", paramLabel = "TOPIC") String topic,
            @Parameters(index = "1..*", paramLabel = "NAME=VALUE", description = "a config to set") @Nullable
                    Map<String, String> configs,
            @Option(
                            names = {"-p", "--partitions"},
                            paramLabel = "N",
                            description = "the number of partitions")
                    Optional<Integer> partitions,
            @Option(
                            names = {"-c", "--topic-config"},
                            paramLabel = "NAME=VALUE",
                            description = "a config to set, as in rpk; may be repeated")
                    @Nullable
                    Map<String, String> options) {
        Map<String, String> values = new LinkedHashMap<>(
                ConfigChanges.of(options, List.of(), listing).values());
        values.putAll(ConfigChanges.of(configs, List.of(), listing).values());
        ApiClient api = connection.connect();
        boolean isNew = api.createTopic(topic, partitions, values);
        if (!isNew) {
            throw new CommandFailure(
                    "The topic " + topic + " already exists. Change it with tidemark topics configure.");
        }
        listing.say("Created the topic " + topic + ". Its retention is " + retentionOf(api, topic) + ".");
    }

    private static String retentionOf(ApiClient api, String topic) {
        try {
            long ms = Long.parseLong(api.config(topic, "retention.ms").strip());
            if (ms < 0) {
                return "forever";
            }
            return ms == 0 ? "0" : ConfigWords.of(Duration.ofMillis(ms));
        } catch (CommandFailure _) {
            return "unknown, because its configs cannot be read";
        }
    }

    @Command(
            description = "change a topic's configs, or add partitions."
                    + " A change that can delete data or move keys requires confirmation, or --yes" + " in a script")
    void configure(
            @Parameters(index = "0", paramLabel = "TOPIC") String topic,
            @Parameters(index = "1..*", paramLabel = "NAME=VALUE", description = "a config to set") @Nullable
                    Map<String, String> configs,
            @Option(names = "--reset", paramLabel = "NAME", description = "reset this config to its default") @Nullable
                    List<String> resets,
            @Option(
                            names = {"-p", "--partitions"},
                            paramLabel = "N",
                            description =
                                    "increase the number of partitions to N; keys then map to different partitions")
                    Optional<Integer> partitions,
            @Mixin Confirmation confirmation) {
        ConfigChanges changes = ConfigChanges.of(configs, resets, listing);
        if (changes.isEmpty() && partitions.isEmpty()) {
            throw new CommandFailure("Specify a config such as retention.ms=-1, or use --reset or --partitions.");
        }
        ConfirmedChanges confirmed = new ConfirmedChanges(connection.connect(), topic);
        if (!changes.isEmpty()) {
            confirmed.configure(changes, () -> listing.say("Changed the configs of " + topic + "."));
        }
        partitions.ifPresent(count ->
                confirmed.grow(count, () -> listing.say("The topic " + topic + " has " + count + " partitions.")));
        if (confirmed.needs(RiskyChange.MORE_PARTITIONS)
                && changes.values().getOrDefault("cleanup.policy", "").contains("compact")) {
            throw new CommandFailure(ApplyPlan.COMPACTION_WITH_GROWTH);
        }
        confirmed.run(confirmation);
    }

    @Command(
            description = "delete a topic with its records, subscriptions and committed offsets; its Iceberg"
                    + " table, dead letters, schemas and ACLs are kept")
    void delete(@Parameters(paramLabel = "TOPIC") String topic, @Mixin Confirmation confirmation) {
        ApiClient api = connection.connect();
        confirmation.require(() -> {
            long records = PartitionRange.of(api, topic, Optional.empty()).stream()
                    .mapToLong(PartitionRange::size)
                    .sum();
            return "Delete the topic " + topic + " with " + PartitionRange.count(records) + "?";
        });
        List<String> leftovers = TopicLeftovers.of(topic, api, connection.connectToRegistry());
        api.bytes(ApiCall.delete(ApiCall.topicPath(topic)));
        listing.say("Deleted the topic " + topic + ".");
        leftovers.forEach(listing::summarize);
    }
}
