package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.manage.KeyCounts.InPartition;
import io.tidemark.common.Bytes;
import io.tidemark.topic.TopicConfig;
import io.tidemark.wire.BackupErasure;
import io.tidemark.wire.PartitionErasure;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code tidemark erase}: erases a key from each partition that has it, and from its copies. */
@Command(
        name = "erase",
        description = "erase a key's records from a topic, its dead letters and its Iceberg table",
        footer = {
            "Searches the topic, asks for confirmation, and writes a tombstone to each"
                    + " partition that has exactly this key. Background maintenance then removes the"
                    + " key's earlier records, usually within minutes. The topic does not have to be"
                    + " compacted.",
            "",
            "The command also erases the key from the topic's dead letters and its Iceberg"
                    + " table. If it cannot do that, it fails and says where the key may remain.",
            "Values and headers are not searched, so a dead letter without a key remains,"
                    + " including its error message. See docs/erasing.md.",
            "",
            "  tidemark erase customers --key c-17"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class EraseCommand implements Callable<Integer> {
    /** A dead letter whose writer has just missed our erasure request needs this long to arrive. */
    private static final Duration DEAD_LETTER_TIME = Duration.ofSeconds(2);

    @Spec
    CommandSpec spec;

    @Parameters(paramLabel = "TOPIC")
    String topic;

    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "the key, exactly as it is stored")
    Optional<String> text = Optional.empty();

    @Option(
            names = "--key-base64",
            paramLabel = "BYTES",
            description = "the key in base64, if it is binary or has a schema")
    Optional<String> base64 = Optional.empty();

    @Mixin
    Confirmation confirmation;

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    public Integer call() throws InterruptedException {
        Bytes key = key();
        ApiClient api = connection.connect();
        PrintWriter err = spec.commandLine().getErr();
        Map<String, String> configs = readConfigs(api);
        KeyCounts found = new KeyCounts(api, topic, key, Boolean.parseBoolean(configs.get(TopicConfig.KEY_INDEX)), err);
        show(found, key);
        Map<Integer, Long> tombstones = findTombstones(found, key);
        Map<Integer, InPartition> open = new TreeMap<>(found.partitionsOf(key));
        open.keySet().removeAll(tombstones.keySet());

        KeyCopies copies = new KeyCopies(api, topic, key, err, target -> commandFor(target, key));
        List<String> targets = new ArrayList<>();
        KeyCopies.Outcome outcome = copies.walk(copy -> targets.addAll(copies.describe(copy)));
        if (!open.isEmpty()) {
            announceTombstones(api);
            targets.addFirst(count(open) + " of " + topic);
        }
        if (!targets.isEmpty()) {
            confirmation.requireAlways(() -> "Erase " + String.join(", and ", targets) + "?");
        }
        // This removes nothing that can be read, so it needs no confirmation of its own. It comes before the
        // tombstones, so that it covers no record that is written after them.
        eraseFromBackups(copies);
        if (!targets.isEmpty()) {
            if (!open.isEmpty()) {
                tombstones.putAll(writeTombstones(copies, open.keySet(), outcome.hasDeadLetterTopics()));
            }
            outcome = copies.erase(listing::summarize);
        }

        if (!outcome.leftovers().isEmpty()) {
            throw new CommandFailure(String.join("\n", outcome.leftovers()));
        }
        if (!tombstones.isEmpty()) {
            new ErasureOutlook(api, topic, configs)
                    .times(tombstones, Instant.now())
                    .forEach(listing::summarize);
        } else if (found.hasValueInAnotherSpelling()) {
            throw new CommandFailure(
                    "No record of " + topic + " was erased, but another spelling of the key has a value.");
        }
        return 0;
    }

    private Map<String, String> readConfigs(ApiClient api) {
        Map<String, String> configs = new HashMap<>();
        try {
            api.configs(topic).forEach(config -> configs.put(config.name(), config.value()));
        } catch (ApiRefusal e) {
            if (!e.is("UNKNOWN_TOPIC_OR_PARTITION")) {
                throw e;
            }
            throw new CommandFailure(e.getMessage() + e.hint()
                    + " If it was deleted, its backups, Iceberg table and dead letters may still"
                    + " contain the key. To erase it there, create an empty topic with that name,"
                    + " and repeat this command.");
        }
        return configs;
    }

    /** Returns the offset of the tombstone in each partition where an earlier run has requested the erasure. */
    private Map<Integer, Long> findTombstones(KeyCounts found, Bytes key) {
        Map<Integer, Long> tombstones = new TreeMap<>();
        found.partitionsOf(key).forEach((partition, records) -> {
            if (found.isErased(partition, records)) {
                tombstones.put(partition, records.lastOffset());
            }
        });
        if (!tombstones.isEmpty()) {
            listing.summarize("These partitions already have a tombstone for the key: " + tombstones.keySet() + ".");
        }
        return tombstones;
    }

    private void eraseFromBackups(KeyCopies copies) {
        try {
            copies.send(topic, JsonNodeFactory.instance.objectNode().put("backups", true), BackupErasure.class);
            listing.summarize("A full restore will erase this key again.");
        } catch (ApiRefusal e) {
            if (!e.refusesUnknownField()) {
                throw e;
            }
            listing.summarize("The API is older than this CLI, and does not record erasures."
                    + " Erase this key again after a restore.");
        }
    }

    private void announceTombstones(ApiClient api) {
        listing.summarize("Consumers and workers will receive a tombstone (a record without a value) in each"
                + " partition that has the key.");
        TopicLeftovers.filtersAgainstTombstones(topic, api).forEach(listing::summarize);
    }

    /** Requests the erasure in these partitions, and returns the offsets of the tombstones. */
    private Map<Integer, Long> writeTombstones(KeyCopies copies, Set<Integer> partitions, boolean awaitsDeadLetters)
            throws InterruptedException {
        Map<Integer, Long> tombstones = new TreeMap<>();
        partitions.forEach(partition -> tombstones.put(partition, writeTombstone(copies, partition)));
        listing.summarize("Wrote a tombstone to each of these partitions: " + partitions
                + ". Readers still get the earlier values until maintenance removes them."
                + " \"tidemark topics describe\" shows the progress.");
        if (awaitsDeadLetters) {
            Thread.sleep(DEAD_LETTER_TIME);
        }
        return tombstones;
    }

    private static String count(Map<Integer, InPartition> partitions) {
        return PartitionRange.count(
                partitions.values().stream().mapToLong(InPartition::records).sum());
    }

    private Bytes key() {
        if (text.isPresent() == base64.isPresent()) {
            throw new ParameterException(spec.commandLine(), "specify either --key or --key-base64");
        }
        try {
            return text.map(Bytes::utf8)
                    .orElseGet(() -> Bytes.wrap(Base64.getDecoder().decode(base64.orElseThrow())));
        } catch (IllegalArgumentException _) {
            throw new ParameterException(
                    spec.commandLine(), "--key-base64 is not valid base64. For example, the key tea is dGVh");
        }
    }

    private void show(KeyCounts found, Bytes key) {
        if (found.partitionsOf(key).isEmpty()) {
            listing.summarize("No record of " + topic + " has exactly this key.");
        } else {
            listing.printTrees(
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
                .forEach(
                        (other, words) -> listing.summarize(words + " remains, with " + count(found.partitionsOf(other))
                                + ". If it is the same person, run: " + commandFor(topic, other)));
        if (found.unreadSpellings() > 0) {
            listing.summarize("Another spelling remains in " + PartitionRange.count(found.unreadSpellings())
                    + ", too large for the HTTP API. \"tidemark read --key\" shows the offsets, and"
                    + " a Kafka client can show the key.");
        }
        listing.summarize("Keys that differ in case, or that only contain this key, are not erased."
                + " \"tidemark read --grep TEXT -i\" finds them.");
        listing.summarize("Copies remain in your own backups and replicas."
                + " On AWS, DynamoDB's backup keeps them for another 35 days, and a versioned bucket"
                + " keeps them for bucket_noncurrent_days.");
    }

    private String commandFor(String target, Bytes key) {
        String option = StrictUtf8Codec.decode(key.toByteArray())
                .filter(plain -> Terminal.safe(plain).equals(plain))
                .map(plain -> "--key=" + Terminal.forShell(plain))
                .orElseGet(() -> "--key-base64=" + Base64.getEncoder().encodeToString(key.toByteArray()));
        String server = spec.commandLine().getParseResult().matchedOptions().stream()
                .filter(given -> given.longestName().matches("--(url|user|ca|sign)"))
                .distinct()
                .flatMap(given -> given.stringValues().stream()
                        .map(value -> " " + given.longestName() + "=" + Terminal.forShell(value)))
                .collect(Collectors.joining());
        return "tidemark erase "
                + (target.startsWith("-") ? option + server + " -- " + target : target + " " + option + server);
    }

    /** Returns the offset. */
    private long writeTombstone(KeyCopies copies, int partition) {
        try {
            ObjectNode body = JsonNodeFactory.instance.objectNode().put("partition_id", partition);
            return copies.send(topic, body, PartitionErasure.class).offset();
        } catch (CommandFailure e) {
            throw new CommandFailure("The key was not erased from partition " + partition
                    + " or later partitions, so run the command again. " + e.getMessage());
        }
    }
}
