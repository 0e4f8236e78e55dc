package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static io.tidemark.api.suite.QueueClient.assertRefused;
import static io.tidemark.api.suite.QueueClient.deliveries;
import static io.tidemark.api.suite.QueueClient.ok;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.layout.ErasureRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemIterator;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.StoredTable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

abstract class ErasureRoutesTest {
    private static final String ORDERS = TOPICS + "/orders";
    private static final String ANN = "'key':{'type':'STRING','data':'ann'}";

    private final TestEnvironment env = new TestEnvironment(1);
    private final FaultInjector calls = new FaultInjector();

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(env.process(calls), env.clock());

    private final QueueClient queue = new QueueClient(api, "orders", "billing");

    @BeforeEach
    void writeAnnBobAndAnn() {
        env.create("orders", 2, Map.of("retention.ms", "-1"));
        ok(queue.send("PUT", "", "{}"));
        for (String key : new String[] {ANN, ANN.replace("ann", "bob"), ANN}) {
            ok(post("/records", "{'partition_id':0," + key + ",'value':{'type':'STRING','data':'v'}}"));
        }
    }

    private ApiResponse post(String route, String json) {
        return api.post(ORDERS + route, json.replace('\'', '"'));
    }

    private JsonNode eraseAnn() {
        return ok(post("/keys:erase", "{'partition_id':0," + ANN + "}"));
    }

    private void maintainAfter(Duration time) {
        env.passes(time);
        assertThat(env.runDue(StoreInterceptor.NONE).failed()).isEmpty();
    }

    @Test
    void partitionShowsItsErasureUntilTheTombstoneIsGone() {
        long requestedMs = env.clock().millis();

        assertThat(eraseAnn()).hasToString("{\"partition_id\":0,\"offset\":3}");

        String counts = "{\"erasing\":1,\"tombstones\":0,\"failed\":0,\"oldest_timestamp\":" + requestedMs;
        assertThat(api.get(ORDERS + "/partitions").json().findValues("erasures"))
                .singleElement()
                .hasToString(counts + "}");
        assertThat(api.get(ORDERS + "/partitions/0").json().path("erasures")).hasToString(counts + ",\"offsets\":[3]}");
        maintainAfter(Duration.ZERO);
        JsonNode read = api.get(ORDERS + "/records").json();
        assertThat(read.path("data").findValuesAsText("offset")).containsExactly("1", "3");
        assertThat(read.path("lost")).isEmpty();
        maintainAfter(Duration.ofHours(25));
        assertThat(api.get(ORDERS + "/partitions/0").json().has("erasures")).isFalse();
    }

    @Test
    void listOfPartitionsWithoutAnErasureReadsOnlyTheirHeads() {
        int before = calls.count();

        ok(api.get(ORDERS + "/partitions"));

        assertThat(calls.calls().subList(before, calls.count()))
                .filteredOn(call -> call.kind() == StoreCall.CallType.GET_ALL)
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'key':{'type':'STRING','data':'ann'}}                  | 400 | partition_id
            {'partition_id':0,'table':true}                         | 400 | either
            {'table':true,'backups':true}                           | 400 | either
            {'backups':false}                                       | 400 | either
            {'backups':true,'origins':['a']}                        | 400 | origins needs table
            {'partition_id':0,'origins':['a']}                      | 400 | origins needs table
            {'table':true,'origins':['']}                           | 400 | not a valid topic name
            {'partition_id':0}                                      | 400 | key
            {'partition_id':0,'key':'ann'}                          | 400 | key
            {'partition_id':0,'key':{'type':'STRING'}}              | 400 | needs data
            {'partition_id':0,'key':{'data':'ann'}}                 | 400 | STRING or BINARY
            {'partition_id':0,'key':{'type':'BINARY','data':'!'}}   | 400 | base64
            {'partition_id':2,'key':{'type':'STRING','data':'ann'}} | 404 | partition
            """)
    void badRequestWritesNothing(String body, int status, String words) {
        assertRefused(post("/keys:erase", body), status, words);

        assertThat(api.get(ORDERS + "/partitions").json().findValuesAsText("high_watermark"))
                .containsExactly("3", "0");
    }

    @Test
    void tableThatKeepsRowsGetsTheRequestAndRefusesWithTheCause() {
        String body = "{'table':true," + ANN + "}";
        assertThat(ok(post("/keys:erase", body))).hasToString("{\"has_table\":false}");
        post("/configs:alter", "{'data':[{'name':'tidemark.table.enable','value':'true'}]}");
        TableRegistry tables = api.tidemark().tables();
        StoredTable table = tables.jobs().get(0).table();
        assertRefused(
                post("/keys:erase", body),
                400,
                "not been processed yet by a run that supports erasure",
                "tables.s3_key");
        tables.report(table, table.progress().withError("Glue has denied it"));
        assertRefused(post("/keys:erase", body), 400, "Glue has denied it");
        tables.report(table, table.progress().with(Optional.empty(), Optional.empty(), 0, Optional.of("The tag x")));

        assertRefused(post("/keys:erase", body), 400, "rows have not been erased", "The tag x");

        assertThat(tables.removals(table))
                .singleElement()
                .satisfies(request -> assertThat(request.ends()).containsExactly(3L, 0L));
    }

    @Test
    void erasureFromBackupsIsRecordedWithTheEndsAndRemovesNothing() {
        assertThat(ok(post("/keys:erase", "{'backups':true," + ANN + "}"))).hasToString("{\"backups\":true}");

        maintainAfter(Duration.ZERO);
        assertThat(api.get(ORDERS + "/records").json().path("data")).hasSize(3);
        assertThat(ItemIterator.stream(env.items(), ErasureRecord.all(), ErasureRecord::decode))
                .singleElement()
                .satisfies(erasure -> assertThat(erasure.ends()).containsExactly(3L, 0L));
    }

    @Test
    void copiesNameTheTopicsThatCanHaveDeadLetters() {
        Stream.of("orders.mail.dead", "orders2.mail.dead", "orders.eu.mail.dead", "orders.dead")
                .forEach(name -> env.create(name, 1, Map.of()));

        assertThat(ok(api.get(ORDERS + "/copies")))
                .hasToString(
                        "{\"topics_with_table\":[],\"dead_letter_topics\":[\"dlq.billing\",\"orders.mail.dead\"],\"hidden_dead_letter_topics\":0}");
    }

    @Test
    void conditionFromBeforeTheErasureConflictsWithTheTombstone() {
        eraseAnn();
        maintainAfter(Duration.ZERO);

        ApiResponse stale = post(
                "/records:batch",
                "{'entries':[{'id':'a','partition_id':0," + ANN + "}],'condition':{'scope':'key','end_offset':3}}");

        assertThat(stale.status()).isEqualTo(412);
    }

    @Test
    void heldJobVanishesWithoutADeadLetterAndTheTombstoneIsAJob() {
        // Only the first pass of a partition changes its head, and so empties the cache of the queue.
        ok(post("/keys:erase", "{'partition_id':0," + ANN.replace("ann", "bob") + "}"));
        maintainAfter(Duration.ZERO);
        eraseAnn();
        assertThat(deliveries(queue.receive("{'limit':1}"))).containsExactly("0#1");

        maintainAfter(Duration.ofHours(1));
        JsonNode later = queue.receive("{}");

        assertThat(deliveries(later)).containsExactly("3#1", "4#1");
        assertThat(later.at("/data/1/value/data").isNull()).isTrue();
        assertThat(api.get(TOPICS + "/dlq.billing/records").json().path("data")).isEmpty();
    }
}
