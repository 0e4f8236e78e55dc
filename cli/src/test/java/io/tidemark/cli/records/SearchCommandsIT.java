package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests that the commands find what is there, or say why not. */
@Exhaustive
class SearchCommandsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private static final ApiClient API = CommandLine.populateCommand(new ConnectionOptions(), "--url=" + SERVER.url())
            .connect();

    @BeforeAll
    static void createTopics() {
        SearchCases.createTopics(SearchCommandsIT::post);
    }

    private static JsonNode post(String path, String body) {
        return API.json(ApiCall.json("POST", "/" + path, StrictJsonMapper.read(body.replace('\'', '"'))));
    }

    @ParameterizedTest
    @MethodSource("io.tidemark.cli.records.SearchCases#all")
    @Nightly
    void readGivesTheAnswerOfThePage(SearchCases.Case search) {
        CommandResult result = onTerminal(Stream.concat(Stream.of("read", search.topic()), search.options().stream())
                .toArray(String[]::new));

        if (!search.refusal().isEmpty()) {
            assertThat(result.status()).isEqualTo(2);
            assertThat(result.err()).contains(search.refusal());
            return;
        }
        assertThat(offsets(result)).isEqualTo(search.isEmpty() ? "" : search.answer());
        if (search.isEmpty()) {
            assertThat(result.err()).contains(search.answer().equals("-") ? "No records match." : search.answer());
        }
        assertThat(result.err()).contains(search.hint());
        if (search.hint().isEmpty()) {
            assertThat(result.err().lines()).allMatch(line -> line.matches("No records match.|.*left out.*"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Oslo sum=5",
                "Oslo && sum=5",
                "Oslo&sum=5",
                "~^O",
                "!Oslo",
                "Oslo, sum=5",
                "\"Oslo\" || sum>5",
                "'Oslo'",
                "\"Oslo",
                "Oslo || Bergen"
            })
    void valueThatLooksLikeSyntaxIsRefusedAndItsQuotedFormIsTaken(String value) {
        for (String command : List.of("read", "histogram")) {
            CommandResult refused = run(command, "shop", "--where=city!=" + value);
            String advised = refused.err().lines().findFirst().orElseThrow().replaceFirst(".*this text, write ", "");

            assertThat(refused.status()).isEqualTo(2);
            assertThat(refused.err()).contains("the value is " + value, "between conditions");
            assertThat(offsets(run("read", "shop", "--where=" + advised))).isEqualTo("0 1 2 4");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "histogram", "tail"})
    void ignoreCaseWithoutATextIsRefusedOnlyIfItCouldMeanAnotherOption(String command) {
        assertThat(run(command, "shop", "-i").status()).isZero();
        assertThat(run(command, "shop", "-i", "--key=a").status()).isEqualTo(2);
        assertThat(run(command, "shop", "-i", "--grep=oslo").err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        read rows --where=prize>1 --from=2030-01-01                     | Did you mean price?
        read rows --where=note>1 --from=2030-01-01                      | The field note is a string
        read rows --where=price>1 --from=2030-01-01                     | The range has no records.
        read rows --grep=Texas --from=2030-01-01                        | The range has no records.
        read rows --grep=texas                                          | Use -i to ignore case
        read rows --filters=[{"value":{"b":[{"numeric":[">",0]}]}}]     | The field b is a string, such as "2"
        read rows --filters=[{"value":{"b":[1]}}]                       | The field b is a string, such as "2"
        read longs --key=42                                             | use --key base64:AAAAAAAAACo=
        read shop --key=42                                              | No records match.
        histogram rows --where=prize>1                                  | Did you mean price?
        """)
    void emptyAnswerOnATerminalNamesTheFirstTrueReason(String line, String reason) {
        assertThat(onTerminal(line.split(" ", -1)).err()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        borough=croydon                 | 0 1
        borough=croydon and n>1         | 1
        borough=BRENT or n=1.0          | 0 2
        note="ä \\"b\\" *"                | 0 1
        note=                           | 2
        """)
    void whereIgnoreCaseFindsEachSpellingWithoutAHint(String where, String offsets) {
        CommandResult result = run("read", "cases", "--where=" + where, "--where-ignore-case");

        assertThat(offsets(result)).isEqualTo(offsets);
        assertThat(result.err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "histogram"})
    void whereIgnoreCaseIsOfferedAndRefusesWhatItCannotDo(String command) {
        assertThat(run(command, "cases", "--where=borough=Croydon").err()).contains("--where-ignore-case finds it too");
        assertThat(run(command, "cases", "--where-ignore-case").err()).contains("requires --where");
        for (String where : List.of("borough!=Brent", "key=K0", "n=1 or n!=2")) {
            CommandResult result = run(command, "cases", "--where=" + where, "--where-ignore-case");
            assertThat(result.status()).isEqualTo(2);
            assertThat(result.err()).contains("does not support != or key=");
        }
    }

    /** The times of the records are equal, or run backwards, or are sorted. Only the first has the field {@code order}. */
    @ParameterizedTest
    @ValueSource(ints = {0, -1, 1})
    void readThatFindsRecordsScansOnceWhateverItsHints(int step) throws IOException {
        String topic = "scanned" + step;
        post("topics", "{'topic_name':'" + topic + "','configs':[{'name':'retention.ms','value':'-1'}]}");
        post(
                "topics/" + topic + "/records:batch",
                IntStream.range(0, 300)
                        .mapToObj(n -> "{'id':'%d','timestamp':%d,'value':{'type':'JSON','data':{%s'size':'n/a'}}}"
                                .formatted(n, 1_700_000_000_000L + (long) n * step, n == 0 ? "'order':1234," : ""))
                        .collect(Collectors.joining(",", "{'entries':[", "]}")));
        Map<String, String> hints = Map.of(
                "order=1234", "",
                "order<=2022", "",
                "order=1234 or sise=1", "Did you mean size?",
                "order=1234 or size>1", "left out",
                "size!=5", "such as \"n/a\"");
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            List<String> searches = new CopyOnWriteArrayList<>();
            proxy.refuse(500, request -> request.contains("filters") && !searches.add(request));
            hints.forEach((where, hint) -> {
                searches.clear();

                CommandResult result = CommandResult.of("read", topic, "--where=" + where, "--url=" + proxy.url());

                assertThat(offsets(result)).startsWith("0");
                assertThat(result.err()).contains(hint);
                assertThat(searches)
                        .as(where)
                        .filteredOn(request -> step < 1 || !request.contains("\"from\":\"2023-11-14T22:13:20.200Z\""))
                        .hasSize(1);
            });
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        stats lines --where=status=5xx                    | is a number in recent records, such as 502. Write status=5*
        stats lines --where=time>=2026-05-20              | use --from and --to
        stats shop --where=level=error --parse=lambda     | --parse does not apply to values that are JSON
        read shop --fields=level --parse=lambda           | --parse does not apply to values that are JSON
        """)
    void conditionThatCannotMatchGetsItsReason(String line, String hint) {
        assertThat(run(line.split(" ", -1)).err()).contains(hint).doesNotContain("A sum");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stats lines --where=lambda.status=timeout",
                "stats lines --where=lambda.type=REPORT",
                "stats shop --where=user.address=Oslo",
                "read lines --fields=lambda.status --offset=2",
                "stats lines --where=nothing=1 --parse=logfmt"
            })
    void missingFieldGetsNoMisleadingAdvice(String line) {
        assertThat(run(line.split(" ", -1)).err())
                .contains("has the field")
                .doesNotContain("Did you mean", "does not apply");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        oldcase  | {"level":"%s"}
        oldlines | 2026-05-20T10:00:00Z {"level":"%s"}
        """)
    void otherCaseOfAnOldRecordGetsAHintAlthoughOthersMatch(String topic, String form, @TempDir Path directory)
            throws IOException {
        Path file = Files.write(
                directory.resolve("a.log"),
                IntStream.range(0, 300)
                        .mapToObj(i -> form.formatted(i == 0 ? "ERROR" : "error"))
                        .toList());
        assertThat(run("load", topic, file.toString(), "--time=now").status()).isZero();

        for (String command : List.of("read", "histogram", "stats")) {
            assertThat(run(command, topic, "--where=level=error").err())
                    .contains("level=error does not find \"ERROR\". --where-ignore-case finds it too.");
        }
        assertThat(run("stats", topic, "--where=level=error or level=ERROR").err())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "stats"})
    void countWithSeveralCausesIsNotBlamedOnTheFormats(String command) {
        String topic = "causes" + command;
        run("topics", "create", topic);
        Stream.of("ms=5µs", "ms=7µs", "took 5 ms").forEach(line -> run("write", topic, line));

        assertThat(run(command, topic, "--where=ms>1").err())
                .contains("3 records", "could not be parsed or compared. At least one", "took 5 ms");
    }

    @Test
    void csvHasNothingForNullAndQuotesForAnEmptyString() {
        run("topics", "create", "nulls", "--partitions=1");
        Stream.of("{\"a\":null}", "{\"a\":\"\"}", "{\"a\":\"null\"}", "{\"n\":1}")
                .forEach(value -> run("write", "nulls", value));
        post("topics/nulls/records", "{'key':{'type':'STRING','data':''}}");

        assertThat(run("read", "nulls", "--fields=a", "--format=csv").out().lines())
                .map(row -> row.split(",", 4)[3])
                .containsExactly("a", "", "\"\"", "null", "", "");
        assertThat(run("read", "nulls", "--format=csv").out())
                .contains(",0,0,,")
                .endsWith(",0,4,\"\",\n");
        assertThat(run("stats", "nulls", "--group-by=a", "--count", "--last=a", "--sum=n", "--format=csv")
                        .out()
                        .lines())
                .containsExactly("a,count,last_a,sum_n", "\"\",1,\"\",", "null,1,null,", ",3,,1");
    }

    @Test
    void quotedAddressAlsoMatchesWithLeadingZeros() {
        post("topics", "{'topic_name':'hosts'}");
        Stream.of("10.0.0.1", "010.0.0.1", "10.0.0.2")
                .forEach(ip -> post("topics/hosts/records", "{'value':{'type':'JSON','data':{'ip':'" + ip + "'}}}"));

        assertThat(offsets(run("read", "hosts", "--filters=[{\"value\":{\"ip\":[\"10.0.0.1\"]}}]")))
                .isEqualTo("0 1");
        assertThat(offsets(run("read", "hosts", "--filters=[{\"value\":{\"ip\":[{\"wildcard\":\"10.0.0.1\"}]}}]")))
                .isEqualTo("0");
    }

    @Test
    void openTransactionGetsOneLineIfItMayHideRecordsOfTheRange() {
        post("topics", "{'topic_name':'held'}");
        post("topics/held/records", "{'value':{'type':'STRING','data':'order'}}");
        String producer =
                post("producers", "{'transactional_id':'held'}").toString().replaceAll("[{}]", "");
        post("topics/held/records", "{'transactional_id':'held','base_sequence':0,'partition_id':0," + producer + "}");
        IntStream.range(0, 2).forEach(_ -> post("topics/held/records", "{'value':{'type':'STRING','data':'refund'}}"));

        for (String line : List.of(
                "read held --grep=refund",
                "read held --format=value",
                "read held -o=-1",
                "histogram held --grep=refund",
                "tail held")) {
            for (CommandResult result : List.of(run(line.split(" ", -1)), onTerminal(line.split(" ", -1)))) {
                assertThat(result.status()).isZero();
                assertThat(result.err())
                        .as(line)
                        .hasLineCount(1)
                        .contains("3 offsets of partition 0", "--uncommitted", "may still be aborted");
            }
        }
        for (String line : List.of(
                "read held --uncommitted",
                "read held --to=2020",
                "histogram held --to=2020",
                "read held -f -n1",
                "read held -o=0 -f -n1")) {
            assertThat(run(line.split(" ", -1)).err()).as(line).isEmpty();
        }
    }

    @Test
    void answerThatMeetsEachConditionCostsNoFurtherRequest() throws IOException {
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            CommandResult.of("read", "rows", "--url=" + proxy.url());
            int requests = proxy.requests();

            CommandResult.of("read", "rows", "--where=price>1 and b=1", "--decimal-mark=point", "--url=" + proxy.url());
            assertThat(CommandResult.of("read", "rows", "--key=none", "--url=" + proxy.url()))
                    .isEqualTo(new CommandResult(0, "", ""));
            assertThat(proxy.requests()).isEqualTo(3 * requests);

            CommandResult.of("read", "rows", "--where=price>1 and b>0", "--url=" + proxy.url());
            assertThat(proxy.requests()).as("a sample, for the decimal mark").isEqualTo(4 * requests + 1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        amount>1500                 | 1 record was left out, because a value could not be compared, such as "n/a" in amount.
        city!=office                | and not with the field office
        amount>750 and city=Oslo    | 1 record was left out
        city=Paris or ctiy=Oslo     | Did you mean city?
        """)
    void pipeGetsOneLineOnStandardErrorAndStatusZero(String where, String line) {
        for (String command : List.of("read", "histogram")) {
            CommandResult result = run(command, "paid", "--where=" + where);

            assertThat(result.status()).isZero();
            assertThat(result.err()).hasLineCount(1).contains(line);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"amount>1000", "amount=1200", "amount!=1200", "amount<2", "amount>800 and amount<801"})
    void searchThatADecimalMarkWouldDecideFails(String where) {
        for (String command : List.of("read", "histogram")) {
            CommandResult result = run(command, "paid", "--where=" + where);

            assertThat(result.status()).isEqualTo(1);
            assertThat(result.out()).isEmpty();
            assertThat(result.err()).contains("--decimal-mark point");
            assertThat(run(command, "paid", "--where=" + where, "--decimal-mark=point")
                            .status())
                    .isZero();
        }
    }

    @Test
    void decimalMarkReadsFurtherAmountsAndIsNotOfferedAgain() {
        CommandResult result = run("read", "paid", "--where=amount>750", "--decimal-mark=comma");

        assertThat(offsets(result)).isEqualTo("2");
        assertThat(result.err()).contains("2 records", "1,200.00").doesNotContain("--decimal-mark");
        assertThat(run("read", "paid", "--where=amount>1.200", "--decimal-mark=comma")
                        .err())
                .contains("a point is always the decimal separator");
    }

    @ParameterizedTest
    @ValueSource(strings = {"amount>5 and in or out=out", "city=Oslo and in or out=out"})
    void nameWithOrIsRefusedWithAdvice(String where) {
        assertThat(run("read", "paid", "--where=" + where).err()).contains("needs double quotes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "histogram", "stats"})
    void textThatMightMatchFailsTheCommandAfterItsResultsUntilItIsParsed(String command) {
        CommandResult unparsed = run(command, "banners", "--where=ms>1");
        CommandResult parsed = run(command, "banners", "--where=ms>1", "--parse=<_> took <ms> ms");

        assertThat(unparsed.status()).isOne();
        assertThat(unparsed.err()).contains("1 record", "12:00 took 5 ms", "--parse");
        assertThat(parsed.status()).isZero();
        assertThat(parsed.out()).isNotEqualTo(unparsed.out());
        assertThat(run(command, "banners", "--where=ms>1", "--parse=none").status())
                .isZero();
        assertThat(run(command, "banners", "--parse=nginx").status()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read banners", "read banners --offset=0", "tail banners"})
    void fieldsOfLinesAreColumns(String command) {
        String[] words = (command + " --fields=ms,key --format=csv").split(" ", -1);
        CommandResult result = run(Stream.concat(Stream.of(words), Stream.of("--parse=<_> took <ms> ms"))
                .toArray(String[]::new));

        assertThat(result.out().lines().skip(1))
                .satisfiesExactly(
                        banner -> assertThat(banner).endsWith(",,k0"),
                        took -> assertThat(took).endsWith(",5,k1"));
    }

    @Test
    void exportHasTheSameFieldsAsASearch() {
        post("topics", "{'topic_name':'shapes'}");
        List<String> values = List.of(
                "{\"a\":{\"b\":[1,\n 2.50]},\"level\":\"Köln\",\"value\":12345678901234567890}",
                "{\"a\":[{\"b\":1},{\"b\":null}],\"a.b\":NaN}",
                "{\"a\":{\"b\":1},",
                "level=error a.b=\"x y\"",
                "\"level=warn a=1\"",
                "a line",
                "ÿa");
        for (String value : values) {
            byte[] bytes = value.getBytes(value.startsWith("ÿ") ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
            post(
                    "topics/shapes/records",
                    "{'key':{'type':'JSON','data':{'k':1}},'headers':[{'name':'h','value':'/w=='},{'name':'h'}],"
                            + "'value':{'type':'BINARY','data':'"
                            + Base64.getEncoder().encodeToString(bytes) + "'}}");
        }
        String fields = "--fields=a,a.b,level,value,key,key.k,headers.h";

        CommandResult export = run("read", "shapes", fields, "--format=jsonl");
        CommandResult search = run("read", "shapes", fields, "--format=jsonl", "--where=key.k=1");

        assertThat(export.out())
                .hasLineCount(values.size())
                .contains("\"level\":\"warn\"")
                .isEqualTo(search.out());
    }

    @Test
    void overlongFieldNameIsAUsageError() {
        CommandResult result = run("read", "banners", "--fields=" + "a".repeat(201));

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains("--fields can have at most 200 names");
    }

    @Test
    void recordWithoutRoomForItsFieldsInAPageIsPrintedAllTheSame() {
        String body = "x".repeat(3_000_000);
        post("topics", "{'topic_name':'bodies','configs':[{'name':'max.message.bytes','value':'4400000'}]}");
        post(
                "topics/bodies/records",
                "{'key':{'type':'STRING','data':'k'},'headers':[{'name':'h','value':'dg=='}],"
                        + "'value':{'type':'STRING','data':'10:00 id=1 body=" + body + "'}}");

        for (String command : List.of("read bodies", "read bodies --where=id=1", "tail bodies")) {
            String words = command + " --format=csv --fields=id,body,key,headers.h,none";
            CommandResult result =
                    run(Stream.concat(Stream.of(words.split(" ", -1)), Stream.of("--parse=<_> <*logfmt>"))
                            .toArray(String[]::new));

            assertThat(result.status()).as(result.err()).isZero();
            assertThat(result.out().replace(body, "BODY")).as(command).endsWith(",1,BODY,k,v,\n");
        }
    }

    @Test
    void parseReachesGroupsAndSums() {
        assertThat(run("stats", "banners", "--parse=<at> took <ms> ms", "--group-by=at", "--sum=ms", "--format=csv")
                        .out())
                .contains("12:00,5");
        assertThat(run("stats", "lines", "--group-by=path", "--sum=bytes", "--format=csv")
                        .out())
                .contains("/api/a,12");
        assertThat(run("stats", "banners", "--sum=ms").status()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "tail"})
    void regexAndExcludeSelectLinesAndAnEmptyGrepPointsToRegex(String command) {
        assertThat(offsets(run(command, "lines", "--regex=ERROR|shop", "-i", "--exclude=html", "--exclude=x1")))
                .isEqualTo("0 2");
        assertThat(run(command, "lines", "--grep=error|shop").err()).contains("use --regex");
    }

    @Test
    void longKeyIsNotShownWithTheSchemaOfAnotherTopic() {
        assertThat(run("read", "longs").out()).hasLineCount(2).doesNotContain("decoded_key");
    }

    @Test
    void cellsOfTheSampleAreComparedAsNumbers() {
        run("load", "sample", "../docs/sample/orders.csv");

        assertThat(offsets(run("read", "sample", "--where=price>10"))).isEqualTo("0 2 3");
    }

    @Test
    void fileThatRunsBackwardsGetsWarningsAndACure(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("states.csv"), """
            time,id,state
            2026-05-20T14:00:00Z,4711,sent
            2026-05-20T11:30:00Z,4711,paid
            2026-05-20T09:00:00Z,4711,placed""");

        String warning = run("load", "backwards", file.toString(), "--key=id").err();

        assertThat(warning).contains("states.csv: the file is in reverse order");
        assertThat(valueAtNoon("backwards").out()).contains("paid");
        assertThat(valueAtNoon("backwards").err()).isEmpty();

        Path reversed = directory.resolve("reversed.csv");
        String cure = warning.replaceAll("(?s).*new topic: (.*) \\| tidemark load.*", "$1");
        assertThat(new ProcessBuilder("sh", "-c", cure.replace("FILE", "states.csv"))
                        .directory(directory.toFile())
                        .redirectOutput(reversed.toFile())
                        .start()
                        .waitFor())
                .isZero();
        assertThat(run("load", "forwards", reversed.toString(), "--key=id").err())
                .isEmpty();
        assertThat(valueAtNoon("forwards").out()).contains("paid");
        assertThat(valueAtNoon("forwards").err()).isEmpty();
        assertThat(run("read", "forwards", "--newest").err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        [%s,%s]                 ; --format=json     ; jq -s 'flatten(1) | reverse' FILE | tidemark load TOPIC -
        {"a":{"b-c":[%s,%s]}}   ; --records=a.b-c   ; jq '."a"."b-c" |= reverse' FILE | tidemark load TOPIC - --records a.b-c
        {"it's":[%s,%s]}        ; --records=it's    ; jq '."FIELD" |= reverse' FILE | tidemark load TOPIC - --records FIELD
        """)
    void cureForJsonReversesTheArrayOfTheRecords(String form, String option, String cure, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(
                directory.resolve("states.json"),
                form.formatted("{\"time\":\"2026-05-21T00:00:00Z\"}", "{\"time\":\"2026-05-20T00:00:00Z\"}"));

        assertThat(run("load", "json", file.toString(), option, "--key=time", "--dry-run")
                        .err()
                        .strip())
                .endsWith(cure);
    }

    @Test
    void fileWithALateLineDoesNotRunBackwards(@TempDir Path directory) throws IOException {
        Path file = Files.write(
                directory.resolve("late.jsonl"),
                Stream.of(5, 6, 7, 1)
                        .map(second -> "{\"time\":\"2026-05-20T14:00:0" + second + "Z\"}")
                        .toList());

        assertThat(run("load", "late", file.toString(), "--key=time", "--dry-run")
                        .err())
                .isEmpty();
    }

    private static CommandResult valueAtNoon(String topic) {
        return run("read", topic, "--key=4711", "--to=2026-05-20T12:00Z", "--newest", "-n1");
    }

    @Test
    void longScanForAKeyNamesTheIndexUntilItIsOn() {
        String hint = "tidemark topics configure bulk tidemark.key.index=true";
        run("topics", "create", "bulk", "--partitions=1");
        run("write", "bulk", "tea", "--key=a");
        assertThat(onTerminal("read", "bulk", "--key=a").err()).isEmpty();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", SERVER.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            IntStream.range(0, 90)
                    .mapToObj(_ -> producer.send(new ProducerRecord<>("bulk", new byte[1_000_000])))
                    .forEach(sent -> assertThat(sent).succeedsWithin(ConditionWaiter.PATIENCE));
        }

        assertThat(onTerminal("read", "bulk", "--key=a").err()).containsOnlyOnce(hint);
        assertThat(onTerminal("histogram", "bulk", "--where=key=a").err()).containsOnlyOnce(hint);
        assertThat(onTerminal("read", "bulk", "--grep=tea").err()).doesNotContain(hint);
        assertThat(run("read", "bulk", "--key=a").err()).isEmpty();
        run("topics", "configure", "bulk", "tidemark.key.index=true");
        assertThat(onTerminal("read", "bulk", "--key=a").err()).doesNotContain(hint);
        run("topics", "delete", "bulk", "--yes");
    }

    @Test
    void newTopicHasAKeyIndexThatIsUpToDate() {
        run("topics", "create", "accounts", "--partitions=2", "tidemark.key.index=true");
        run("write", "accounts", "tea", "--key=a");

        assertThat(run("topics", "describe", "accounts", "--format=table").out())
                .contains("Key index: up to date. Offsets: 1 recent.");
        assertThat(run("topics", "describe", "shop", "--format=table").out()).doesNotContain("Key index");
    }

    private static String offsets(CommandResult result) {
        assertThat(result.status()).as(result.err()).isZero();
        return result.out()
                .lines()
                .map(record -> StrictJsonMapper.read(record).path("offset").asText())
                .collect(Collectors.joining(" "));
    }

    /** Only a histogram needs its output on the terminal too. */
    private static CommandResult onTerminal(String... words) {
        System.setProperty("tidemark.terminal", words[0].equals("histogram") ? "outerr" : "err");
        try {
            CommandResult result = run(words);
            // A busy machine shows the progress.
            return new CommandResult(result.status(), result.out(), result.err().replaceAll("\r[^\n]*\r\\e\\[K", ""));
        } finally {
            System.clearProperty("tidemark.terminal");
        }
    }

    private static CommandResult run(String... words) {
        return CommandResult.of(
                words[0],
                Stream.concat(Stream.of(words).skip(1), Stream.of("--url=" + SERVER.url()))
                        .toArray(String[]::new));
    }
}
