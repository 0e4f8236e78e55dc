package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.client.NewRecord;
import io.tidemark.client.Query;
import io.tidemark.client.Tidemark;
import io.tidemark.client.Topic;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the command {@code stats}, and with it the Java client. */
class StatsCommandIT {
    /** One hour before daylight saving time ends in Oslo. */
    private static final Instant START = Instant.parse("2026-10-25T00:00:00Z");

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @AutoClose
    private static final Tidemark CLIENT = Tidemark.connect(SERVER.url().toString());

    @BeforeAll
    static void createTopics() {
        create(
                "readings",
                "{'d':10,'t':0.1}",
                "{'d':9,'t':1}",
                "{'d':10,'t':0.2}",
                "{'t':-4}",
                "{'d':'=a','t':7}",
                "{'d':10,'t':1}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        -p 0,1,2                                    | count;6
        --where t>100 --sum t --count               | sum_t,count;,0
        --group-by d --max t --count --avg t        | d,max_t,count,avg_t;9,1,1,1;10,1,3,0.43333333333333333;'=a,7,1,7;,-4,1,-4
        --group-by d --sum t --top 2                | d,sum_t;'=a,7;10,1.3
        --group-by d --last t --top 1 --where t<5   | d,last_t;9,1
        --by hour --to 2026-10-25T02:00Z --min t    | time,min_t;2026-10-25T02:00:00+02:00,0.1;2026-10-25T02:00:00+01:00,-4
        --by month --grep A -i                      | time,count;2026-10,1
        --group-by d --min t --top 2                | d,min_t;,-4;10,0.1
        --group-by t --last d --top 5               | t,last_d;0.1,10;0.2,10;1,10;-4,;7,'=a
        --percentile 50,p99.9:t --distinct d        | p50(t),p99.9(t),distinct_d;0.2,7,3
        --percentile 0:t,d --percentile 0.0,100:t   | p0(t),p0(d),p100(t);-4,9,7
        --percentile 100:d --digits 1 --where d<10  | p100(d)~1;9
        --group-by d --percentile 50:t --top 2      | d,p50(t);'=a,7;9,1
        --by 90m --distinct d --count               | time,distinct_d,count;2026-10-25T01:30:00+02:00,2,2;2026-10-25T02:00:00+01:00,1,2;2026-10-25T03:00:00+01:00,2,2
        --by 1500ms --where t=0.1                   | time,count;2026-10-25T02:00:00.000+02:00,1
        --by 2hours --where t=7                     | time,count;2026-10-25T02:00:00+01:00,1
        --by 1d                                     | time,count;2026-10-25,6
        --group-by count --count -p 0               | value.count,count;,2
        """)
    void queryGivesItsRows(String options, String rows) {
        CommandResult result = stats("readings --format=csv --zone=Europe/Oslo " + options);

        assertThat(result.out().lines()).as(result.err()).containsExactly(rows.split(";", -1));
        assertThat(result.status()).isZero();
    }

    @Test
    void pipeGetsJsonLinesAndATableShowsNoControlCharacter() {
        create("texts", "{'g':'\\u001b[2J','n':12345678901234567890.5,'v':{'a':[1]}}", "{'n':1e3}");
        String query = "texts --group-by g --sum n --last v";

        assertThat(stats(query)).isEqualTo(new CommandResult(0, """
            {"g":"\\u001B[2J","sum_n":12345678901234567890.5,"last_v":{"a":[1]}}
            {"g":null,"sum_n":1000,"last_v":null}
            """, ""));
        assertThat(stats(query + " --format=table").out()).isEqualTo("""
            g          sum_n                   last_v
            \\u001b[2J  12345678901234567890.5  {"a":[1]}
            (null)     1000                    (null)
            """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        readings --group-by d --max-groups 3 --top 1 | 1 | more than 3 groups. Ask for larger time buckets, fewer fields or fewer records, or raise --max-groups.
        readings --group-by d --max-groups 4    | 0 | ''
        readings --sum d                        | 0 | 1 record has a value that could not be aggregated or compared, such as "=a" in value.d.
        readings --avg tt                       | 0 | No recent record has the field tt.
        readings --sum d,t                      | 0 | 2 of 6 records have no number in d.
        readings --sum d                        | 0 | group by that field, or ask for its last value.
        readings --group-by dd                  | 0 | No group has a value for the field dd.
        readings --last tt                      | 0 | No group has a value for the field tt.
        readings --by d                         | 2 | For a field, use --group-by
        readings --by 2d                        | 2 | at least one second and less than a day
        readings --by 5M                        | 2 | months or minutes
        readings --percentile 99                | 2 | such as 50,99.9:ms
        readings --percentile 101:t             | 2 | from 0 to 100
        readings --avg t --digits 3             | 2 | --digits requires --percentile
        readings --percentile 50:t,d --distinct t,d --max-groups 1 | 1 | Round percentiles with --digits 3
        readings --distinct t,d,key,value --max-groups 1 | 1 | distinct counts. Ask for fewer groups
        readings --percentile 50:d              | 0 | 2 of 6 records have no number in d.
        readings --distinct dd                  | 0 | No group has a value for the field dd.
        readings --top 0                        | 2 | must be 1 or more
        readngs                                 | 1 | Did you mean readings?
        """)
    void problemIsNamed(String words, int status, String message) {
        CommandResult result = stats(words);

        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(status);
        assertThat(result.out().isEmpty()).isEqualTo(status > 0);
    }

    @Test
    void misspeltFieldOfASchemaGetsAHintAlsoAmongManyLateRecords() {
        String schema = "{'type':'record','name':'Pay','fields':[{'name':'amount','type':'int'}]}";
        CLIENT.requestAtRoot("POST", "/subjects/pay-value/versions", Map.of("schema", schema.replace('\'', '"')));
        create("pay")
                .withSubject("pay-value")
                .writeAll(IntStream.range(0, 150)
                        .mapToObj(i -> NewRecord.of(Map.of("amount", i)).time(START.plusSeconds(i % 7))));

        assertThat(stats("pay --sum amout").err()).contains("Did you mean amount?");
        assertThat(stats("pay --group-by Amount").err()).contains("Did you mean amount?");
        assertThat(stats("pay --sum amount").err()).isEmpty();
    }

    @Test
    void sumOfValueTakesTheFieldOfThatNameOrElseTheWholeValue() {
        create("cells", "{'value':1}", "20");

        assertThat(stats("cells --sum value").out()).contains("21");
    }

    @Test
    void sumOverAnArrayFailsWithAConditionOrAGroupOnItsElements() {
        create(
                "cart",
                "{'city':'Oslo','to':{'zip':1,'km':2},'items':[{'sku':'tea','price':3},{'sku':'pot','price':50}]}");
        String sum = "cart --sum items.price ";

        for (String more : List.of("--where items.sku=tea", "--where items.price>9", "--group-by items.sku")) {
            CommandResult result = stats(sum + more);

            assertThat(result.err()).contains("Cannot aggregate items.price", "items has several elements");
            assertThat(result.out()).isEmpty();
            assertThat(result.status()).isOne();
        }
        assertThat(stats(sum + "--sum to.km --where city=Oslo --group-by to.zip")
                        .err())
                .isEmpty();
    }

    @Test
    void tableShowsASpaceAtTheEndOfAName() {
        create("padded", "{'g':'Oslo'}", "{'g':'Oslo '}");

        assertThat(stats("padded --group-by g --format table").out().lines())
                .containsExactly("g        count", "Oslo     1", "\"Oslo \"  1");
    }

    @Test
    void averageIsRoundedToTheEvenDigitAsInPython() {
        create("ties", "{'n':0.12345678901234565}", "{'n':0.2}");

        assertThat(stats("ties --avg n").out()).isEqualTo("{\"avg_n\":0.16172839450617282}\n");
    }

    @Test
    void groupsWithTooManyCharactersAreRefusedAndALongCellDoesNotWidenEachRow() {
        String text = "x".repeat(1_900);
        create("states", "{'g':1,'v':'" + text + "'}", "{'g':2,'v':'" + text + "'}", "{'g':3}");
        String query = "states --group-by g --last v --count --format table --max-groups ";

        assertThat(stats(query + 3).err()).contains("more than 3000 characters", "or raise --max-groups.");
        assertThat(stats(query + 4).out().lines().map(String::length)).containsExactly(210, 1_906, 1_906, 206);
    }

    @Test
    void sumOfAnAmountWithACommaNeedsTheMark() {
        create("amounts", "{'n':'n/a'}", "{'n':'1,200'}", "{'n':5}");

        CommandResult result = stats("amounts --sum n");

        assertThat(result.status()).isOne();
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("\"1,200\" in n", "Add --decimal-mark point");
        assertThat(stats("amounts --sum n --decimal-mark point").out()).isEqualTo("{\"sum_n\":1205}\n");
        assertThat(stats("amounts --sum n --decimal-mark comma").out()).isEqualTo("{\"sum_n\":6.2}\n");
    }

    @Test
    void nameThatIsTooLongFailsTheCommandAfterItsRowsAndTheClient() {
        Topic topic = create("long", "{'g':'" + "x".repeat(1_001) + "'}", "{'g':'a'}");

        CommandResult result = stats("long --group-by g");

        assertThat(result.out()).isEqualTo("{\"g\":\"a\",\"count\":1}\n");
        assertThat(result.status()).isOne();
        assertThat(result.err())
                .contains("incomplete. The offsets 0 to 0 of partition 0")
                .doesNotContain("onLost");
        assertThatThrownBy(() -> topic.stats(Query.all().groupBy("g"))).hasMessageContaining("set onLost in the query");
        assertThatThrownBy(() -> topic.read(Query.all().groupBy("g"))).hasMessageContaining("Only stats accepts");
    }

    @Test
    @Exhaustive
    void onlyCommittedRecordsCountAndAnOpenTransactionIsNamed() {
        create("paid", "{'n':1}");
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", SERVER.bootstrapServers(), "transactional.id", "pay"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (int amount : List.of(10, 100, 1_000)) {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>("paid", 0, null, "{\"n\":" + amount + "}"));
                producer.flush();
                if (amount == 10) {
                    producer.commitTransaction();
                } else if (amount == 100) {
                    producer.abortTransaction();
                }
            }

            assertThat(stats("paid --sum n").out()).isEqualTo("{\"sum_n\":11}\n");
            assertThat(stats("paid --sum n").err()).contains("an open transaction holds back");
            assertThat(stats("paid --sum n --count --uncommitted").out()).isEqualTo("{\"sum_n\":1111,\"count\":4}\n");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    @Exhaustive
    void tinyPagesSplitsAndLostResponsesChangeNothing(int parallel) throws IOException {
        String name = "many" + parallel;
        createMany(name);
        String query = name
                + " --by=day --group-by=g --count --sum=n --min=n --max=n --last=i --percentile=50,99:n --distinct=n --parallel="
                + parallel;
        List<String> requests = new CopyOnWriteArrayList<>();
        try (UnreliableProxy proxy = new UnreliableProxy(
                SERVER.url().toString(), number -> number % 11 == 10 ? Fate.LOSE_ANSWER : Fate.FORWARD)) {
            proxy.refuse(0, request -> !requests.add(request));
            proxy.rewrite(StatsCommandIT::tiny);

            CommandResult result = stats(query, proxy.url());

            assertThat(result).isEqualTo(stats(query));
            assertThat(result.err()).contains("12 records have");
            assertThat(requests).hasSizeGreaterThan(30);
            assertThat(requests.stream().anyMatch(request -> request.contains("split_bytes")))
                    .isEqualTo(parallel > 1);
        }
        assertThat(stats(name + " --last=i").out())
                .as("the higher partition, and then the later offset")
                .isEqualTo("{\"last_i\":107}\n");
    }

    @Test
    @Exhaustive
    void deletionUnderTheSplitsFailsTheCommandWithTheExactNumber() throws IOException {
        createMany("trimmed");
        AtomicBoolean isTrimmed = new AtomicBoolean();
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            proxy.refuse(0, request -> {
                if (request.contains("split_bytes") && !isTrimmed.getAndSet(true)) {
                    CLIENT.request(
                            "POST",
                            "/topics/trimmed/records:delete",
                            Map.of("partitions", List.of(Map.of("partition_id", 2, "before_offset", 25))));
                }
                return false;
            });
            proxy.rewrite(StatsCommandIT::tiny);

            CommandResult result = stats("trimmed --group-by=i", proxy.url());

            assertThat(result.out().lines()).hasSize(120 - 25);
            assertThat(result.err()).contains("were deleted", "Missing offsets in total: 25.");
            assertThat(result.status()).isOne();
        }
    }

    private static String tiny(String request) {
        return request.replaceAll(",\"max_bytes\":\\d+", "")
                .replace("\"stats\":", "\"max_bytes\":300,\"stats\":")
                .replaceAll("(split_bytes\":)\\d+", "$1400");
    }

    /** The timestamps repeat in a cycle, so most records are out of order. */
    private static void createMany(String name) {
        Topic topic = create(name);
        IntStream.range(0, 120)
                .forEach(i -> topic.write(
                        NewRecord.of(Map.<String, Object>of("i", i, "g", i % 4, "n", i % 10 == 3 ? "n/a" : i + ".1"))
                                .partition(i % 3)
                                .time(START.plusSeconds(20_000L * (i / 3 % 9)))));
    }

    private static Topic create(String name, String... values) {
        Topic topic = CLIENT.topic(name);
        topic.create(3, "forever");
        IntStream.range(0, values.length)
                .forEach(i -> topic.write(NewRecord.of(values[i].replace('\'', '"'))
                        .partition(i % 3)
                        .time(START.plusSeconds(1_800L * i))));
        return topic;
    }

    private static CommandResult stats(String words) {
        return stats(words, SERVER.url().toString());
    }

    private static CommandResult stats(String words, String url) {
        return CommandResult.of(
                "stats",
                Stream.concat(Stream.of(words.split(" +", -1)), Stream.of("--url=" + url))
                        .toArray(String[]::new));
    }
}
