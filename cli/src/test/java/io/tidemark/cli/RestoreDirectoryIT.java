package io.tidemark.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup has the records a and b, and a topic for dead letters. The data directory also has c, d and e. */
class RestoreDirectoryIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    Path root;

    private Path data() {
        return root.resolve("data");
    }

    private Path backup() {
        return root.resolve("backup");
    }

    @BeforeEach
    void backUpAndGoOn() throws Exception {
        try (LocalServer server = start(data());
                KafkaConsumer<String, String> consumer = consumer(server)) {
            run(server, "topics", "create", "orders");
            run(server, "queues", "create", "orders", "packers", "--start=earliest");
            write(server, "a", "b");
            consumer.commitSync(Map.of(ORDERS, new OffsetAndMetadata(1)));
        }
        try (Stream<Path> files = Files.walk(data())) {
            for (Path file : files.toList()) {
                Files.copy(file, backup().resolve(data().relativize(file)));
            }
        }
        try (LocalServer server = start(data())) {
            write(server, "c", "d", "e");
        }
    }

    @Test
    void cursorAndConditionFromTheDroppedPartAreNotMisled() throws Exception {
        String[] readOn = {"orders", "--format=value", "--cursor-file=" + root.resolve("cursor")};
        try (LocalServer server = start(data())) {
            assertThat(run(server, "read", readOn)).hasLineCount(5);
            assertThat(restore(data(), backup()).err()).contains("not restored", "already open");
        }

        CommandResult restored = restore(data(), backup());

        assertThat(restored.out())
                .contains("Restored", data().toRealPath().resolve("replaced-").toString());
        try (LocalServer server = start(data())) {
            assertThat(CommandResult.of("write", "orders", "x", "--if-end=5", "--url=" + server.url())
                            .err())
                    .contains("was restored");
            write(server, "f", "g", "h", "i");
            assertThat(run(server, "read", readOn)).isEqualTo("f\ng\nh\ni\n");
            assertThat(run(server, "topics", "describe", "orders"))
                    .contains("\"dropped_offsets\":[{\"from_offset\":2,\"to_offset\":6}]");
        }
        assertThat(CommandResult.of("audit", "--data=" + data(), "--deep").out())
                .contains("findings  none");
    }

    @Test
    void kafkasConsumerCrossesTwoJumpsInARowAndCountsLeaveThemOut() throws Exception {
        Path second = root.resolve("second");
        assertThat(restore(root.resolve("first"), backup(), "--yes").err()).isEmpty();
        assertThat(restore(second, root.resolve("first"), "--yes").err()).isEmpty();

        try (LocalServer server = start(second);
                KafkaConsumer<String, String> consumer = consumer(server)) {
            consumer.assign(List.of(ORDERS));
            consumer.seek(ORDERS, 5);
            long end = requireNonNull(consumer.endOffsets(List.of(ORDERS)).get(ORDERS));
            assertThat(end).isGreaterThan(1L << 32);
            ConditionWaiter.holds(
                    "the consumer is at the end",
                    () -> consumer.poll(Duration.ofMillis(100)).isEmpty() && consumer.position(ORDERS) == end);
            assertThat(run(server, "tail", "orders", "-n", "2", "--format=value"))
                    .isEqualTo("a\nb\n");
            assertThat(run(server, "groups", "lag", "billing")).contains("\"lag\":1,");

            write(server, "f");
            consumer.seek(ORDERS, 1);
            List<String> values = new ArrayList<>();
            ConditionWaiter.holds("the consumer has all records", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return consumer.position(ORDERS) > end;
            });
            assertThat(values).containsExactly("b", "f");
            assertThat(run(server, "read", "orders", "--offset=-2", "--format=value"))
                    .isEqualTo("b\nf\n");
            assertThat(run(server, "groups", "lag", "billing")).contains("\"lag\":2,");
            assertThat(run(server, "groups", "seek", "billing", "orders", "--offset=end", "--dry-run"))
                    .contains("\"skipped\":2,");
            assertThat(run(server, "topics", "trim", "orders", "--offset=" + end, "--dry-run"))
                    .contains("\"deleted\":2,\"kept\":1");
            assertThat(run(server, "queues", "describe", "orders", "packers")).contains("\"lag\":3,");
            // A receive request locks consecutive offsets, so it stops at the restore's offset gap. The test does not
            // accept the records.
            String[] receive = {"receive", "orders", "packers", "-n", "3"};
            assertThat(run(server, "queues", receive).lines())
                    .satisfiesExactly(job -> assertJob(job, 0, "a"), job -> assertJob(job, 1, "b"));
            assertThat(run(server, "queues", receive).lines()).satisfiesExactly(job -> assertJob(job, end, "f"));
        }
    }

    @Test
    void readersAtTheEndOfTheBackupGetEachNewRecordAfterATrimOverTheGap() throws Exception {
        assertThat(restore(data(), backup()).err()).isEmpty();

        try (LocalServer server = start(data());
                KafkaConsumer<String, String> consumer = consumer(server)) {
            consumer.commitSync(Map.of(ORDERS, new OffsetAndMetadata(2)));
            write(server, "f", "g");
            run(server, "topics", "trim", "orders", "--offset=6", "--yes");

            consumer.assign(List.of(ORDERS));
            List<String> values = new ArrayList<>();
            ConditionWaiter.holds("the consumer has all records", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return consumer.position(ORDERS) == 8;
            });
            assertThat(values).containsExactly("f", "g");
            assertThat(run(server, "read", "orders", "--offset=2", "--format=value"))
                    .isEqualTo("f\ng\n");
        }
    }

    @Test
    void groupSeekIntoATrimmedGapContinuesAtTheLogStart() throws Exception {
        assertThat(restore(data(), backup()).err()).isEmpty();

        try (LocalServer server = start(data())) {
            write(server, "f", "g");
            run(server, "topics", "trim", "orders", "--offset=6", "--yes");

            assertThat(CommandResult.of("groups", "seek", "billing", "orders", "--offset=1", "--url=" + server.url())
                            .err())
                    .contains("has no offset 1");
            assertThat(run(server, "groups", "seek", "billing", "orders", "--offset=2", "--yes"))
                    .contains("\"offset\":6,");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"queues/packers", "subscriptions/mail"})
    void seekOverHttpIntoATrimmedGapContinuesAtTheLogStart(String reader) throws Exception {
        assertThat(restore(data(), backup()).err()).isEmpty();

        try (LocalServer server = start(data());
                HttpClient http = HttpClient.newHttpClient()) {
            run(server, "subscriptions", "create", "orders", "mail", "--function=" + server.url() + "/none");
            run(server, "subscriptions", "pause", "orders", "mail");
            write(server, "f", "g");
            run(server, "topics", "trim", "orders", "--offset=6", "--yes");
            URI seek = server.url().resolve("/v3/clusters/local/topics/orders/" + reader + ":seek");

            assertThat(seekTo(http, seek, 1)).contains("out of range");
            assertThat(seekTo(http, seek, 2)).contains("\"lag\":2");
        }
    }

    private static String seekTo(HttpClient http, URI seek, long offset) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(seek)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"partition_id\":0,\"offset\":" + offset + "}"))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    @Test
    void seekByCountsRecordsOnBothSidesOfTheGap() throws Exception {
        assertThat(restore(data(), backup()).err()).isEmpty();

        try (LocalServer server = start(data())) {
            write(server, "f", "g");
            // The records have the offsets 0, 1, 6 and 7, and the group begins at 1.
            long[][] shiftsAndOffsets = {{2, 7}, {1, 8}, {-3, 1}, {Long.MAX_VALUE, 8}, {Long.MIN_VALUE, 0}};
            for (long[] step : shiftsAndOffsets) {
                assertThat(run(server, "groups", "seek", "billing", "orders", "--by=" + step[0], "--yes"))
                        .contains("\"offset\":" + step[1] + ",");
            }
        }
    }

    @Test
    void offsetsJumpIfTheDirectoryIsOlderThanTheBackup() throws Exception {
        // The directory "backup" stands for an old snapshot, over which the copy "newer" is restored. A consumer has
        // already read further than both of them.
        Path newer = root.resolve("newer");
        CommandResult.of("copy", "--data=" + data(), "--to-data=" + newer);
        String[] readOn = {"orders", "--format=value", "--cursor-file=" + root.resolve("cursor")};
        try (LocalServer server = start(data())) {
            write(server, "f", "g");
            assertThat(run(server, "read", readOn)).hasLineCount(7);
        }

        CommandResult restored = CommandResult.of("restore", "--data=" + backup(), "--from=" + newer, "--yes");

        assertThat(restored.out()).contains("Offsets have jumped in 2 partitions", "cannot be counted");
        try (LocalServer server = start(backup())) {
            write(server, "h", "i", "j");
            assertThat(run(server, "read", readOn)).isEqualTo("h\ni\nj\n");
        }
    }

    @Test
    void offsetsJumpIfOnlyANewTopicShowsThatTheDirectoryIsOlder() throws Exception {
        Path newer = root.resolve("newer");
        CommandResult.of("copy", "--data=" + data(), "--to-data=" + newer);
        try (LocalServer server = start(newer)) {
            run(server, "topics", "create", "later");
        }

        assertThat(CommandResult.of("restore", "--data=" + data(), "--from=" + newer, "--yes")
                        .out())
                .contains("Offsets have jumped in 3 partitions");
    }

    @Test
    void offsetsJumpIfOnlyANewPartitionShowsThatTheDirectoryIsOlder() throws Exception {
        Path newer = root.resolve("newer");
        CommandResult.of("copy", "--data=" + data(), "--to-data=" + newer);
        try (LocalServer server = start(newer)) {
            run(server, "topics", "configure", "orders", "--partitions=2", "--yes");
        }

        assertThat(restore(data(), newer).err()).contains("older than the backup", "A script needs --yes");
        assertThat(restore(data(), newer, "--yes").out()).contains("Offsets have jumped in 3 partitions");
    }

    @Test
    void rollbackBringsADroppedTopicBackAndOnlyThatTopicJumps() throws Exception {
        try (LocalServer server = start(data())) {
            run(server, "topics", "create", "later");
        }
        String out = restore(data(), backup()).out();
        Path replaced = Path.of(out.substring(out.lastIndexOf(' ')).strip());

        assertThat(restore(data(), replaced).out()).contains("Offsets have jumped in 1 partition ");
    }

    @Test
    void customerThatWasErasedAfterTheBackupIsGoneFromTheTopicAndItsDeadLetters() throws Exception {
        Path saved = root.resolve("saved");
        try (LocalServer server = start(data())) {
            run(server, "write", "orders", "secret", "--key=ann");
            run(server, "write", "dlq.packers", "secret", "--key=ann", "--header=__dlq.errors.topic=orders");
        }
        CommandResult.of("copy", "--data=" + data(), "--to-data=" + saved);
        try (LocalServer server = start(data())) {
            run(server, "erase", "orders", "--key=ann", "--yes");
        }

        CommandResult restored = restore(data(), saved);

        assertThat(restored.out())
                .startsWith("The restore repeats 2 erasures made after the backup: 1 in dlq.packers, 1 in orders.")
                .doesNotContain("erase those keys again");
        try (LocalServer server = start(data())) {
            run(server, "write", "orders", "welcome back", "--key=ann");
            assertThat(run(server, "read", "orders", "--key=ann"))
                    .contains("welcome back")
                    .doesNotContain("secret");
            assertThat(run(server, "read", "dlq.packers")).doesNotContain("secret");
        }
        assertThat(CommandResult.of("audit", "--data=" + data(), "--deep").out())
                .contains("findings  none");
        // The command copy also copies the history of erasures.
        Path moved = root.resolve("moved");
        CommandResult.of("copy", "--data=" + data(), "--to-data=" + moved, "--yes");
        assertThat(restore(moved, saved).out()).contains("repeats 2 erasures", "Restored");
    }

    @Test
    void loadOfAFileThatHasGrownSinceTheBackupWritesTheDroppedLinesAgain() throws Exception {
        Path file = root.resolve("lines.jsonl");
        Path saved = root.resolve("saved");
        for (int line = 0; line < 2; line++) {
            Files.writeString(
                    file,
                    "{\"time\":\"2026-01-01T00:00:0" + line + "Z\"}\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            try (LocalServer server = start(data())) {
                run(server, "load", "lines", file.toString());
            }
            if (line == 0) {
                CommandResult.of("copy", "--data=" + data(), "--to-data=" + saved);
            }
        }

        assertThat(restore(data(), saved).err()).isEmpty();

        try (LocalServer server = start(data())) {
            run(server, "load", "lines", file.toString());
            run(server, "load", "lines", file.toString());
            assertThat(run(server, "read", "lines", "--format=value")).isEqualTo(Files.readString(file));
        }
    }

    @Test
    void openTransactionOfTheBackupCommitsNeitherRecordsNorOffsets() throws Exception {
        try (LocalServer server = start(backup());
                KafkaConsumer<String, String> consumer = consumer(server)) {
            KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", server.kafkaAddress(), "transactional.id", "t"),
                    new StringSerializer(),
                    new StringSerializer());
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "open")).get();
            producer.sendOffsetsToTransaction(Map.of(ORDERS, new OffsetAndMetadata(2)), consumer.groupMetadata());
            producer.close(Duration.ZERO);
        }

        assertThat(restore(data(), backup()).err()).isEmpty();

        try (LocalServer server = start(data());
                KafkaConsumer<String, String> consumer = consumer(server)) {
            write(server, "f");
            assertThat(run(server, "read", "orders", "--format=value")).isEqualTo("a\nb\nf\n");
            assertThat(requireNonNull(consumer.committed(Set.of(ORDERS)).get(ORDERS))
                            .offset())
                    .isEqualTo(1);
        }
    }

    /**
     * The group's committed offset is among the backup's records (1), among the dropped records (4), or at the end of
     * the dropped records (5).
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 4, 5})
    void groupThatIsYoungerThanTheBackupGetsEachRecordWrittenAfterTheRestore(long committed) throws Exception {
        try (LocalServer server = start(data());
                KafkaConsumer<String, String> young = consumer(server, "young");
                KafkaConsumer<String, String> billing = consumer(server)) {
            young.commitSync(Map.of(ORDERS, new OffsetAndMetadata(committed)));
            billing.commitSync(Map.of(ORDERS, new OffsetAndMetadata(5)));
        }

        CommandResult restored = restore(data(), backup());

        try (LocalServer server = start(data());
                KafkaConsumer<String, String> young = consumer(server, "young");
                KafkaConsumer<String, String> billing = consumer(server)) {
            write(server, "f", "g");
            young.assign(List.of(ORDERS));
            List<String> values = new ArrayList<>();
            ConditionWaiter.holds("the consumer has all records", () -> {
                young.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return young.position(ORDERS) == 8;
            });
            assertThat(values).isEqualTo(committed == 1 ? List.of("b", "f", "g") : List.of("f", "g"));
            assertThat(billing.committed(Set.of(ORDERS))).containsEntry(ORDERS, new OffsetAndMetadata(1));
        }
        assertThat(restored.out()).contains("keep committed offsets that are not in the backup: young.");
        assertThat(CommandResult.of("audit", "--data=" + data(), "--deep").out())
                .contains("findings  none");
    }

    @Test
    void onlyCommittedOffsetsOfExistingGroupsAndPartitionsAreKept() throws Exception {
        try (LocalServer server = start(data());
                KafkaConsumer<String, String> young = consumer(server, "young")) {
            run(server, "topics", "create", "later");
            run(server, "topics", "configure", "orders", "--partitions=2", "--yes");
            run(server, "groups", "seek", "of-later", "later", "--to=latest", "--yes");
            run(server, "groups", "seek", "of-new-partition", "orders", "--partition=1", "--to=latest", "--yes");
            run(server, "groups", "seek", "deleted", "orders", "--to=latest", "--yes");
            run(server, "groups", "delete", "deleted");
            KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", server.kafkaAddress(), "transactional.id", "t"),
                    new StringSerializer(),
                    new StringSerializer());
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(ORDERS, new OffsetAndMetadata(1)), young.groupMetadata());
            producer.commitTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(ORDERS, new OffsetAndMetadata(2)), young.groupMetadata());
            producer.abortTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(ORDERS, new OffsetAndMetadata(3)), young.groupMetadata());
            producer.close(Duration.ZERO);
        }

        assertThat(restore(data(), backup()).out())
                .contains("keep committed offsets that are not in the backup: young.");

        try (LocalServer server = start(data());
                KafkaConsumer<String, String> young = consumer(server, "young")) {
            assertThat(young.committed(Set.of(ORDERS))).containsEntry(ORDERS, new OffsetAndMetadata(1));
        }
    }

    @Test
    void restoreNamesTheSubscriptionsQueuesAndConfigsThatItReverts() throws Exception {
        try (LocalServer server = start(backup())) {
            run(server, "topics", "configure", "orders", "retention.ms=1h", "--yes");
        }
        try (LocalServer server = start(data())) {
            run(server, "subscriptions", "create", "orders", "mail", "--function=" + server.url() + "/none");
            run(server, "queues", "create", "orders", "shippers");
            run(server, "topics", "configure", "orders", "tidemark.delete.protection=true");
        }

        assertThat(restore(data(), backup()).out())
                .containsSubsequence(
                        "drops these subscriptions: mail on orders.",
                        "drops these queues: shippers on orders.",
                        "orders: retention.ms from unlimited to 1 hour",
                        "orders: tidemark.delete.protection from true to false",
                        "Restored");
    }

    @Test
    void tableOfPartitionsShowsTheGapAndATrimCountsAnUpperBound() throws Exception {
        assertThat(restore(data(), backup()).out()).doesNotContain("The restore drops", "configs", "groups");

        try (LocalServer server = start(data())) {
            assertThat(run(server, "topics", "describe", "orders", "--format=table"))
                    .contains("A restore has dropped these offsets of partition 0: 2 to 5.");
            assertThat(CommandResult.of(
                                    "topics", "trim", "orders", "--offset=end", "--dry-run", "--url=" + server.url())
                            .err())
                    .contains("Would delete up to 2 records");
        }
    }

    @Test
    void restoreSaysWhatItDroppedAndKeepsTheUsersOfTheSameLog() throws Exception {
        addUser(backup(), "removed");
        addUser(data(), "admin");
        try (LocalServer server = start(data())) {
            run(server, "topics", "create", "newer");
            run(server, "write", "newer", "x");
        }

        assertThat(restore(data(), backup()).out())
                .contains("Dropped 4 records", "ACLs come from the previous data", "No offsets have jumped")
                .contains("that the previous data had", "with their tables: newer.");
        assertThat(usersOf(data())).containsExactly("admin");
    }

    @Test
    void restoreNamesTheNextStepsAndItsPrintedCommandGoesBack() throws Exception {
        String out = restore(data(), backup()).out();

        assertThat(out)
                .contains("repeats 0 erasures", "idempotent", "#after-the-cutover", "ACLs come from the previous data")
                .doesNotContain("with their tables");
        String command = "  tidemark restore ";
        String back = out.substring(out.indexOf(command) + command.length()).strip();
        assertThat(CommandResult.of("restore", back.split(" ", -1)).err()).isEmpty();
        try (LocalServer server = start(data())) {
            write(server, "f");
            assertThat(run(server, "read", "orders", "--format=value")).isEqualTo("a\nb\nc\nd\ne\nf\n");
        }
    }

    @Test
    void backupOfAnotherLogChangesNothingWithoutConfirmation() throws Exception {
        Path other = root.resolve("other");
        try (LocalServer server = start(other)) {
            run(server, "topics", "create", "orders");
            write(server, "theirs");
        }

        CommandResult refused = restore(other, backup());

        assertThat(refused.status()).isOne();
        assertThat(refused.err()).contains("belongs to a different log", "A script needs --yes");
        assertThat(other.toFile().list()).noneMatch(name -> name.startsWith("re"));
        try (LocalServer server = start(other)) {
            assertThat(run(server, "read", "orders", "--format=value")).isEqualTo("theirs\n");
        }
    }

    @Test
    void backupWithoutTopicsChangesNothingWithoutConfirmation() throws Exception {
        Path empty = root.resolve("empty");
        start(empty).close();

        CommandResult refused = restore(data(), empty);

        assertThat(refused.status()).isOne();
        assertThat(refused.err()).contains("belongs to a different log", "A script needs --yes");
        assertThat(data().toFile().list()).noneMatch(name -> name.startsWith("re"));
    }

    @Test
    void erasuresOfAnotherLogAreNotRepeated() throws Exception {
        Path other = root.resolve("other");
        try (LocalServer server = start(other)) {
            run(server, "topics", "create", "orders");
            run(server, "erase", "orders", "--key=ann", "--yes");
        }

        assertThat(restore(other, backup(), "--yes").out()).contains("repeats 0 erasures");
    }

    @Test
    void usersOfAnUnrelatedDirectoryDoNotReplaceThoseOfTheBackup() throws Exception {
        Path fresh = root.resolve("fresh");
        addUser(backup(), "ann");
        addUser(fresh, "admin");

        assertThat(CommandResult.of("restore", "--data=" + fresh, "--from=" + backup(), "--yes")
                        .out())
                .contains("ACLs come from the backup", "Offsets have jumped in 2 partitions");
        assertThat(usersOf(fresh)).containsExactly("ann");
    }

    @Test
    void removedUserStaysRemovedIfAllTopicsWereDeleted() throws Exception {
        Path saved = root.resolve("saved");
        addUser(data(), "admin");
        CommandResult.of("copy", "--data=" + data(), "--to-data=" + saved);
        addUser(saved, "removed");
        try (LocalServer server = start(data())) {
            run(server, "topics", "delete", "orders", "--yes");
        }

        assertThat(restore(data(), saved).out()).contains("ACLs come from the previous data", "have jumped in 1");
        assertThat(usersOf(data())).containsExactly("admin");
    }

    @Test
    void restoreOfALostDirectoryAsksAndSaysThatItCannotCount() {
        assertThat(restore(root.resolve("lost"), backup()).err())
                .contains("its erasures are unknown", "A script needs --yes");
        assertThat(root.resolve("lost")).doesNotExist();

        assertThat(restore(root.resolve("lost"), backup(), "--yes").out())
                .contains("cannot be counted", "ACLs come from the backup", "have jumped in 2 partitions")
                .contains(root.resolve("lost") + " did not exist", "tidemark groups seek GROUP TOPIC --to latest");
        assertThat(restore(root.resolve("lost"), backup()).out()).doesNotContain("did not exist");
    }

    private static void assertJob(String line, long offset, String value) {
        assertThat(line).contains("\"offset\":" + offset + ",", "\"data\":\"" + value + "\"");
    }

    private static void addUser(Path directory, String name) throws StartupException {
        try (ItemAndObjectStores stores = open(directory)) {
            new AccessStore(stores.items())
                    .putUser(name, new ScramCredential(name.getBytes(UTF_8), new byte[64], new byte[64], 4_096));
        }
    }

    private static Set<String> usersOf(Path directory) throws StartupException {
        try (ItemAndObjectStores stores = open(directory)) {
            return new AccessStore(stores.items()).load().users().keySet();
        }
    }

    private static ItemAndObjectStores open(Path directory) throws StartupException {
        return ItemAndObjectStores.open(new StorageBackend.Directory(directory), ProductionRuntimeEnvironment.create());
    }

    @Test
    void wrongBackupOrOptionChangesNothing() throws IOException {
        assertThat(restore(data(), root.resolve("none")).err()).contains("there is no data directory");
        assertThat(restore(data(), data()).err()).contains("different directories");
        assertThat(CommandResult.of("restore", "--from=" + backup()).err()).contains("--from requires --data");
        assertThat(CommandResult.of("restore", "--from=" + backup(), "--data=" + data(), "--time=-1h")
                        .err())
                .contains("no other option");
        Files.writeString(backup().resolve("items.mv"), "damage");
        assertThat(restore(data(), backup()).err()).contains("not restored", "items.mv");

        assertThat(data().toFile().list()).noneMatch(name -> name.startsWith("re"));
    }

    private static CommandResult restore(Path directory, Path from, String... options) {
        return CommandResult.of(
                "restore",
                Stream.concat(Stream.of("--data=" + directory, "--from=" + from), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static LocalServer start(Path directory) throws StartupException {
        return LocalServer.start(ServerOptions.DEFAULT
                .withPort(0)
                .withKafkaPort(0)
                .withLocation(new StorageBackend.Directory(directory)));
    }

    private static String run(LocalServer server, String command, String... arguments) {
        CommandResult result = CommandResult.of(
                command,
                Stream.concat(Stream.of(arguments), Stream.of("--url=" + server.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    private static void write(LocalServer server, String... values) {
        Stream.of(values).forEach(value -> run(server, "write", "orders", value));
    }

    private static KafkaConsumer<String, String> consumer(LocalServer server) {
        return consumer(server, "billing");
    }

    private static KafkaConsumer<String, String> consumer(LocalServer server, String group) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        server.kafkaAddress(),
                        "group.id",
                        group,
                        "enable.auto.commit",
                        "false",
                        "auto.offset.reset",
                        "none"),
                new StringDeserializer(),
                new StringDeserializer());
    }
}
