package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.manage.KeyCounts.InPartition;
import io.tidemark.record.Bytes;
import io.tidemark.topic.TopicConfig;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code tidemark erase}: writes a tombstone to each partition that has a key, with an order if need be. */
@Command(
        name = "erase",
        description = "erase the records of one key from all partitions of a topic",
        footer = {
            "It searches the topic, asks, and writes a tombstone to each partition that has exactly this key.",
            "",
            "  tidemark erase customers --key c-17",
            "  tidemark erase accounts --key a-17 --history"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class EraseCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Parameters(paramLabel = "TOPIC")
    String topic;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "the key, as it is stored")
    Optional<String> text = Optional.empty();

    @Option(names = "--key-base64", paramLabel = "BYTES", description = "a key that is no text, or has a schema")
    Optional<String> base64 = Optional.empty();

    @Option(
            names = "--history",
            description = "also on a topic that is not compacted; all other keys keep their history")
    boolean history;

    @Mixin
    Confirmation confirmation;

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        Bytes key = key();
        ApiClient api = connection.connect();
        Map<String, String> configs = new HashMap<>();
        api.list(ApiCall.topicPath(topic) + "/configs")
                .forEach(config -> configs.put(
                        config.path("name").asText(), config.path("value").asText()));
        boolean needsOrders = !configs.getOrDefault("cleanup.policy", "").contains("compact");
        if (needsOrders && !history) {
            throw new CommandFailure("The topic " + topic + " is not compacted, so a tombstone erases nothing."
                    + " Add --history to erase all records of this key, and keep those of all other keys.");
        }
        boolean hasKeyIndex = Boolean.parseBoolean(configs.get(TopicConfig.KEY_INDEX));
        KeyCounts found = new KeyCounts(
                api, topic, key, needsOrders, hasKeyIndex, spec.commandLine().getErr());
        show(found, key);
        ErasureOutlook outlook = new ErasureOutlook(api, topic, configs, needsOrders);
        listing.summarize(
                "Keys in another letter case, or that only contain this one, stay. \"tidemark read --grep TEXT -i\" finds them.");
        outlook.copies(letters -> commandFor(letters, key, /* withHistory= */ true))
                .forEach(listing::summarize);
        Map<Integer, InPartition> open = new TreeMap<>(found.partitionsOf(key));
        Map<Integer, Long> tombstones = new TreeMap<>();
        open.forEach((partition, records) -> {
            if (found.isErased(key, partition, records)) {
                tombstones.put(partition, records.lastOffset());
            }
        });
        open.keySet().removeAll(tombstones.keySet());
        if (!tombstones.isEmpty()) {
            listing.summarize("These partitions have their tombstone already: " + tombstones.keySet() + ".");
        }
        if (!open.isEmpty()) {
            listing.summarize(
                    "In each partition with the key, consumers and workers will get one record without a value.");
            TopicLeftovers.filtersAgainstTombstones(topic, api).forEach(listing::summarize);
            confirmation.requireAlways(() -> "Erase " + count(open) + " of " + topic + "?");
            String route = needsOrders ? "/keys:erase" : "/records";
            open.keySet().forEach(partition -> tombstones.put(partition, writeTombstone(api, route, partition, key)));
            listing.summarize("Wrote a tombstone to each of these partitions: " + open.keySet()
                    + ". Readers get the earlier values until "
                    + (needsOrders
                            ? "maintenance removes them. \"tidemark topics describe\" shows the progress."
                            : "compaction removes them."));
        }
        if (!tombstones.isEmpty()) {
            outlook.times(tombstones, Instant.now()).forEach(listing::summarize);
        } else if (found.hasValueInAnotherSpelling()) {
            throw new CommandFailure("Nothing was erased, but another spelling of the key has a value.");
        }
    }

    private static String count(Map<Integer, InPartition> partitions) {
        return PartitionRange.count(
                partitions.values().stream().mapToLong(InPartition::records).sum());
    }

    private Bytes key() {
        if (text.isPresent() == base64.isPresent()) {
            throw new ParameterException(spec.commandLine(), "give either --key or --key-base64");
        }
        try {
            return text.map(Bytes::utf8)
                    .orElseGet(() -> Bytes.wrap(Base64.getDecoder().decode(base64.orElseThrow())));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--key-base64 is not base64: the key tea is dGVh");
        }
    }

    private void show(KeyCounts found, Bytes key) {
        if (found.partitionsOf(key).isEmpty()) {
            listing.summarize("No record of " + topic + " has exactly this key. Nothing was written.");
        } else {
            listing.print(
                    found.partitionsOf(key).entrySet().stream()
                            .map(count -> JsonNodeFactory.instance
                                    .objectNode()
                                    .put("partition_id", count.getKey())
                                    .put("records", count.getValue().records()))
                            .toList(),
                    "partition_id",
                    "records");
        }
        found.spellings()
                .forEach((other, words) -> listing.summarize(words + " stays, with " + count(found.partitionsOf(other))
                        + ". If it is the same person, run: " + commandFor(topic, other, history)));
        if (found.unreadSpellings() > 0) {
            listing.summarize(
                    "Another spelling stays in " + PartitionRange.count(found.unreadSpellings())
                            + ", too large for HTTP. \"tidemark read --key\" names the offsets, and a Kafka client shows the key.");
        }
    }

    private String commandFor(String target, Bytes key, boolean withHistory) {
        String option = StrictUtf8Codec.decode(key.toByteArray())
                .filter(plain -> Terminal.safe(plain).equals(plain))
                .map(plain -> "--key=" + Terminal.forShell(plain))
                .orElseGet(() -> "--key-base64=" + Base64.getEncoder().encodeToString(key.toByteArray()));
        option += withHistory ? " --history" : "";
        String server = spec.commandLine().getParseResult().matchedOptions().stream()
                .filter(given -> given.longestName().matches("--(url|user|ca|sign)"))
                .distinct()
                .flatMap(given -> given.stringValues().stream()
                        .map(value -> " " + given.longestName() + "=" + Terminal.forShell(value)))
                .collect(Collectors.joining());
        return "tidemark erase "
                + (target.startsWith("-") ? option + server + " -- " + target : target + " " + option + server);
    }

    /** Returns the offset. A second tombstone does no harm, so the request needs no idempotency key. */
    private long writeTombstone(ApiClient api, String route, int partition, Bytes key) {
        ObjectNode record = JsonNodeFactory.instance.objectNode().put("partition_id", partition);
        record.putObject("key").put("type", "BINARY").put("data", key.toByteArray());
        try {
            JsonNode result = api.json(ApiCall.json("POST", ApiCall.topicPath(topic) + route, record)
                    .repeatable());
            if (!result.has("offset") || result.path("error_code").asInt(200) != 200) {
                throw new CommandFailure(result.path("message").asText());
            }
            return result.path("offset").asLong();
        } catch (CommandFailure e) {
            throw new CommandFailure("The key is not erased from partition " + partition
                    + " on, so run the command again. " + e.getMessage());
        }
    }
}
