package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options of {@code read} and {@code histogram} that find records. In JSON, ' stands for ". */
class FindCommandsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private static final Instant DAY = Instant.parse("2026-05-20T00:00:00Z");

    /** Each value is written at the hour of its offset, with the key o-0 or o-1. */
    private static final List<String> VALUES = List.of(
            "{'city':'Oslo','sum':5,'paid':true,'user':{'id':7}}",
            "{'city':'New York','sum':12.5,'paid':false,'user':{'id':'7'}}",
            "{'city':'Oslo','sum':20,'paid':null,'user':{'id':1234567890123456789}}",
            "city=Oslo",
            "{'city':'a=b+c','paid':'true','user':{'id':1234567890123456788},'key':1}");

    @BeforeAll
    static void writeOrders() throws Exception {
        run("topics create orders --partitions=1 retention.ms=-1");
        try (KafkaProducer<String, String> producer = producer()) {
            for (int i = 0; i < VALUES.size(); i++) {
                RecordHeaders headers = new RecordHeaders();
                headers.add("trace.id", new byte[] {(byte) ('0' + i)});
                long timeMs = DAY.plusSeconds(3_600L * i).toEpochMilli();
                producer.send(new ProducerRecord<>("orders", 0, timeMs, "o-" + i % 2, json(VALUES.get(i)), headers))
                        .get();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        --key o-1                                               | 1 3
        --where sum>5 --where sum<=20 --where sum!=20           | 1
        --where city!=_and_sum<6                                | 0
        --where sum=5_or_sum>9 --where city=Oslo                | 0 2
        --where sum=5_or_sum>9 --where sum<20 --where key=o-1   | 1
        --where sum=5_or_sum=20 --where paid=true_or_sum=12.5   | 0
        --where sum=5_or_sum>9 --filters [{'key':['o-0']}]      | 0 2
        --where headers.trace.id>=3                             | 3 4
        --filters [{'value':{'sum':[5]}},{'key':['o-1']}]       | 0 1 3
        --filters [{'key':['o-0']}] --where sum>5 --grep Oslo   | 2
        """)
    void readAndHistogramSelectTheSameRecords(String options, String offsets) {
        assertThat(offsets("read orders " + options)).isEqualTo(offsets);
        assertThat(run("histogram orders --buckets 1 " + options))
                .singleElement()
                .asString()
                .contains("\"at_least\":%d,\"at_most\":%1$d".formatted(offsets.split(" ", -1).length));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --newest                                                | 4 3 2 1 0
        --newest --key o-0 --to 2026-05-20T04:00Z -n 1          | 2
        -o start --key o-1                                      | 1 3
        -o @1779242400000                                       | 2 3 4
        -o @1779242400                                          | 2 3 4
        -o @2026-05-20:90m                                      | 0 1
        -o @2026-05-20:90m --zone +02:00                        | ''
        -o @2026-05-20T01:00:00Z:2026-05-20T03:00:00Z           | 1 2
        -o @2026-05-20T03:00:00.001Z:end                        | 4
        -o @:2026-05-20T02:00:00Z --newest                      | 1 0
        -o @-100y:-1ms                                          | 0 1 2 3 4
        -o @-1h                                                 | ''
        """)
    void timesAndOrderAreThoseOfTheOptions(String options, String offsets) {
        assertThat(offsets("read orders " + options)).isEqualTo(offsets);
    }

    @Test
    void alternativesAreCountedBeforeTheyAreCombined() {
        assertThat(result("read orders" + " --where a=1_or_b=2".repeat(60)).err())
                .contains("too many combinations");
    }

    @Test
    void fieldsAreColumnsAndAMissingOneIsNamed() {
        assertThat(run("read orders -n 2 --fields city,user.id,key,headers.trace.id --format table --zone UTC"))
                .containsExactly(
                        "TIME                           PARTITION    OFFSET  city      user.id  key  headers.trace.id",
                        "2026-05-20 00:00:00.000+00:00          0         0  Oslo      7        o-0  0",
                        "2026-05-20 01:00:00.000+00:00          0         1  New York  7        o-1  1");
        assertThat(result("tail orders --fields sum,citty").err())
                .hasLineCount(1)
                .contains("field citty. Did you mean city?");
    }

    @Test
    void fieldInsideAnotherOneIsFoundAndBrokenJsonHasNone() {
        run("write nested {'a':{'b':'x','c':[{'b':2}]},'a.b':'y'} --key {'k':1}");
        run("write nested {'a':{'b':3},oops} --key {'k':2}");

        assertThat(run("read nested --format jsonl --fields a.b,a,a.c.b,key.k"))
                .map(line -> line.replaceFirst(".*\"fields\":", ""))
                .containsExactlyInAnyOrder(
                        json("{'a.b':['x','y'],'a':{'b':'x','c':[{'b':2}]},'a.c.b':2,'key.k':1}}"),
                        json("{'key.k':2}}"));
    }

    @Test
    void fieldWithTheNameOfAFixedColumnGetsItsFullPath() {
        run("write twice {'time':'noon','Offset':7,'city':'Oslo'}");

        assertThat(String.join("\n", run("read twice --fields time,Offset,city,value.time --format csv")))
                .startsWith("time,partition,offset,value.time,value.Offset,city\n")
                .endsWith(",0,0,noon,7,Oslo");
    }

    @Test
    void fieldsKeepTheirSpellingAndTheirNamesStayText() {
        run("write odd {'=a,b':'@x','n':1.50e3,'a.b':{'c':[1,\n2]},'l':[{'k':true},{'k':null}],'\\u001b':'\\u001b'}");
        String read = "read odd --fields '=a,b',n,a.b.c,l.k,none --format ";

        assertThat(String.join("\n", run(read + "csv")))
                .startsWith("time,partition,offset,\"'=a,b\",n,a.b.c,l.k,none\n")
                .endsWith(",'@x,1.50e3,\"[1,2]\",\"[true,null]\",");
        assertThat(run(read + "jsonl").get(0))
                .endsWith(json("'fields':{'=a,b':'@x','n':1.50e3,'a.b.c':[1,2],'l.k':[true,null]}}"));
        assertThat(run("read odd --format table --fields \033")).hasSize(2).allMatch(line -> line.endsWith("\\u001b"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --by year --from 2025 --zone Asia/Tokyo          | 2025 0, 2026 5
        --by month --from 2026-04-15 --to 2026-07        | 2026-04-15 0, 2026-05 5, 2026-06 0
        --by 1w --zone UTC                               | 2026-05-18 5
        --by week --zone +02:00                          | 2026-05-18 5
        --by day --zone America/Sao_Paulo --where sum>5  | 2026-05-19 2, 2026-05-20 0
        """)
    void barsHaveTheNamesOfTheirUnits(String options, String expected) {
        assertThat(bars("orders " + options)).isEqualTo(expected);
    }

    @Test
    void barsOfARepeatedHourHaveTheirOffsets() {
        run("topics create autumn retention.ms=-1");
        run("write autumn a --time 2022-10-30T01:30Z");

        for (String buckets : List.of("--by hour", "--buckets 2")) {
            assertThat(bars("autumn --zone Europe/Berlin --from 2022-10-30T00:00Z --to 2022-10-30T02:00Z " + buckets))
                    .isEqualTo("2022-10-30 02:00:00+02:00 0, 2022-10-30 02:00:00+01:00 1");
        }
        assertThat(result("histogram autumn --by hour --buckets 2").err())
                .contains("cannot be combined with --buckets");
    }

    private static String bars(String options) {
        return run("histogram --format table " + options).stream()
                .skip(1)
                .map(line -> line.replaceAll("[ █]+", " ").strip())
                .collect(Collectors.joining(", "));
    }

    @Test
    void histogramCanShowItsNewestBarFirst() {
        assertThat(run("histogram orders --buckets 2 --newest --where sum=5"))
                .map(line -> StrictJsonMapper.read(line).path("at_least").asInt())
                .containsExactly(0, 1);
    }

    @Test
    @Exhaustive
    void histogramOfASearchCountsBeyondTheLimitOfOneRequest() throws Exception {
        run("topics create large --partitions=1");
        try (KafkaProducer<String, String> producer = producer()) {
            String value = "x".repeat(900_000);
            for (int i = 0; i < 90; i++) {
                producer.send(new ProducerRecord<>("large", "k", value)).get();
            }
        }

        assertThat(run("histogram large --buckets 1 --key k").get(0)).contains("\"at_least\":90,\"at_most\":90");
        run("topics delete large --yes");
    }

    @Test
    @Exhaustive
    void histogramWithBoundsNamesExactOnATerminal() throws Exception {
        run("topics create mixed --partitions=1 retention.ms=-1");
        try (KafkaProducer<String, String> producer = producer(Map.of("linger.ms", 60_000, "batch.size", 1_000_000))) {
            // Each batch has a record of each bar, so a count must open it.
            for (int i = 0; i < 90; i++) {
                var early = producer.send(new ProducerRecord<>("mixed", 0, DAY.toEpochMilli(), null, "x"));
                var late = producer.send(
                        new ProducerRecord<>("mixed", 0, DAY.toEpochMilli() + 3_600_000, null, "x".repeat(900_000)));
                producer.flush();
                assertThat(late.get().offset()).isEqualTo(early.get().offset() + 1);
            }
        }

        assertThat(result("histogram mixed --by hour").err()).isEmpty();
        System.setProperty("tidemark.terminal", "err");
        try {
            assertThat(result("histogram mixed --by hour").err())
                    .contains("only ranges. For exact counts, use --exact");
            CommandResult exact = result("histogram mixed --by hour --exact");
            assertThat(exact.err()).doesNotContain("only ranges");
            assertThat(exact.out().lines()).hasSize(2).allMatch(bar -> bar.contains("\"at_least\":90,\"at_most\":90"));
        } finally {
            System.clearProperty("tidemark.terminal");
        }
        run("topics delete mixed --yes");
    }

    @Test
    void keyIsFollowedFromTheEnd() {
        run("write live old --key k");
        CompletableFuture<List<String>> follower =
                CompletableFuture.supplyAsync(() -> run("read live -o end -f -n 1 --key k --format value"));

        while (!follower.isDone()) {
            run("write live other --key j");
            run("write live new --key k");
        }

        assertThat(follower.join()).containsExactly("new");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --where city                    | is not a condition such as city=Oslo
        --where city>Oslo               | > needs a number or a time, not Oslo
        --where a=1_or_key=2            | key= cannot be combined with
        --where (a=1_or_b=2)_and_c=3    | do not support parentheses
        --fields a --format value       | the format table, csv or jsonl
        --fields a,,b                   | --fields requires field names
        --where items[0].sku=a          | has an array index
        --filters {}                    | is not a JSON array of patterns
        --newest --follow               | cannot be combined with --follow
        --newest --order partition      | cannot be combined with --follow or --order
        --key a -o 3                    | cannot start at an offset
        -o @soon                        | is not a valid, unambiguous time
        -o @-1h --to now                | cannot be combined with --from or --to
        -o @-2h:-1h --follow            | --follow cannot be combined with --to
        -o x                            | is not an offset
        """)
    void wrongOptionsGetAHint(String options, String hint) {
        CommandResult result = result("read orders " + options);

        assertThat(result.err()).contains(hint);
        assertThat(result.status()).isEqualTo(2);
    }

    private static KafkaProducer<String, String> producer() {
        return producer(Map.of());
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", SERVER.bootstrapServers());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static String offsets(String line) {
        return run(line).stream()
                .map(record -> StrictJsonMapper.read(record).path("offset").asText())
                .collect(Collectors.joining(" "));
    }

    private static List<String> run(String line) {
        CommandResult result = result(line);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out().lines().toList();
    }

    /** Splits the line at its spaces. {@code _or_} and {@code _and_} have two in them. */
    private static CommandResult result(String line) {
        List<String> words = Stream.of((line + " --url=" + SERVER.url()).split(" ", -1))
                .map(word -> json(word).replaceAll("_(or|and)_", " $1 "))
                .toList();
        return CommandResult.of(words.get(0), words.stream().skip(1).toArray(String[]::new));
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
