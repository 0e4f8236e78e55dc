package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.TestProcess;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.common.Bytes;
import io.tidemark.layout.BucketMark;
import io.tidemark.layout.LastMaintenanceRun;
import io.tidemark.layout.MaintenancePause;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.TableIdItem;
import io.tidemark.layout.TopicItem;
import io.tidemark.ops.repair.TableRestore;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.StoredObject;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.FaultProxy;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The emulator ignores the time of a restore, so most tests create the restored table at the moment that it shall have. */
@NeedsAws
class RestoreCommandIT {
    private static final long[] LARGE = LongStream.range(0, 500).toArray();
    private static final Instant TIME = Instant.parse("2026-03-04T06:00:00Z");
    private static final String AT_TIME = "--time=" + TIME;

    private final AwsSettings live = AwsTestEndpoint.newStores();
    private final AwsStores stores = AwsTestEndpoint.open(live);
    private final TestEnvironment env =
            new TestEnvironment(stores.items(), stores.objects(), new Random(1), Runnable::run) {};
    private final Topic orders = env.create("orders", 2, Map.of("retention.ms", "-1", "segment.bytes", "2000000"));

    @TempDir
    Path folder;

    @AfterEach
    void close() {
        stores.close();
    }

    private void maintain(int days) {
        for (int day = 0; day < days; day++) {
            env.passes(Duration.ofHours(25));
            assertThat(env.runDue(StoreInterceptor.NONE).failed()).isEmpty();
        }
        // The commands use the real clock. By that of the test, each backup would be months old.
        new LastMaintenanceRun(stores.items()).replace(Instant.now());
    }

    private void write(Topic topic, int partition) {
        TestEnvironment.value(SweepEnvironment.produce(env.process(), topic, partition, LARGE));
    }

    private void writeToBothPartitions() {
        maintain(1);
        write(orders, 0);
        write(orders, 1);
    }

    private String copyTable(String purpose, Instant time) {
        String name = new TableRestore(live.table(), purpose, time).newTable();
        AwsTestEndpoint.copyTable(live, name);
        return name;
    }

    private CommandResult restore(String... options) {
        return run("restore", live.table(), options);
    }

    private CommandResult run(String command, String table, String... options) {
        return run(live.endpoint().orElseThrow(), command, table, options);
    }

    private CommandResult run(URI endpoint, String command, String table, String... options) {
        Stream<String> place = Stream.of("--endpoint=" + endpoint, "--table=" + table, "--bucket=" + live.bucket());
        return CommandResult.of(
                command, Stream.concat(place, Stream.of(options)).toArray(String[]::new));
    }

    /** Runs the first command of an output that has this text. Its words must need no quotes. */
    private static CommandResult runPrinted(CommandResult printed, String text, String... more) {
        String line = printed.out()
                .lines()
                .filter(any -> any.contains("  tidemark ") && any.contains(text))
                .findFirst()
                .orElseThrow();
        List<String> words = Stream.concat(Stream.of(line.strip().split(" ")), Stream.of(more))
                .toList();
        return CommandResult.of(words.get(1), words.stream().skip(2).toArray(String[]::new));
    }

    private Map<ItemKey, Item> liveItemsWithoutPause() {
        Map<ItemKey, Item> items = new HashMap<>(AwsTestEndpoint.scan(live));
        items.remove(MaintenancePause.KEY);
        return items;
    }

    private List<StoredObject> objects() {
        return stores.objects().list("", "", 1_000);
    }

    private boolean isPaused() {
        return MaintenancePause.until(stores.items(), Clock.systemUTC()).isPresent();
    }

    @Test
    void withoutATimeItOnlyPausesAndItsPrintedCommandResumes() {
        writeToBothPartitions();
        Map<ItemKey, Item> before = AwsTestEndpoint.scan(live);

        CommandResult paused = restore();

        Instant until =
                MaintenancePause.until(stores.items(), Clock.systemUTC()).orElseThrow();
        assertThat(paused.status()).isZero();
        assertThat(paused.err()).isEmpty();
        assertThat(paused.out()).contains("until " + until);
        assertThat(run("audit", live.table()).out()).contains("paused", "until " + until, "findings  none");
        assertThat(liveItemsWithoutPause()).isEqualTo(before);
        assertThat(runPrinted(paused, "--resume-maintenance").status()).isZero();
        assertThat(AwsTestEndpoint.scan(live)).isEqualTo(before);
    }

    @Test
    @DisabledIfSystemProperty(named = "tidemark.localstack", matches = "true", disabledReason = "it restores no table")
    void eachRefusalOfTheTimeComesAfterThePause() {
        maintain(1);
        assertRefusedAfterThePause("-2h", "does not have point-in-time recovery enabled");
        AwsTestEndpoint.enableBackups(live);
        assertRefusedAfterThePause("-2h", "can be restored to a time from");
        assertRefusedAfterThePause("2999-01-01", "is in the future");
        assertRefusedAfterThePause("soon", "is not a valid, unambiguous time");
    }

    private void assertRefusedAfterThePause(String time, String reason) {
        MaintenancePause.end(stores.items());
        CommandResult refused = restore("--time", time);
        assertThat(refused.status()).isNotZero();
        assertThat(refused.err()).contains(reason);
        assertThat(isPaused()).isTrue();
    }

    @Test
    @DisabledIfSystemProperty(named = "tidemark.localstack", matches = "true", disabledReason = "it restores no table")
    void movingTimeIsRestoredAndThePrintedCommandFindsTheSameTable() {
        writeToBothPartitions();
        AwsTestEndpoint.enableBackups(live);
        Instant inWindow = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        ConditionWaiter.holds(
                "the backups have a whole second", () -> Instant.now().isAfter(inWindow));

        CommandResult first = restore("--time=now");
        write(orders, 0);
        CommandResult second = runPrinted(first, "--time");

        assertThat(first.out())
                .contains("DynamoDB is creating " + live.table() + "-restored-", "compared")
                .doesNotContain("ahead");
        assertThat(second.out()).contains("orders: 500 offsets").doesNotContain("DynamoDB is creating");
    }

    @Test
    void tableOfThreeDaysBeforeIsRepairedAndALossNeedsGiveUp() {
        writeToBothPartitions();
        Topic gone = env.create("gone", 1, Map.of());
        String restored = copyTable("restored", TIME);
        maintain(3);
        env.deleteBefore(new TopicPartition(orders.name(), 1), 100);
        env.process().topics().delete(gone.name());
        write(orders, 0);
        write(env.create("later", 1, Map.of()), 0);
        Map<ItemKey, Item> before = liveItemsWithoutPause();

        CommandResult refused = restore(AT_TIME);
        CommandResult declined = CommandResult.withInput(new byte[0], () -> restore(AT_TIME, "--give-up"));
        CommandResult done = runPrinted(refused, "--time", "--give-up", "--yes");

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.err()).contains("1 partition with lost records", "--give-up");
        assertThat(refused.out())
                .contains("repaired  orders-0", "lost: offsets 0 to 99,")
                .doesNotContain("adopt-bucket");
        assertThat(declined.err()).contains("give up 100 records", "Nothing was given up");
        assertThat(done.status()).isZero();
        assertThat(done.out())
                .containsSubsequence(
                        "repaired  orders-1",
                        "findings  none",
                        "returns   gone:",
                        "ahead     orders: 500 offsets",
                        "created   later: is new, with 500 offsets",
                        "before "
                                + MaintenancePause.until(stores.items(), Clock.systemUTC())
                                        .orElseThrow(),
                        "tidemark local --table " + restored,
                        "table_name = \"" + restored + "\"",
                        "delete-table --table-name " + live.table() + " ")
                .doesNotContain("24 hours", "auto-approve");
        assertThat(liveItemsWithoutPause()).isEqualTo(before);
        assertThat(run("audit", restored, "--deep").status()).isZero();
        assertThat(runPrinted(done, "adopt-bucket").err()).isEmpty();
        assertThat(restore(AT_TIME).err()).contains(restored + " has already adopted the bucket");
    }

    @Test
    void restoreThatIsKilledAtEachWriteEndsWhenItIsRepeated() {
        // Each kill costs two restores and an audit on the emulator, so only the nightly run tries every write.
        int stride = SeededTestRunner.size(3, 1);
        AwsTestEndpoint.enableVersioning(live);
        maintain(1);
        write(orders, 0);
        List<String> tables = Stream.iterate(TIME, time -> time.plusSeconds(1))
                .limit(24 + stride)
                .map(time -> copyTable("restored", time))
                .toList();
        List<String> batches = stores.objects().list("data/", "", 10).stream()
                .map(StoredObject::key)
                .toList();
        maintain(3);
        batches.forEach(key -> AwsTestEndpoint.forgetVersions(live, key));
        Map<ItemKey, Item> before = liveItemsWithoutPause();
        int kills = 0;

        for (; ; kills += stride) {
            stores.objects().putIfAbsent("tables/" + kills, Bytes.utf8("x"));
            stores.objects().delete(List.of("tables/" + kills));
            String time = "--time=" + TIME.plusSeconds(kills);
            try (FaultProxy proxy = new FaultProxy(live.endpoint().orElseThrow())) {
                BooleanSupplier wasKilled =
                        proxy.denyAllAfter(operation -> operation.matches("(Put|Update|Delete).*"), kills + 1);
                CommandResult killed = run(proxy.uri(), "restore", live.table(), time);
                if (!wasKilled.getAsBoolean()) {
                    assertThat(killed.status()).isZero();
                    break;
                }
                assertThat(killed.status()).isEqualTo(1);
            }
            assertThat(restore(time).out())
                    .contains("findings  none", "adopt-bucket")
                    .doesNotContain("lost:");
            assertThat(run("audit", tables.get(kills), "--deep").status()).isZero();
            assertThat(stores.objects().get("tables/" + kills, 0, 1)).isPresent();
        }

        assertThat(kills).isGreaterThan(5);
        assertThat(liveItemsWithoutPause()).isEqualTo(before);
    }

    @Test
    void missingPermissionIsNamedWithTheMessageOfAws() {
        maintain(1);
        try (FaultProxy proxy = new FaultProxy(live.endpoint().orElseThrow())) {
            proxy.deny("DescribeTable");

            assertThat(run(proxy.uri(), "restore", live.table(), AT_TIME).err())
                    .contains("dynamodb:DescribeTable", "AccessDeniedException: injected")
                    .hasLineCount(1);
        }
    }

    @Test
    void emptiedBucketWithVersioningGetsAllObjectsBack() {
        AwsTestEndpoint.enableVersioning(live);
        writeToBothPartitions();
        copyTable("restored", TIME);
        List<StoredObject> before = objects();
        stores.objects().delete(before.stream().map(StoredObject::key).toList());
        assertThat(restore().status()).isZero();

        CommandResult result = restore(AT_TIME);

        assertThat(result.out())
                .contains("removed 2 delete markers", "findings  none")
                .doesNotContain("damaged");
        assertThat(objects()).isEqualTo(before);
    }

    @Test
    void topicRestoreBringsBackOnlyTheObjectsOfTheLogAndSaysThatErasuresTakeLonger() {
        AwsTestEndpoint.enableVersioning(live);
        writeToBothPartitions();
        maintain(1);
        write(orders, 0);
        copyTable("rescue", TIME);
        List<StoredObject> ofLog = objects();
        stores.objects().putIfAbsent("tables/pay-1/data/x.parquet", Bytes.utf8("x"));
        stores.objects().delete(objects().stream().map(StoredObject::key).toList());

        CommandResult restoredTopic = restore(AT_TIME, "--topic=orders", "--output=" + folder.resolve("orders.jsonl"));

        assertThat(stores.objects().list("tables/", "", 1)).isEmpty();
        assertThat(objects()).containsAll(ofLog);
        assertThat(restoredTopic.out()).contains("1,500 records", "bucket_noncurrent_days starts over");
    }

    @Test
    void eachRunSaysWhichFoldersOfIcebergTablesNothingWillDelete() {
        AwsTestEndpoint.enableVersioning(live);
        maintain(1);
        copyTable("restored", TIME);
        stores.objects().putIfAbsent("tables/pay-1/data/x.parquet", Bytes.utf8("x"));
        stores.objects().delete(List.of("tables/pay-1/data/x.parquet"));

        for (CommandResult result : List.of(restore(AT_TIME), restore(AT_TIME))) {
            assertThat(result.out()).contains("delete the folder tables/NAME-NUMBER/", "#folders-that-you-must-delete");
        }
    }

    @Test
    void damageInTheLiveTableHidesNoNextStep() {
        writeToBothPartitions();
        Topic sound = env.create("sound", 1, Map.of());
        copyTable("restored", TIME);
        write(sound, 0);
        copyTable("rescue", TIME);
        Topic later = env.create("later", 1, Map.of());
        stores.items().delete(PartitionHead.key(orders.partition(1)), List.of());
        stores.items().delete(PartitionHead.key(later.partition(0)), List.of());
        CommandResult withoutHeads = restore(AT_TIME);
        stores.items()
                .update(
                        TopicItem.key(orders.name()),
                        ItemUpdate.builder()
                                .set(AttributePath.of("v"), ItemValue.of(99))
                                .build());
        CommandResult withoutTopic = restore(AT_TIME);
        CommandResult restoredTopic = restore(AT_TIME, "--topic=orders", "--output=" + folder.resolve("orders.jsonl"));

        assertThat(List.of(withoutHeads, withoutTopic, restoredTopic))
                .allSatisfy(
                        result -> assertThat(result.status()).as(result.err()).isZero());
        assertThat(withoutHeads.out())
                .contains(
                        "unknown   orders in the table " + live.table(),
                        "unknown   later in",
                        "sound: 500 offsets",
                        "adopt-bucket");
        assertThat(withoutTopic.out())
                .contains("unknown   the topics in the table " + live.table(), "layout version 99", "adopt-bucket")
                .doesNotContain("was deleted since");
        assertThat(restoredTopic.out()).contains("--partitions 2 orders-rescued", "--resume-maintenance");
    }

    @Test
    void nextStepsNameThePolicyAndTheErasedValuesOfTheOldTable() {
        maintain(1);
        copyTable("restored", TIME);

        assertThat(restore(AT_TIME).out())
                .contains("recovery.md#permissions", "Erasures do not remove values")
                .doesNotContain("bucket_noncurrent_days", "Iceberg");
    }

    @Test
    void bucketOfSomethingElseKeepsItsDeleteMarkers() {
        maintain(1);
        copyTable("restored", TIME);
        AwsSettings other = AwsTestEndpoint.newStores();
        AwsTestEndpoint.enableVersioning(other);
        try (AwsStores photos = AwsTestEndpoint.open(other)) {
            photos.objects().putIfAbsent("data/photo", Bytes.utf8("x"));
            photos.objects().delete(List.of("data/photo"));

            assertThat(CommandResult.of(
                                    "restore",
                                    AT_TIME,
                                    "--endpoint=" + live.endpoint().orElseThrow(),
                                    "--table=" + live.table(),
                                    "--bucket=" + other.bucket())
                            .err())
                    .contains("Check both names");

            assertThat(photos.objects().list("", "", 1)).isEmpty();
        }
    }

    @Test
    void secondRestoreOfTheOldTableNeedsThePauseOfTheNewOne() {
        writeToBothPartitions();
        String first = copyTable("restored", TIME);
        write(orders, 0);
        String second = copyTable("restored", TIME.plusSeconds(60));
        assertThat(runPrinted(restore(AT_TIME), "adopt-bucket").status()).isZero();

        for (CommandResult refused : List.of(restore(), restore("--time=" + TIME.plusSeconds(60)))) {
            assertThat(refused.status()).isEqualTo(1);
            assertThat(refused.err()).contains("is not paused", "tidemark restore --table " + first);
        }
        assertThat(run("restore", first).status()).isZero();
        CommandResult again = restore("--time=" + TIME.plusSeconds(60));

        assertThat(again.err()).contains("also drops all records that were written since the first");
        assertThat(again.out()).contains("findings  none", "still uses " + first, "delete-table --table-name " + first);
        assertThat(runPrinted(again, "adopt-bucket").out()).contains("belongs to the table " + second);
    }

    @Test
    void serverOnlyReadsIfAnotherTableHasTheBucket() throws Exception {
        writeToBothPartitions();
        String restored = copyTable("restored", TIME);

        try (LocalServer owner = serverOn(live.table());
                LocalServer other = serverOn(restored)) {
            assertThat(post(owner, "/orders/values", "1").statusCode()).isEqualTo(200);
            assertThat(post(other, "/orders/records:read", "{\"limit\":1}").body())
                    .contains("\"offset\":0");
            assertThat(List.of(
                            post(other, "/orders/values", "1"),
                            post(other, "/orders/values", "\"" + "large".repeat(2_000) + "\""),
                            post(other, "", "{\"topic_name\":\"new\"}")))
                    .allSatisfy(refused -> {
                        assertThat(refused.statusCode()).isEqualTo(503);
                        assertThat(refused.body()).contains("is read-only", "belongs to the table " + live.table());
                    });
        }
    }

    @Test
    void serverOnTheOldTableAcknowledgesNothingAfterTheCutoverAndGoingBackRevivesIt() throws Exception {
        writeToBothPartitions();
        String restored = copyTable("restored", TIME);
        try (LocalServer forgotten = serverOn(live.table())) {
            String record = "{\"partition_id\":0,\"value\":{\"type\":\"JSON\",\"data\":1}}";
            assertThat(post(forgotten, "/orders/records", record).body()).contains("\"offset\":500");

            assertThat(run("adopt-bucket", restored).out()).contains(live.table() + " is retired");

            assertThat(List.of(
                            post(forgotten, "/orders/records", record),
                            post(forgotten, "", "{\"topic_name\":\"new\"}")))
                    .allSatisfy(refused -> {
                        assertThat(refused.statusCode()).isGreaterThanOrEqualTo(500);
                        assertThat(refused.body()).contains("is retired", restored);
                    });
            assertThatThrownBy(() -> serverOn(live.table())).hasMessageContaining("is retired");
            try (LocalServer next = serverOn(restored)) {
                assertThat(post(next, "/orders/records", record).body()).contains("\"offset\":502");
            }
            assertThat(run("adopt-bucket", live.table()).out()).contains(restored + " is retired");
            assertThat(post(forgotten, "/orders/records", record).body()).contains("\"offset\":504");
        }
        assertThat(run("audit", live.table(), "--deep").out()).contains("findings  none");
    }

    @Test
    void serverOnTheOldTableCommitsNoOffsetsOfAGroup() throws Exception {
        writeToBothPartitions();
        String restored = copyTable("restored", TIME);
        org.apache.kafka.common.TopicPartition first = new org.apache.kafka.common.TopicPartition("orders", 0);
        try (LocalServer forgotten = LocalServer.start(
                        optionsFor(live.table()).withAdvertised(InetSocketAddress.createUnresolved("127.0.0.1", 0)));
                KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                forgotten.kafkaAddress(),
                                "group.id",
                                "g",
                                "enable.auto.commit",
                                "false"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.commitSync(Map.of(first, new OffsetAndMetadata(1)));

            assertThat(run("adopt-bucket", restored).status()).isZero();

            assertThatThrownBy(
                            () -> consumer.commitSync(Map.of(first, new OffsetAndMetadata(2)), Duration.ofSeconds(3)))
                    .isInstanceOf(KafkaException.class);
        }
    }

    @Test
    void drillOnACopyOfTheBucketLeavesTheLiveTableAlone() {
        writeToBothPartitions();
        String drill = copyTable("restored", TIME);
        String copy = "--bucket=" + copyBucket();
        String endpoint = "--endpoint=" + live.endpoint().orElseThrow();
        assertThat(CommandResult.of("restore", endpoint, "--table=" + live.table(), copy, AT_TIME)
                        .status())
                .isZero();
        Map<ItemKey, Item> before = AwsTestEndpoint.scan(live);

        CommandResult adopted =
                CommandResult.of("adopt-bucket", endpoint, "--table=" + drill, copy, "--yes", "--force");

        assertThat(AwsTestEndpoint.scan(live)).isEqualTo(before);
        assertThat(adopted.out())
                .contains(live.table() + " uses the bucket " + live.bucket(), "belongs to the table " + drill)
                .doesNotContain("is retired");
        // Going back in the copy would take the live table from its own bucket.
        assertThat(CommandResult.of("adopt-bucket", endpoint, "--table=" + live.table(), copy)
                        .err())
                .contains("uses the bucket " + live.bucket(), "--yes");
        assertThat(AwsTestEndpoint.scan(live)).isEqualTo(before);
    }

    @Test
    void cutoverKeepsTheUsersOfTheOldTable() {
        writeToBothPartitions();
        AccessStore users = new AccessStore(stores.items());
        Stream.of("ann", "bob")
                .forEach(name ->
                        users.putUser(name, new ScramCredential(new byte[] {1}, new byte[64], new byte[64], 4_096)));
        String restored = copyTable("restored", TIME);
        users.removeUser("bob");
        users.putUser("ann", new ScramCredential(new byte[] {2}, new byte[64], new byte[64], 4_096));

        assertThat(run("adopt-bucket", restored).err()).isEmpty();

        try (AwsStores next = AwsTestEndpoint.open(new AwsSettings(
                restored, live.bucket(), live.region(), live.endpoint(), live.checksums(), live.limits()))) {
            assertThat(new AccessStore(next.items()).load().users())
                    .containsOnlyKeys("ann")
                    .allSatisfy((_, credential) -> assertThat(credential.salt()).containsExactly(2));
        }
    }

    @Test
    void scriptNeedsConfirmationToRetireATableWhoseBucketIsUnknown() {
        writeToBothPartitions();
        // Release 0.11.0 writes the item like this.
        stores.items()
                .put(
                        TableIdItem.KEY,
                        TableIdItem.encode(TableIdItem.read(stores.items()).orElseThrow()),
                        List.of());
        String restored = copyTable("restored", TIME);
        Map<ItemKey, Item> before = AwsTestEndpoint.scan(live);

        assertThat(run("adopt-bucket", restored).err()).contains(live.table() + " will reject", "a copy", "--yes");
        assertThat(AwsTestEndpoint.scan(live)).isEqualTo(before);

        env.runDue(StoreInterceptor.NONE);
        assertThat(run("adopt-bucket", restored).out()).contains(live.table() + " is retired");
    }

    @Test
    void oldTableIsRetiredAlthoughMaintenanceHasNeverMarkedTheBucket() {
        writeToBothPartitions();
        stores.items().delete(TableIdItem.KEY, List.of());
        stores.objects().delete(List.of(BucketMark.key(1)));
        String restored = copyTable("restored", TIME);

        assertThat(run("adopt-bucket", restored, "--yes").out()).contains(live.table() + " is retired");
        assertThat(run("audit", live.table()).err()).contains("is retired");
    }

    @Test
    void cutoverRepeatsAnErasureOfTheOldTable() throws StartupException {
        writeToBothPartitions();
        try (LocalServer server = serverOn(live.table())) {
            CommandResult.of("write", "orders", "secret", "--key=ann", "--url=" + server.url());
            copyTable("restored", TIME);
            CommandResult.of("erase", "orders", "--key=ann", "--yes", "--url=" + server.url());
        }
        String restored = new TableRestore(live.table(), "restored", TIME).newTable();

        assertThat(run("adopt-bucket", restored, "--yes").out())
                .startsWith("The restore repeats 1 erasure made after the backup: 1 in orders.");

        try (LocalServer server = serverOn(restored)) {
            assertThat(CommandResult.of("read", "orders", "--key=ann", "--url=" + server.url())
                            .out())
                    .hasLineCount(1)
                    .doesNotContain("secret");
        }
        assertThat(run("audit", restored, "--deep").out()).contains("findings  none");
    }

    /** No group exists at the time of the backup, so the restored table lacks the topic of the offsets too. */
    @Test
    void cutoverKeepsTheOffsetsOfAYoungerGroupAndNamesAYoungerQueue() throws StartupException {
        writeToBothPartitions();
        String restored = copyTable("restored", TIME);
        write(orders, 0);
        InetSocketAddress advertised = InetSocketAddress.createUnresolved("127.0.0.1", 0);
        try (LocalServer server = LocalServer.start(optionsFor(live.table()).withAdvertised(advertised))) {
            CommandResult.of("groups", "seek", "young", "orders", "--to=latest", "--yes", "--url=" + server.url());
            CommandResult.of("queues", "create", "orders", "packers", "--url=" + server.url());
        }

        CommandResult prepared = restore(AT_TIME);
        CommandResult adopted = run("adopt-bucket", restored, "--yes");

        try (LocalServer server = LocalServer.start(optionsFor(restored).withAdvertised(advertised))) {
            CommandResult.of("write", "orders", "new", "--partition=0", "--url=" + server.url());
            assertThat(CommandResult.of("groups", "lag", "young", "--url=" + server.url())
                            .out()
                            .lines())
                    .satisfiesExactly(
                            first -> assertThat(first).contains("\"lag\":1,"),
                            second -> assertThat(second).contains("\"lag\":0,"));
        }
        assertThat(prepared.out()).contains("drops these queues: packers on orders.");
        assertThat(adopted.out())
                .containsSubsequence("drops these queues: packers on orders.", "not in the backup: young.");
        assertThat(run("audit", restored, "--deep").out()).contains("findings  none");
    }

    private String copyBucket() {
        AwsSettings copy = AwsTestEndpoint.newStores();
        try (AwsStores target = AwsTestEndpoint.open(copy)) {
            stores.objects()
                    .list("", "", 1_000)
                    .forEach(object -> target.objects()
                            .putIfAbsent(
                                    object.key(),
                                    stores.objects()
                                            .get(object.key(), 0, 1 << 24)
                                            .orElseThrow()));
        }
        return copy.bucket();
    }

    @Test
    void adoptionAfterThePauseChangesNothingAndPrintsTheRestoreThatRepairs() {
        writeToBothPartitions();
        String restored = copyTable("restored", TIME);
        maintain(3);
        Map<ItemKey, Item> before = AwsTestEndpoint.scan(live);

        CommandResult refused = run("adopt-bucket", restored);

        assertThat(refused.status()).isEqualTo(1);
        assertThat(AwsTestEndpoint.scan(live)).isEqualTo(before);
        CommandResult repaired = runPrinted(new CommandResult(1, refused.err(), ""), "restore --table " + live.table());
        assertThat(repaired.out()).contains("repaired  orders-0").doesNotContain("lost:");
        assertThat(runPrinted(repaired, "adopt-bucket").status()).isZero();
    }

    @Test
    void onlyATableThatDoesNotExistCountsAsDeleted() {
        writeToBothPartitions();
        String restored = copyTable("restored", TIME);
        try (FaultProxy proxy = new FaultProxy(live.endpoint().orElseThrow())) {
            proxy.deny("UpdateItem");
            assertThat(run(proxy.uri(), "adopt-bucket", restored).status()).isEqualTo(1);
        }
        AwsTestEndpoint.deleteTable(live);

        assertThat(run("adopt-bucket", restored).err()).contains("its erasures are unknown", "--yes");
        assertThat(run("adopt-bucket", restored, "--yes").out())
                .endsWith("The bucket now belongs to the table " + restored + ".\n")
                .doesNotContain("is retired");
        assertThat(run("audit", restored, "--deep").out()).contains("findings  none");
    }

    private LocalServer serverOn(String table) throws StartupException {
        return LocalServer.start(optionsFor(table));
    }

    private ServerOptions optionsFor(String table) {
        return ServerOptions.DEFAULT
                .withLocation(
                        new StorageBackend.Endpoint(live.endpoint().orElseThrow(), table, live.bucket(), live.region()))
                .withPort(0)
                .withKafkaPort(0)
                .withMaintenanceInterval(Optional.empty());
    }

    private static HttpResponse<String> post(LocalServer server, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + "/v3/clusters/local/topics" + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void afterACutoverItComparesWithTheTableThatIsInUse() {
        writeToBothPartitions();
        env.create("quiet", 1, Map.of());
        Topic lat = env.create("lat", 1, Map.of());
        write(lat, 0);
        String first = copyTable("restored", TIME);
        env.process().topics().delete(lat.name());
        write(orders, 0);
        write(env.create("newer", 1, Map.of()), 0);
        copyTable("restored", TIME.plusSeconds(60));
        copyTable("rescue", TIME.plusSeconds(60));
        run("adopt-bucket", first);
        run("restore", first);
        String time = "--time=" + TIME.plusSeconds(60);

        CommandResult again = restore(time);
        CommandResult restoredTopic = restore(time, "--topic=newer", "--output=" + folder.resolve("newer.jsonl"));

        assertThat(again.out())
                .contains(
                        "with the table " + first,
                        "dropped   lat: is only in that table, with 500 offsets",
                        "behind    orders: 500 offsets",
                        "returns   newer: is not in that table")
                .doesNotContain("quiet");
        assertThat(again.err()).contains("more than the list above shows");
        assertThat(restoredTopic.out()).contains("--partitions 1 newer ").doesNotContain("newer-rescued");
    }

    @Test
    void topicRestoreOfNoRecordFailsAndLeavesNoFile() {
        writeToBothPartitions();
        env.create("empty", 1, Map.of());
        copyTable("rescue", TIME);
        String output = "--output=" + folder.resolve("none.jsonl");

        CommandResult ofKey = restore(AT_TIME, "--topic=orders", "--key=C17", output);
        CommandResult ofTopic = restore(AT_TIME, "--topic=empty", output);

        assertThat(List.of(ofKey, ofTopic)).allSatisfy(result -> {
            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err()).contains("not restored", "earlier --time");
            assertThat(result.out()).doesNotContain("saved", "tidemark load");
        });
        assertThat(ofKey.err()).contains("the key C17");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void topicRestoreTellsATopicThatStillExistsFromOneThatWasCreatedAgain() {
        writeToBothPartitions();
        copyTable("rescue", TIME);
        CommandResult same = restore(AT_TIME, "--topic=orders", "--output=" + folder.resolve("a"));
        env.process().topics().delete(orders.name());
        env.create("orders", 1, Map.of());
        env.create("orders-rescued", 1, Map.of());

        CommandResult other = restore(AT_TIME, "--topic=orders", "--output=" + folder.resolve("b"));

        assertThat(same.out()).contains("would duplicate", "has not been deleted since", "earlier --time");
        assertThat(other.out())
                .contains("created again, with 1 partition", "--partitions 2 orders-rescued-2 ")
                .doesNotContain("would duplicate");
    }

    @Test
    void topicRestoreLeavesOutRecordsThatLoadCannotWriteAndItsPrintedServerHasThem() throws StartupException {
        maintain(1);
        Topic large = env.create("large", 1, Map.of("max.message.bytes", "20000000"));
        for (int size : List.of(1, 5_000_000, 4_399_000, 8_000_000, 2)) {
            NewRecord record = new NewRecord(1, Optional.empty(), Optional.of(Bytes.utf8("v".repeat(size))), List.of());
            TestEnvironment.value(TestEnvironment.produce(
                    env.process(),
                    new TopicPartition(large.name(), 0),
                    BatchWriter.plain(List.of(record), Optional.empty())));
        }
        String restored = copyTable("rescue", TIME);
        env.process().topics().delete(large.name());

        CommandResult restoredTopic = restore(AT_TIME, "--topic=large", "--output=" + folder.resolve("large.jsonl"));

        assertThat(restoredTopic.out())
                .contains(
                        "3 records of the topic",
                        "partition 0, offset 1\n",
                        "partition 0, offset 3\n",
                        "--table " + restored)
                .doesNotContain("--give-up");
        assertThat(restoredTopic.err()).contains("is missing 2 records");
        assertThat(restoredTopic.status()).isOne();
        assertPrintedCommandsLoad(restoredTopic, "large", 3);
        try (LocalServer server = serverOn(restored);
                KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", server.kafkaAddress()),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            org.apache.kafka.common.TopicPartition first = new org.apache.kafka.common.TopicPartition("large", 0);
            consumer.assign(List.of(first));
            consumer.seek(first, 3);
            assertThat(consumer.poll(Duration.ofMinutes(5)).iterator().next().value())
                    .hasSize(8_000_000);
        }
    }

    @Test
    void restoredNameOfTheLongestTopicIsValid() throws StartupException {
        maintain(1);
        String name = "n".repeat(249);
        write(env.create(name, 1, Map.of("retention.ms", "-1")), 0);
        env.create("n".repeat(241) + "-rescued", 1, Map.of());
        copyTable("rescue", TIME);

        CommandResult restoredTopic = restore(AT_TIME, "--topic=" + name, "--output=" + folder.resolve("n.jsonl"));

        assertPrintedCommandsLoad(restoredTopic, "n".repeat(239) + "-rescued-2", 500);
    }

    @Test
    void deletedLiveTableGetsTheWayToItsLastBackup() {
        AwsTestEndpoint.deleteTable(live);

        assertThat(restore(AT_TIME).err())
                .contains(live.table() + "$DeletedTableBackup", "recovery.md#if-the-live-table-is-deleted");
    }

    @Test
    void restoreLeavesTheDeleteMarkersOfFunctionPackagesAlone() {
        AwsTestEndpoint.enableVersioning(live);
        writeToBothPartitions();
        copyTable("restored", TIME);
        List<String> keys = List.of("functions/1.zip", "tables/pay-1/data/x.parquet");
        keys.forEach(key -> stores.objects().putIfAbsent(key, Bytes.utf8("x")));
        stores.objects().delete(keys);

        assertThat(restore(AT_TIME).out()).contains("removed 1 delete marker");

        assertThat(objects())
                .extracting(StoredObject::key)
                .contains(keys.get(1))
                .doesNotContain(keys.get(0));
    }

    @Test
    void printedCommandsLoadRecordsThatTheConfigsOfTheTopicWouldRefuse() throws StartupException {
        maintain(1);
        Topic odd = env.create(
                "odd", 1, Map.of("max.message.bytes", "3000000", "message.timestamp.after.max.ms", "9000000000000"));
        NewRecord record = new NewRecord(
                Instant.now().plus(Duration.ofDays(5)).toEpochMilli(),
                Optional.empty(),
                Optional.of(Bytes.utf8("v".repeat(1_500_000))),
                List.of());
        TestEnvironment.value(TestEnvironment.produce(
                env.process(),
                new TopicPartition(odd.name(), 0),
                BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false)));
        copyTable("rescue", TIME);
        env.process().topics().delete(odd.name());

        CommandResult restoredTopic = restore(AT_TIME, "--topic=odd", "--output=" + folder.resolve("odd.jsonl"));

        assertPrintedCommandsLoad(restoredTopic, "odd", 1);
        // A record can be older than a lower limit, so the load must not depend on the limit of the topic.
        assertThat(restoredTopic.out())
                .containsSubsequence(
                        "max.message.bytes=2147483647",
                        "topics configure --yes",
                        "max.message.bytes=3000000 ",
                        "retention.ms=604800000");
    }

    @Test
    void secondRestoreWithMissingObjectsWarnsThatTheOldTableMayHaveTheRecords() {
        writeToBothPartitions();
        String second = copyTable("restored", TIME);
        maintain(3);
        String first = copyTable("restored", TIME.plusSeconds(60));
        run("adopt-bucket", first);
        run("restore", first);

        CommandResult again = restore(AT_TIME);

        assertThat(again.status()).isEqualTo(1);
        assertThat(again.err())
                .contains("may still have these records", "#restore-a-second-time", "2 partitions with lost");
        assertThat(run("adopt-bucket", second).err())
                .contains("tidemark restore --table " + live.table() + " ", "--time " + TIME)
                .doesNotContain("--from-table");
    }

    @Test
    void restoredTableOfAnOlderLayoutIsRaisedAndTheLiveTableIsNot() {
        writeToBothPartitions();
        env.nameLayout(2);
        String restored = copyTable("restored", TIME);

        assertThat(restore(AT_TIME).out()).contains("adopt-bucket").doesNotContain("migrate");

        assertThat(StoreLayout.read(env.items())).isEqualTo(2);
        assertThat(run("migrate", restored, "--dry-run").out()).startsWith("The data has layout 5");
    }

    @Test
    void topicRestoreSavesWhatAnOpenTransactionWouldHideAndChangesNothingLive() throws IOException, StartupException {
        writeToBothPartitions();
        TestProcess process = env.process();
        writeInTransaction(process, "open");
        TopicPartition first = new TopicPartition(orders.name(), 0);
        TestEnvironment.value(TestEnvironment.produce(process, first, batch("-ann", Optional.empty())));
        copyTable("rescue", TIME);
        process.topics().delete(orders.name());
        Map<ItemKey, Item> items = liveItemsWithoutPause();
        List<StoredObject> objects = objects();
        Path all = folder.resolve("all.jsonl");
        Path ofKey = folder.resolve("key.jsonl");

        CommandResult restoredTopic = restore(AT_TIME, "--topic=orders", "--output=" + all);
        CommandResult restoredTopicKey = restore(AT_TIME, "--topic=orders", "--key", "-ann", "--output=" + ofKey);

        assertThat(restoredTopic.err()).isEmpty();
        assertThat(restoredTopic.out())
                .contains(
                        "1,001 records",
                        "erased since",
                        "2 partitions",
                        "segment.bytes=2000000",
                        "--resume-maintenance");
        assertThat(Files.readAllLines(all)).hasSize(1_001).noneMatch(line -> line.contains("\"open\""));
        assertThat(Files.readAllLines(ofKey)).singleElement().asString().contains("\"-ann\"");
        assertThat(folder.toFile().list()).hasSize(2);
        assertThat(liveItemsWithoutPause()).isEqualTo(items);
        assertThat(objects()).isEqualTo(objects);
        assertThat(restoredTopicKey.out()).doesNotContain("Erase them again");
        assertPrintedCommandsLoad(restoredTopic, "orders", 501);
    }

    @Test
    void topicRestoreSavesATransactionWhoseCommitWasDecidedButHadNoMarker() throws IOException {
        maintain(1);
        ProducerEpoch producer = writeInTransaction(env.process(), "decided");
        env.process(new FaultInjector().fail(StoreCall::isHeadUpdate))
                .endTransaction(new EndTransactionRequest("decided", producer.producerId(), producer.epoch(), true));
        assertThat(TestEnvironment.value(env.process().describeTransaction("decided"))
                        .state())
                .isEqualTo("PrepareCommit");
        copyTable("rescue", TIME);
        Path file = folder.resolve("orders.jsonl");

        assertThat(restore(AT_TIME, "--topic=orders", "--output=" + file).err()).isEmpty();

        assertThat(Files.readAllLines(file)).singleElement().asString().contains("\"decided\"");
    }

    /** The name is both the transactional id and the key of the record. */
    private ProducerEpoch writeInTransaction(TestProcess process, String name) {
        ProducerEpoch producer = TestEnvironment.value(
                process.initProducer(InitProducerIdParameters.begin(Optional.of(name), Duration.ofMinutes(15))));
        PartitionBatch batch = new PartitionBatch(
                new TopicPartition(orders.name(), 0),
                batch(name, Optional.of(new ProducerIdAndSequence(producer.producerId(), producer.epoch(), 0))));
        TestEnvironment.value(process.produce(new ProduceRequest(Optional.of(name), List.of(batch)))
                .get(0));
        return producer;
    }

    private static Bytes batch(String key, Optional<ProducerIdAndSequence> transaction) {
        NewRecord record = new NewRecord(1, Optional.of(Bytes.utf8(key)), Optional.of(Bytes.utf8("v")), List.of());
        return BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, transaction, transaction.isPresent());
    }

    private static void assertPrintedCommandsLoad(CommandResult restoredTopic, String topic, int inFirstPartition)
            throws StartupException {
        try (LocalServer server = LocalServer.start(ServerOptions.DEFAULT
                .withLocation(new StorageBackend.Memory())
                .withPort(0)
                .withKafkaPort(0))) {
            String url = "--url=" + server.url();
            for (String command : List.of("topics create", "load", "topics configure")) {
                CommandResult result = runPrinted(restoredTopic, "tidemark " + command, url);
                assertThat(result.status()).as(result.err()).isZero();
            }
            assertThat(CommandResult.of("read", topic, "--partition=0", url).out())
                    .hasLineCount(inFirstPartition);
        }
    }

    @Test
    void topicRestoreThatCannotEndLeavesNoFileWithTheName() throws IOException {
        writeToBothPartitions();
        String restored = copyTable("rescue", TIME);
        maintain(3);
        Path file = folder.resolve("orders.jsonl");

        assertThat(restore(AT_TIME, "--topic=order", "--output=" + file).err())
                .contains("no topic order at that time", "orders");
        assertThat(restore(AT_TIME, "--topic=orders", "--output=" + folder.resolve("no/file"))
                        .err())
                .contains("cannot be written", "no directory " + folder.resolve("no"));
        assertThat(restore(AT_TIME, "--topic=orders", "--output=" + file + ".gz")
                        .err())
                .contains("not compressed");
        CommandResult failed = restore(AT_TIME, "--topic=orders", "--output=" + file);

        assertThat(failed.status()).isEqualTo(1);
        assertThat(folder).isEmptyDirectory();
        assertThat(runPrinted(failed, "repair --table " + restored, "--yes").status())
                .isZero();
        assertThat(runPrinted(failed, "--time").out()).contains("1,000 records", "--partitions 2 orders-rescued");
        assertThat(runPrinted(failed, "--time").err()).contains("will not be overwritten");
        assertThat(Files.readAllLines(file)).hasSize(1_000);
    }
}
