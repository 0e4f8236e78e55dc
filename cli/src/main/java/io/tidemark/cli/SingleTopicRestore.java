package io.tidemark.cli;

import io.tidemark.Log;
import io.tidemark.TidemarkServices;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Output;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.records.ReadCommand;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.NearestName;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.InitProducerIdParameters;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Saves the committed records of one topic of a restored table. It writes only to that table, and never to the bucket. */
record SingleTopicRestore(LiveDeployment live, String table, RestoreText text, RuntimeEnvironment environment) {
    /** The topic's own limits may have been higher when a record was written, so the load has none. */
    private static final Map<String, String> DURING_LOAD = new TreeMap<>(Map.of(
            "retention.ms", "-1",
            "max.message.bytes", Integer.toString(Integer.MAX_VALUE),
            "message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE)));

    void run(TopicName name, Optional<String> key, TopicRestoreFile file) throws StartupException, IOException {
        StorageBackend location = live.beside(table);
        Topic topic;
        try (ItemAndObjectStores opened = ItemAndObjectStores.open(location, environment)) {
            ObjectStore bucket = new ReadOnlyBucket(opened.objects());
            Log log = TidemarkServices.withDefaults(bucket, opened.items(), environment)
                    .log();
            topic = find(log, name);
            abortTransactions(log, topic);
            ServerOptions options = ServerOptions.DEFAULT
                    .withLocation(location)
                    .withPort(0)
                    .withKafkaPort(0)
                    .withMaintenanceInterval(Optional.empty());
            try (LocalServer server = LocalServer.startOn(
                    new ItemAndObjectStores(bucket, opened.items(), Optional.empty(), () -> {}), options)) {
                read(server.url(), name, key, file);
            }
        }
        if (!file.leftOut().isEmpty()) {
            text.say("large", "These records are too large for HTTP. Before you delete the restored table, copy them");
            text.say("", "with a Kafka client from 127.0.0.1:9099, where the following server serves the topic:");
            text.command(text.tidemark(
                    "local", table, "--maintenance-interval", "off", "--port", "8089", "--kafka-port", "9099"));
            file.leftOut().forEach(position -> text.say("", position));
        } else if (file.lines() == 0) {
            throw new CommandFailure("not restored: the topic " + name + " had no records"
                    + key.map(wanted -> " with the key " + wanted).orElse("") + " at that time. "
                    + (key.isPresent() ? "Check the key, or specify" : "Specify")
                    + " an earlier --time. Maintenance is still paused.");
        }
        file.complete();
        text.say("saved", RepairText.count(file.lines(), "record") + " of the topic " + name + " in " + file.path());
        if (key.isEmpty()) {
            text.say(
                    "",
                    "The file also contains keys that were erased since that time."
                            + " Erase them again after loading it.");
        }
        printNextSteps(topic, file);
        if (!file.leftOut().isEmpty()) {
            throw new CommandFailure("The file is missing "
                    + RepairText.count(file.leftOut().size(), "record") + ". See the lines under \"large\".");
        }
    }

    private static Topic find(Log log, TopicName name) {
        List<Topic> topics = log.topics().all();
        return topics.stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CommandFailure("There was no topic " + name
                        + " at that time. If it was already deleted, specify an earlier --time."
                        + NearestName.hint(
                                name.value(),
                                topics.stream()
                                        .map(topic -> topic.name().value())
                                        .toList())));
    }

    /** An open transaction would hide all later records. A new epoch aborts it, and finishes one whose end is decided. */
    private static void abortTransactions(Log log, Topic topic) {
        log.transactions().forEach(transaction -> {
            if (transaction.startedAt().isPresent()) {
                log.transactions()
                        .initProducer(InitProducerIdParameters.begin(
                                Optional.of(transaction.transactionalId()), Duration.ofMinutes(1)));
            }
        });
        if (offsetsOf(log, topic).stream().anyMatch(offsets -> offsets.lastStableOffset() < offsets.highWatermark())) {
            throw new CommandFailure("An open transaction in the restored table could not be aborted, and would hide"
                    + " records. Run the command again. If that does not help, specify a slightly different --time.");
        }
    }

    static List<PartitionOffsets> offsetsOf(Log log, Topic topic) {
        List<TopicPartition> partitions = IntStream.range(0, topic.partitionCount())
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
        List<PartitionOffsets> offsets = new ArrayList<>();
        for (ResultOrError<PartitionOffsetsAndSize> status : log.partitions().status(partitions)) {
            switch (status) {
                case ResultOrError.Success<PartitionOffsetsAndSize> success ->
                    offsets.add(success.value().offsets());
                case ResultOrError.Failure<PartitionOffsetsAndSize> failure ->
                    throw new CommandFailure("The offsets of " + topic.name() + " cannot be read: "
                            + failure.details().message());
            }
        }
        return offsets;
    }

    private void read(URI server, TopicName name, Optional<String> key, TopicRestoreFile file) {
        List<String> arguments =
                new ArrayList<>(List.of("read", "--url=" + server, "--format=jsonl", "--order=partition"));
        key.ifPresent(wanted -> arguments.addAll(List.of("--key", wanted)));
        arguments.addAll(List.of("--", name.value()));
        Output lines = new Output(file);
        // The user's variables describe another server, and its login.
        CommandLine.IFactory withoutVariables = new CommandLine.IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                return type == ConnectionOptions.class
                        ? type.cast(new ConnectionOptions(Map.of()))
                        : CommandLine.defaultFactory().create(type);
            }
        };
        ReadCommand read = new ReadCommand();
        Main.parser(List.of(new CommandLine(read, withoutVariables)))
                .setOut(lines)
                .setErr(text.err())
                .parseArgs(arguments.toArray(String[]::new));
        try {
            Terminal.withRedirectedOutput(read);
        } catch (CommandFailure e) {
            if (read.hasGaps() && !file.leftOut().isEmpty()) {
                return;
            }
            text.say(
                    "failed",
                    "If objects are missing or damaged, repair the restored table, and run this command again:");
            text.command(text.tidemark("repair", table, "--from-table", live.table(), "--give-up"));
            throw new CommandFailure("not restored: " + e.getMessage()
                    + (file.lines() == 0 ? "" : " The records that could be read are in " + file.draft() + "."));
        } finally {
            lines.send();
        }
    }

    private void printNextSteps(Topic topic, TopicRestoreFile file) throws StartupException {
        Map<String, String> configs = new TreeMap<>(topic.config().defaults());
        configs.putAll(topic.config().overrides());
        // The new topic can have another default.
        configs.put(
                "retention.ms",
                topic.config().described("retention.ms").orElseThrow().value());
        text.say(
                "topic",
                RepairText.count(topic.partitionCount(), "partition") + ", and the configs "
                        + RestoreText.shell(pairs(configs)));
        String target = chooseTarget(topic);
        text.say("next", "1. Load the file. Add your deployment's --url to each command, and stop if one fails.");
        text.command(onTopic("topics create --partitions " + topic.partitionCount(), target, pairs(DURING_LOAD)));
        text.command(
                onTopic("load --keep-partitions", target, List.of(file.path().toString())));
        text.say(
                "",
                "2. Set the topic's configs. From then on, retention and compaction apply to the" + " loaded records.");
        String resets = DURING_LOAD.keySet().stream()
                .filter(name -> !configs.containsKey(name))
                .map(name -> " --reset " + name)
                .collect(Collectors.joining());
        text.command(onTopic("topics configure --yes" + resets, target, pairs(configs)));
        text.say("", "3. Only if the load succeeded, delete the restored table and resume maintenance.");
        text.command(text.aws("delete-table", table));
        text.command(text.resumption(live.tableInUse()));
    }

    /** Returns a name that no topic of the deployment has, and says why if it is not the old one. */
    private String chooseTarget(Topic topic) throws StartupException {
        Map<String, Topic> today = new TreeMap<>();
        try (ItemAndObjectStores used = live.openTableInUse()) {
            TidemarkServices.withDefaults(used.objects(), used.items(), environment)
                    .log()
                    .topics()
                    .all()
                    .forEach(any -> today.put(any.name().value(), any));
        } catch (UnreadableItemException _) {
            text.say("", "The deployment's topics cannot be read, so the following commands use a new topic.");
            return withSuffix(topic, "-rescued");
        }
        Topic namesake = today.get(topic.name().value());
        if (namesake == null) {
            return topic.name().value();
        } else if (namesake.id().equals(topic.id())) {
            text.say("", "This topic has not been deleted since. To restore a deleted one, specify an earlier --time.");
            text.say("", "Loading into it would duplicate its records, so the following commands use a new topic.");
            text.say("", "See docs/erasing.md#after-a-mistake.");
        } else {
            String partitions = RepairText.count(namesake.partitionCount(), "partition");
            text.say("", "It was deleted and created again, with " + partitions + ". Producers write to that topic.");
            text.say(
                    "",
                    "The following commands use a different name."
                            + " To get the old name back, see docs/reference/recovery.md#single-topic-restore.");
        }
        String target = withSuffix(topic, "-rescued");
        for (int number = 2; today.containsKey(target); number++) {
            target = withSuffix(topic, "-rescued-" + number);
        }
        return target;
    }

    private static String withSuffix(Topic topic, String suffix) {
        String name = topic.name().value();
        return name.substring(0, Math.min(name.length(), TopicName.MAX_LENGTH - suffix.length())) + suffix;
    }

    private static List<String> pairs(Map<String, String> configs) {
        return configs.entrySet().stream()
                .map(config -> config.getKey() + "=" + config.getValue())
                .toList();
    }

    private static String onTopic(String command, String topic, List<String> more) {
        List<String> words = Stream.concat(Stream.of(topic), more.stream()).toList();
        boolean looksLikeOption = words.stream().anyMatch(word -> word.startsWith("-"));
        return "tidemark " + command + (looksLikeOption ? " -- " : " ") + RestoreText.shell(words);
    }

    /** The bucket of the live deployment. */
    private static final class ReadOnlyBucket extends ForwardingObjectStore {
        ReadOnlyBucket(ObjectStore bucket) {
            super(bucket);
        }

        @Override
        public boolean putIfAbsent(String key, Bytes content) {
            throw refusal();
        }

        @Override
        public ObjectWriter write(String key) {
            throw refusal();
        }

        @Override
        public void delete(List<String> keys) {
            throw refusal();
        }

        private static IllegalStateException refusal() {
            return new IllegalStateException("A single-topic restore must not write to the bucket.");
        }
    }
}
