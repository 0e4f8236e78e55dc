package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.cli.input.InputFormat;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.testing.TidemarkServer;
import io.tidemark.wire.Registration;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads what {@code read} has exported from another server. In JSON, ' stands for ". */
@Exhaustive
final class LoadExportIT {
    private static final String FILE = "export.jsonl";
    private static final String PAYMENT = avro("{'name':'cents','type':'int'},{'name':'account','type':'int'}");
    private static final String ITEM = avro("{'name':'item','type':'int'},{'name':'count','type':'int'}");
    private static final String PAID = "{'cents':500,'account':7}";

    private final TidemarkServer sourceServer = TidemarkServer.start();
    private final TidemarkServer targetServer = TidemarkServer.start();
    private LoadRig source;
    private LoadRig target;
    private long timeMs;

    @BeforeEach
    void createTopics(@TempDir Path directory) {
        source = new LoadRig(sourceServer.url(), directory, 1);
        target = new LoadRig(targetServer.url(), directory, 1);
    }

    @AfterEach
    void stop() {
        sourceServer.close();
        targetServer.close();
    }

    @Test
    void idOfAnotherSchemaIsRefusedAndSubjectsEncodeKeyAndValueAnew() {
        register(source, "payments", PAYMENT);
        register(source, "names", "'string'");
        register(target, "items", ITEM);
        String record = "{'key':{'subject':'names','data':'ann'},'value':{'subject':'payments','data':" + PAID + "}}";
        write(record + record + "{'key':{'subject':'names','data':'bob'},'value':null}");
        export();

        assertThat(target.load(FILE).err())
                .contains(
                        "line 1: the key refers to schema 2, which this registry does not have",
                        "--key-subject",
                        "--again");
        register(target, "names", "'string'");
        assertThat(target.load(FILE, "--skip-bad").err())
                .contains(
                        "line 1: the value refers to schema 1, which is a different schema in this registry",
                        " --subject",
                        "--again");
        assertThat(target.records()).isEmpty();

        register(target, "payments", PAYMENT);
        assertThat(target.load(FILE, "--subject=payments", "--key-subject=names")
                        .err())
                .isEmpty();
        assertThat(decoded()).containsExactly("'ann'" + PAID, "'ann'" + PAID, "'bob'");
    }

    @Test
    void everyRecordIsComparedAndAnotherMeaningNeedsAgain() {
        register(source, "colors", "{'type':'enum','name':'C','symbols':['RED','GREEN','BLUE']}");
        register(target, "colors", "{'type':'enum','name':'C','symbols':['RED','BLUE','GREEN']}");
        write("{'value':{'subject':'colors','data':'RED'}}");
        export();
        assertThat(target.load(FILE).err()).isEmpty();

        write("{'value':{'subject':'colors','data':'GREEN'}}");
        export();
        CommandResult second = target.load(FILE);

        assertThat(second.err())
                .contains("line 2: the value refers to schema 1, which is a different schema in this registry");
        assertThat(target.records()).hasSize(1);
        assertThat(target.load(FILE, "--again").out()).contains("Wrote 1 record");
    }

    @Test
    void registryThatMayNotBeReadStopsTheLoad() throws IOException {
        register(source, "payments", PAYMENT);
        write(("{'value':{'subject':'payments','data':" + PAID + "}}").repeat(3));
        export();
        try (UnreliableProxy proxy = new UnreliableProxy(targetServer.url().toString(), _ -> Fate.FORWARD)) {
            proxy.refuse(403, request -> request.contains("/schemas/"));

            CommandResult result =
                    CommandResult.of("load", target.topic(), target.path(FILE).toString(), "--url=" + proxy.url());

            assertThat(result.status()).isEqualTo(1);
            assertThat(result.err().lines())
                    .singleElement()
                    .asString()
                    .contains("could not be compared with the schema in this registry");
        }
        assertThat(target.records()).isEmpty();
    }

    @Test
    void headerThatNamesTheOldSchemaIsCheckedAndDroppedWhenTheValueIsEncodedAnew() {
        UUID guid = UUID.fromString(register(source, "payments", PAYMENT).guid());
        byte[] tag = ByteBuffer.allocate(17)
                .put((byte) 1)
                .putLong(guid.getMostSignificantBits())
                .putLong(guid.getLeastSignificantBits())
                .array();
        write("{'headers':[{'name':'__value_schema_id','value':'"
                + Base64.getEncoder().encodeToString(tag)
                + "'},{'name':'trace','text':'t'}],'value':{'type':'BINARY','data':'6AcO'}}");
        export();
        assertThat(target.load(FILE, "--dry-run").err()).contains(guid + ", which this registry does not have");

        register(target, "items", ITEM);
        register(target, "payments", PAYMENT);
        assertThat(target.load(FILE, "--dry-run").err()).isEmpty();
        target.load(FILE, "--subject=payments");

        assertThat(decoded()).containsExactly(PAID);
        assertThat(target.records().get(0).path("headers").findValuesAsText("name"))
                .containsExactly("trace");
    }

    @Test
    void grownExportKeepsTheSchemaOfItsKeysAndAnUndecodedValueIsABadRow() {
        String id = "{'name':'id','type':'int'}";
        register(source, "ids", avro(id));
        register(target, "ids", avro(id));
        write("{'key':{'subject':'ids','data':{'id':1}},'value':{'type':'BINARY','data':'AAAAAAEAAQ=='}}");
        export();
        assertThat(target.load(FILE, "--subject=ids").err())
                .contains("line 1: --subject requires JSON", "could not be decoded");
        target.load(FILE, "--key-subject=ids");
        register(target, "ids", avro(id + ",{'name':'shop','type':'int','default':0}"));

        write("{'key':{'subject':'ids','data':{'id':2}},'value':null}");
        export();

        assertThat(target.load(FILE, "--key-subject=ids").out()).contains("Wrote 1 record");
        assertThat(decoded()).containsExactly("{'id':1}", "{'id':2}");
    }

    @Test
    void abortedRecordsAreLeftOutAndCounted() {
        writeAborted("refund");
        export();
        assertThat(target.load(FILE).err()).contains("no records, except aborted ones, which are skipped: 1");
        writeTexts("tea");
        writeAborted("refund");
        writeTexts("rice");
        export();

        assertThat(target.load(FILE).out()).contains("skipped aborted records: 2", "Wrote 2 records");
        assertThat(target.load(FILE).out()).contains("Wrote 0 records");
        assertThat(target.values()).containsExactly("tea", "rice");
    }

    @Test
    void exportThatAnEarlierReleaseHasLoadedIsKnownAndGetsNoFurtherAbortedRecord() {
        writeTexts("tea");
        writeAborted("old");
        writeTexts("rice");
        export();
        target.loadAsEarlierReleases(FILE);
        assertThat(target.load(FILE).out()).contains("an earlier release loaded as committed: 1", "Wrote 0 records");

        for (String next : List.of("salt", "milk", "jam")) {
            writeAborted("new");
            writeTexts(next);
            export();
            assertThat(target.load(FILE).out()).contains("Wrote 1 record");
        }

        assertThat(target.values()).containsExactly("tea", "old", "rice", "salt", "milk", "jam");
    }

    @Test
    void nightlyPipeAfterADeletionIsRefusedWithTheWayToCopy() {
        writeTexts("tea", "rice", "salt");
        assertThat(pipe(target.topic()).status()).isZero();
        post("/topics/" + source.topic() + "/records:delete", "{'partitions':[{'partition_id':0,'before_offset':1}]}");
        writeTexts("milk");

        CommandResult second = pipe(target.topic());

        assertThat(second.status()).isEqualTo(1);
        assertThat(second.err()).contains("--again duplicates", "docs/copy.md");
    }

    /**
     * In the second export, the source's first records are deleted. In the third, a late record has shifted the others.
     * So no file begins like an earlier one.
     */
    @Test
    void exportWithAStoredRecordAtALoadedOffsetIsRefusedUnderAnyName() {
        target.overwrite("a", exported(0, 5, "tea") + exported(1, 6, "rice") + exported(2, 7, "salt"));
        target.overwrite("b", exported(8, 9, "jam") + exported(1, 6, "rice") + exported(10, 8, "milk"));
        target.overwrite("c", exported(0, 5, "rice") + exported(1, 6, "salt") + exported(2, 7, "tea"));
        target.load("a");

        assertThat(target.load("b").err()).contains("already has the record of line 2", "--again");
        assertThat(target.follow(pause -> pause < 40, "b").err()).contains("already has the record of line 2");
        assertThat(target.load("c").out()).contains("Wrote 3 records");
        assertThat(target.records()).hasSize(6);
    }

    @Test
    void equalRecordsOfOneGrowingExportAreAllWrittenAndFollowEndsAtOneOfAnotherFile() {
        target.overwrite("other", exported(3, 9, "jam"));
        target.load("other");
        target.append(FILE, exported(0, 5, "tea"));
        target.load(FILE);
        target.append(FILE, exported(1, 5, "tea"));
        target.load(FILE);

        CommandResult follower = target.follow(
                pause -> {
                    if (pause == 2 || pause == 30) {
                        target.append(FILE, pause == 2 ? exported(2, 5, "tea") : exported(3, 9, "jam"));
                    }
                    return pause < 60;
                },
                FILE);

        assertThat(follower.err()).contains("already has the record of line 4");
        assertThat(target.values()).containsExactly("jam", "tea", "tea", "tea");
    }

    /** Each night's file begins with, equals, is the beginning of, or shares records with an earlier one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mirrorCopiesEqualRecordsOfLaterOffsetsOnce(boolean hasSummaries) {
        List<String> all = new ArrayList<>();
        for (String night : List.of("a", "ab", "ab", "a", "aabcd", "aabcd", "aa", "ba", "cb", "b", "aabcda")) {
            target.overwrite(FILE, "");
            for (String value : night.chars().mapToObj(Character::toString).toList()) {
                target.append(FILE, exported(100 + all.size(), 5, value));
                all.add(value);
            }
            assertThat(target.load(FILE, "--keep-partitions").err()).as(night).isEmpty();
            assertThat(target.values()).isEqualTo(all);
            if (hasSummaries) {
                target.age();
            }
            assertThat(target.load(FILE, "--keep-partitions").out()).contains("Wrote 0 records");
        }
    }

    @Test
    void mirrorContinuesAfterEachFailedRequestWithAFileThatHasGrown() {
        for (int night = 0; night < 16; night++) {
            int failing = night;
            target.overwrite(FILE, exported(3 * night, 5, "a") + exported(3 * night + 1, 5, "a"));
            target.load(request -> request == failing ? Fate.FAIL_AFTER : Fate.FORWARD, FILE);
            target.append(FILE, exported(3 * night + 2, 5, "a"));

            assertThat(target.load(FILE).err()).isEmpty();
            assertThat(target.records()).hasSize(3 * night + 3);
        }
    }

    @Test
    void pipeOfEqualRecordsIsRefusedIfOneHasALoadedOffset() {
        String night = exported(0, 5, "tea") + exported(1, 5, "tea");
        pipe(target.topic(), night);

        assertThat(pipe(target.topic(), night).out()).contains("Wrote 0 records");
        assertThat(pipe(target.topic(), exported(1, 5, "tea") + exported(2, 5, "tea"))
                        .err())
                .contains("--again duplicates");
        assertThat(pipe(target.topic(), exported(2, 5, "tea")).out()).contains("Wrote 1 record");
    }

    @Test
    void equalRecordOfAnotherWriterIsRefusedWithAFixThatWorks() {
        source.overwrite(FILE, exported(10, 9, "jam"));
        source.load(FILE);
        writeTexts("tea");
        source.overwrite(FILE, exported(11, 1, "tea"));

        assertThat(source.load(FILE).err()).contains("already has the record of line 1", "once with --again");
        assertThat(source.load(FILE, "--again").out()).contains("Wrote 1 record");
    }

    @Test
    void exportOfACopyDoesNotGoIntoThatCopy() {
        String tea = exported(0, 5, "tea");
        source.overwrite(FILE, exported(7, 5, "tea").replace("_id\":0", "_id\":3"));
        source.load(FILE);
        source.overwrite("own", tea);

        assertThat(source.load("own").err()).contains("already has the record of line 1");
    }

    /** The checkpoints of a log have no offsets, so they stand in for those that release 0.11.0 wrote for an export. */
    @ParameterizedTest
    @ValueSource(strings = {"new", "loaded"})
    void exportThatBeginsLikeAFileWithoutOffsetsNeedsEqualRowsOnce(String choice) {
        String line = "1970-01-01T00:00:05Z tea";
        target.overwrite("a.log", line + "\n");
        target.load("a.log");
        target.overwrite(FILE, exported(1, 5_000, line) + exported(2, 6_000, "jam"));

        assertThat(target.load(FILE).err()).contains("--equal-rows new", "--equal-rows loaded");
        // A script written for release 0.11.0 may pass this option, which had no effect on exports in that release.
        assertThat(target.load(FILE, "--equal-rows=new").err()).contains("--again", "--equal-rows loaded");
        assertThat(target.records()).hasSize(1);
        CommandResult resolved = choice.equals("new")
                ? target.load(FILE, "--equal-rows=new", "--again")
                : target.load(FILE, "--equal-rows=loaded");
        assertThat(resolved.err()).isEmpty();
        target.append(FILE, exported(3, 7_000, "rice"));
        assertThat(target.load(FILE).out()).contains("Wrote 1 record");
        assertThat(target.records()).hasSize(choice.equals("new") ? 4 : 3);
    }

    @Test
    void equalRowsNewDoesNotDoubleALoadedOffset() {
        target.overwrite("a", exported(0, 5, "tea") + exported(1, 5, "tea"));
        target.overwrite("b", exported(1, 5, "tea") + exported(2, 6, "jam"));
        target.load("a");

        assertThat(target.load("b", "--equal-rows=new").err()).contains("already has the record of line 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "ab"})
    void overlapIsRefusedIfAnExportLacksOffsets(String lacking) {
        Map.of("a", exported(0, 5, "tea") + exported(1, 6, "rice"), "b", exported(1, 6, "rice") + exported(2, 7, "jam"))
                .forEach((name, text) -> target.overwrite(
                        name, lacking.contains(name) ? text.replaceAll("\"offset\":\\d", "\"offset\":null") : text));
        target.load("a");

        assertThat(target.load("b").err()).contains("already has the record of line 1");
        assertThat(target.values()).containsExactly("tea", "rice");
    }

    @Test
    void exportThatBeginsAtTheOffsetsOfAFileWithoutOffsetsContinuesIt() {
        String line = "1970-01-01T00:00:05Z tea";
        target.overwrite("a.log", line + "\n");
        target.load("a.log");
        target.overwrite(FILE, exported(0, 5_000, line) + exported(1, 6_000, "jam"));

        assertThat(target.load(FILE).out()).contains("Wrote 1 record");
    }

    @Test
    void recordsWithoutTheKeyAreCounted() {
        target.overwrite(
                FILE,
                "{'time':1709968502,'k':'a'}\n{'time':1709968503}\n{'time':1709968504,'k':null}\n".replace('\'', '"'));

        assertThat(target.load(FILE, "--key=k").out()).contains("records without a key: 2");
    }

    @Test
    void exportThatIsAppendedToItselfIsRefusedBeforeAndAfterItsFirstLoad() {
        String night = exported(0, 5, "tea") + exported(1, 6, "rice");
        target.overwrite(FILE, night + exported(0, 5, "of another topic") + night);
        assertThat(target.load(FILE).err()).contains("already has the record of line 4");

        target.overwrite(FILE, night);
        target.load(FILE);
        target.append(FILE, night + exported(2, 7, "salt"));

        assertThat(target.load(FILE).err()).contains("already has the record of line 3");
        assertThat(target.values()).containsExactly("tea", "rice");
    }

    /** Each word stands for a line: the digit is the second of its timestamp, and the letter is its message. */
    @ParameterizedTest
    @CsvSource({"1d 2b 4e, 6", "1d 2b 3e, 6", "1d 2e 3c, 6", "1a 2d 3e, 6", "3c 4d 5e, 6", "2b 3c 4d, 3"})
    void pipeMayShareOneLineWithThePipeOfAnotherHost(String second, int stored) {
        for (String words : List.of("1a 2b 3c", second)) {
            pipe(target.topic(), words.replaceAll("(\\d)(\\w) ?", "2024-03-09T08:15:0$1Z host $2\n"));
        }

        assertThat(target.records()).hasSize(stored);
    }

    @Test
    void nextExportAtOnePathMayRepeatTheLastValue() {
        for (int time = 0; time < 9; time += 3) {
            target.overwrite(FILE, exported(time, time, "on") + exported(time + 1, time + 1, "on"));
            assertThat(target.load(FILE).out()).contains("Wrote 2 records");
        }
    }

    @Test
    void exportThatIsEncodedAnewDoesNotGoIntoItsOwnTopic() {
        register(source, "payments", PAYMENT);
        write("{'value':{'subject':'payments','data':" + PAID + "}}");
        source.overwrite(FILE, read());
        register(source, "wider", PAYMENT.replace("int", "long"));

        assertThat(source.load(FILE, "--subject=wider").err()).contains("already has the record of line 1");
    }

    @Test
    void recordsOfOneTimeThatAreEncodedAnewAreComparedByTheirContent() {
        register(source, "payments", PAYMENT);
        register(target, "payments", PAYMENT);
        write(Stream.of(1, 2, 3)
                .map(cents -> "{'value':{'subject':'payments','data':{'cents':" + cents + ",'account':7}}}")
                .collect(joining()));
        List<String> lines = read().lines().map(line -> line + "\n").toList();
        target.overwrite("a", lines.get(0));
        target.overwrite("b", lines.get(1));
        target.overwrite("c", lines.get(2) + lines.get(1));

        assertThat(target.load("a", "--subject=payments").err()).isEmpty();
        assertThat(target.load("b", "--subject=payments").err()).isEmpty();
        assertThat(target.load("c", "--subject=payments").err()).contains("already has the record of line 2");
        register(target, "payments", PAYMENT.replace("}]", "},{'name':'shop','type':'int','default':0}]"));
        assertThat(target.load("c", "--subject=payments").err()).contains("already has the record of line 2");
        assertThat(target.records()).hasSize(2);
    }

    @Test
    void otherHeadersOrAnotherKeptPartitionMakeAnotherRecord(@TempDir Path directory) {
        LoadRig wide = new LoadRig(targetServer.url(), directory, 2);
        String tea = exported(0, 5, "tea");
        wide.overwrite("a", tea);
        wide.overwrite("b", tea.replace("\"value\"", "\"headers\":[{\"name\":\"h\",\"value\":\"d2Vi\"}],\"value\""));
        wide.overwrite("c", exported(0, 4, "jam") + tea.replace("_id\":0", "_id\":1"));
        wide.overwrite("d", exported(1, 3, "rice") + tea.replace("_id\":0", "_id\":1"));

        for (String name : List.of("a", "b", "c")) {
            assertThat(wide.load(name, "--keep-partitions").err()).isEmpty();
        }
        assertThat(wide.load("d", "--keep-partitions").err()).contains("already has the record of line 2");
        assertThat(wide.records()).hasSize(4);
    }

    @Test
    void recordThatALoadHasMovedByItsKeyIsFoundInAnyPartition(@TempDir Path directory) {
        LoadRig wide = new LoadRig(targetServer.url(), directory, 2);
        wide.overwrite("a", exported(0, 5, "tea"));
        wide.load("a");
        int other = 1 - wide.records().get(0).path("partition_id").asInt();
        wide.overwrite("b", exported(0, 4, "jam") + exported(0, 5, "tea").replace("_id\":0", "_id\":" + other));

        assertThat(wide.load("b", "--keep-partitions").err()).contains("already has the record of line 2");
    }

    /**
     * If these timestamps were sent as numbers, the API would interpret the first as seconds, and the second as the
     * digits of a date.
     */
    @ParameterizedTest
    @ValueSource(longs = {31_795_200_000L, 197_601_011_200L})
    void recordsOfTheSeventiesAreLoadedAndFoundAgain(long time) {
        target.overwrite("a", exported(0, time, "tea"));
        target.overwrite("b", exported(1, time, "jam") + exported(0, time, "tea"));

        assertThat(target.load("a").out()).contains("Wrote 1 record");
        assertThat(target.load("b").err()).contains("already has the record of line 2");
    }

    @Test
    void logIsNotWrittenAgainAfterTheCheckpointsWereDeleted() {
        target.append("a.log", "2024-03-09T08:15:00Z tea\n");
        target.load("a.log");
        target.api().bytes(ApiCall.delete(ApiCall.topicPath(LoadCheckpoints.TOPIC)));

        assertThat(target.load("a.log").err()).contains("already has the record of line 1", "--again");
    }

    @Test
    void doubledRecordIsFoundInEachChunkBehindAnOpenTransactionButNotIfItWasAborted() {
        writeAborted("t1");
        String producer = post("/producers", "{'transactional_id':'open'}").replaceAll("[{}]", "");
        write("{'partition_id':0,'transactional_id':'open','base_sequence':0," + producer + ",'value':null}");
        writeTexts("t3");
        TargetTopic topic = TargetTopic.find(source.api(), source.topic()).orElseThrow();

        for (int line = 1; line <= 9; line++) {
            List<InputRecord> records = new ArrayList<>();
            for (int i = 1; i <= 8; i++) {
                long time = i == line ? 3 : 1;
                Optional<Bytes> value = Optional.of(Bytes.utf8(i == line || i == 1 ? "t" + time : "other" + i));
                records.add(new InputRecord(i, new NewRecord(time, Optional.empty(), value, List.of()), true));
            }
            InputSummary.Builder summary = new InputSummary.Builder();
            records.forEach(summary);

            assertThat(new DoubledRecords(source.api(), topic, record -> record, false, _ -> false, 2)
                            .find(
                                    sink -> records.forEach(record -> sink.accept(record.line(), record)),
                                    0,
                                    summary.build(InputFormat.JSONL, List.of(), List.of())))
                    .isEqualTo(Optional.of((long) line).filter(number -> number <= 8));
        }
    }

    @Test
    void summaryWhoseTokenIsRefusedIsReplaced() {
        target.append("a.log", "2024-03-09T08:15:00Z tea\n");
        target.load("a.log");
        target.age();
        TargetTopic topic = TargetTopic.find(target.api(), target.topic()).orElseThrow();
        CheckpointSummary.write(target.api(), topic, List.of(), "refused");
        target.append("a.log", "2024-03-09T08:16:00Z rice\n");

        assertThat(target.load("a.log").out()).contains("Wrote 1 record");
        assertThat(CheckpointSummary.newest(target.api(), topic).orElseThrow().pageToken())
                .isNotEqualTo("refused");
    }

    @Test
    void openTransactionAmongTheCheckpointsHidesNone() {
        source.append("a.log", "2024-03-09T08:15:00Z tea\n");
        source.addCheckpoints(List.of());
        String producer = post("/producers", "{'transactional_id':'open'}").replaceAll("[{}]", "");
        post(
                "/topics/" + LoadCheckpoints.TOPIC + "/records",
                "{'partition_id':0,'transactional_id':'open','base_sequence':0," + producer + "}");

        assertThat(source.load("a.log").out()).contains("Wrote 1 record");
        assertThat(source.load("a.log").out()).contains("Wrote 0 records");
    }

    private static String exported(int offset, long timeMs, String value) {
        return "{'partition_id':0,'offset':%d,'timestamp':%d,'timestamp_type':'CreateTime','value':{'type':'STRING','data':'%s'}}\n"
                .replace('\'', '"')
                .formatted(offset, timeMs, value);
    }

    @Test
    void newTopicOfAnExportIsNotTakenForASlipOfTyping() {
        target.api().createTopic("odd", Optional.empty(), Map.of());
        writeTexts("tea");

        CommandResult result = pipe("odd2");

        assertThat(result.out()).contains("Created the topic odd2");
        assertThat(result.err()).isEmpty();
    }

    private CommandResult pipe(String topic) {
        return pipe(topic, read());
    }

    private CommandResult pipe(String topic, String export) {
        return CommandResult.withInput(
                export.getBytes(UTF_8), () -> CommandResult.of("load", topic, "-", "--url=" + targetServer.url()));
    }

    private void export() {
        target.overwrite(FILE, read());
        target.pass(Duration.ofMinutes(2));
    }

    private String read() {
        return CommandResult.of(
                        "read", source.topic(), "--uncommitted", "--format=jsonl", "--url=" + sourceServer.url())
                .out();
    }

    private List<String> decoded() {
        return target.records().stream()
                .map(record ->
                        (record.at("/decoded_key/data") + "" + record.at("/decoded_value/data")).replace('"', '\''))
                .toList();
    }

    private void writeTexts(String... texts) {
        Stream.of(texts).forEach(text -> write("{'value':{'type':'STRING','data':'" + text + "'}}"));
    }

    private void writeAborted(String text) {
        String producer = post("/producers", "{'transactional_id':'shop'}").replaceAll("[{}]", "");
        write("{'partition_id':0,'transactional_id':'shop','base_sequence':0," + producer
                + ",'value':{'type':'STRING','data':'" + text + "'}}");
        post("/transactions/shop:end", "{" + producer + ",'committed':false}");
    }

    /** The clock of {@link LoadRig} is in the past, so the timestamps of the records must be too. */
    private void write(String records) {
        assertThat(post(
                                "/topics/" + source.topic() + "/records",
                                records.replaceAll("(^|(?<=}))\\{", "{'timestamp':" + ++timeMs + ","))
                        .lines())
                .isNotEmpty()
                .allMatch(line -> line.contains("\"error_code\":200"));
    }

    private String post(String path, String json) {
        return Bytes.wrap(source.api()
                        .bytes(new ApiCall(
                                "POST",
                                path,
                                Map.of("Content-Type", "application/json"),
                                Bytes.utf8(json.replace('\'', '"')),
                                /* isRepeatable= */ false)))
                .utf8();
    }

    private static Registration register(LoadRig rig, String subject, String schema) {
        return rig.api()
                .registry()
                .register(subject, JsonNodeFactory.instance.objectNode().put("schema", schema.replace('\'', '"')));
    }

    private static String avro(String fields) {
        return "{'type':'record','name':'R','fields':[" + fields + "]}";
    }
}
