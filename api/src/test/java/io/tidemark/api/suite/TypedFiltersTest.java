package io.tidemark.api.suite;

import static io.tidemark.api.suite.InMemoryApiClient.TOPICS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.Exhaustive;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.topic.SubscriptionAndPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that filters see what a value with a schema means. In JSON, ' stands for ". */
abstract class TypedFiltersTest {
    private static final String TOPIC = TOPICS + "/payments";

    private static final String PROTOBUF = """
        syntax = 'proto3';
        import 'google/protobuf/wrappers.proto';
        import 'google/protobuf/duration.proto';
        import 'google/type/date.proto';
        import 'confluent/type/decimal.proto';
        message Payment {
          int64 cents = 1; bool paid = 2; State state = 3; optional int32 tries = 4; uint64 big = 5; double rate = 6;
          bytes raw = 7; repeated Item items = 8; map<string, int64> sums = 9; google.protobuf.Int64Value boxed = 10;
          google.type.Date due = 11; confluent.type.Decimal price = 12; Item first = 13; string code = 14;
          google.protobuf.Duration wait = 15;
          enum State { OPEN = 0; DONE = 1; }
          message Item { string sku = 1; sint64 count = 2; }
        }""";

    private static final String AVRO = """
        {'type':'record','name':'Person','fields':[
          {'name':'born','type':{'type':'int','connect.name':'io.debezium.time.Date'}},
          {'name':'price','type':['null',{'type':'bytes','connect.name':'org.apache.kafka.connect.data.Decimal',
                                          'connect.parameters':{'scale':'2'}}]},
          {'name':'any','type':['int','string',{'type':'record','name':'a.B','fields':[{'name':'x','type':'int'}]}]},
          {'name':'raw','type':'bytes'}]}""";

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'cents':[{'numeric':['>',100]}]}               | 0
        {'cents':[250]}                                 | 0
        {'cents':['250']}                               | 0
        {'cents':[0]}                                   | 2
        {'paid':[false]}                                | 1 2
        {'paid':[{'exists':false}]}                     | 1 2
        {'cents':['50'],'paid':[false]}                 | 1
        {'cents':[{'anything-but':['250']}]}            | 1 2
        {'cents':[{'anything-but':[0]}]}                | 0 1
        {'state':['OPEN']}                              | 1 2
        {'tries':[0]}                                   | 1
        {'tries':[null]}                                | 0 2
        {'tries':[{'exists':true}]}                     | 1
        {'tries':[{'anything-but':[5]}]}                | 1
        {'big':[{'numeric':['>',1e19]}]}                | 0
        {'rate':[{'numeric':['>',1]}]}                  | 0
        {'rate':[0]}                                    | 2
        {'raw':['tea']}                                 | 0
        {'items':{'sku':['b'],'count':[0]}}             | 0
        {'items':{'sku':['a'],'count':[0]}}             | ``
        {'items.count':[{'exists':false}]}              | 1 2
        {'sums.net':[{'numeric':['<',0]}]}              | 0
        {'sums.gross':[0]}                              | ``
        {'boxed':[0]}                                   | 1
        {'due':[{'prefix':'2026-05'}]}                  | 0
        {'due.year':[2026]}                             | 0
        {'price':[19.9]}                                | 0
        {'first.count':[0]}                             | 1
        {'first':[null]}                                | 0 2
        {'code':[7]}                                    | ``
        """)
    void readAndSubscriptionSeeTheValuesOfProtobuf(String pattern, String offsets) {
        producePayments();

        assertThat(read(pattern)).isEqualTo(offsets);
        assertThat(deliver(pattern)).isEqualTo(offsets);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'born':['1990-01-01']}                 | 0
        {'born':[7305]}                         | 0
        {'born':[{'anything-but':[7305]}]}      | 1 2
        {'price':[{'numeric':['>',10]}]}        | 0
        {'any':[5]}                             | 0
        {'any.int':[5]}                         | 0
        {'any':['five']}                        | 1
        {'any':{'x':[5]}}                       | 2
        {'any':[{'exists':false}]}              | 0 1 2
        {'raw':['ü']}                           | 0
        """)
    void readAndSubscriptionSeeTheValuesOfAvroAndConnect(String pattern, String offsets) {
        producePeople();

        assertThat(read(pattern)).isEqualTo(offsets);
        assertThat(deliver(pattern)).isEqualTo(offsets);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        PROTOBUF | cents | '!=',250                         | 1 2
        PROTOBUF | cents | '>=',0,'<',100                   | 1 2
        PROTOBUF | big   | '>',18446744073709551614         | 0
        PROTOBUF | tries | '!=',5                           | 1
        PROTOBUF | code  | '=',7                            | 0
        PROTOBUF | code  | '>',6                            | 0 1
        PROTOBUF | wait  | '>','1.25s'                      | 0
        PROTOBUF | due   | '<','2026-06-01'                 | 0
        AVRO     | born  | '!=','1990-01-01'                | 1 2
        AVRO     | born  | '!=',7305                        | 1 2
        AVRO     | born  | '<','1980-01-01T00:00:00+01:00'  | 1 2
        AVRO     | born  | '>','12:00'                      | ``
        AVRO     | price | '!=',19.9                        | 1
        """)
    void compareSelectsAsSqlWould(String format, String field, String pairs, String offsets) {
        if (format.equals("AVRO")) {
            producePeople();
        } else {
            producePayments();
        }

        assertThat(read("{'" + field + "':[{'compare':[" + pairs + "]}]}")).isEqualTo(offsets);
    }

    /** The parser reads a long text in parts, and a union can lie across their border. */
    @Test
    @Exhaustive
    void lastUnionOfALargeRecordIsFound() {
        String schema = "{'type':'array','items':{'type':'map','values':['int','string']}}";
        produce(
                "'type':'AVRO','schema':" + TextNode.valueOf(json(schema)),
                IntStream.range(0, 20_000)
                        .mapToObj(i -> i % 3 == 0 ? "{'a':{'string':'ü" + i + "'}}" : "{'a':{'int':" + i + "}}")
                        .collect(Collectors.joining(",", "[", "]")));

        assertThat(read("{'a':[19999]}")).isEqualTo("0");
        assertThat(deliver("{'a':[20000]}")).isEmpty();
    }

    /** For Lambda it is a text, which meets each condition for JSON. */
    @Test
    void recordWithNanIsJsonOnlyForARead() {
        produce("'type':'STRING'", "'{\\'a\\':1,\\'b\\':NaN}'");

        assertThat(read("{'a':[1]}")).isEqualTo("0");
        assertThat(read("{'a':[2]}")).isEmpty();
        assertThat(deliver("{'a':[2]}")).isEqualTo("0");
    }

    @Test
    void numericKeepsTheMeaningOfLambdaForATextWithoutASchema() {
        produce("'type':'JSON'", "{'price':'19.90'}");

        assertThat(read("{'price':[{'numeric':['>',10]}]}")).isEmpty();
        assertThat(read("{'price':[{'compare':['>',10]}]}")).isEqualTo("0");
        assertThat(subscribe("{'a':{'price':[{'compare':['>',10]}]}}").text()).contains("Only reads support");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        []                      | one or two pairs
        5                       | one or two pairs
        ['>']                   | one or two pairs
        ['~',1]                 | one or two pairs
        ['=',[1]]               | one or two pairs
        ['>',1,'>',2,'>',3]     | one or two pairs
        ['>','Oslo']            | > needs a number or a time
        ['>','2026-13-01']      | > needs a number or a time
        """)
    void wrongCompareIsRefusedWithAHint(String pairs, String hint) {
        produce("'type':'JSON'");

        ApiResponse response = search("{'a':[{'compare':" + pairs + "}]}");

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().path("message").asText()).contains(hint);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        cents       | 0 250 50                  | 300
        paid        | false true                | ``
        state       | DONE OPEN                 | ``
        tries       | 0 null                    | 0
        big         | 0 18446744073709551615    | 18446744073709551615
        rate        | 0 0.5 Infinity            | 0.5
        items.count | [2,0] null                | 2
        sums.net    | -1 null                   | -1
        boxed       | 0 null                    | 0
        due         | 2026-05-20 null           | ``
        price       | 19.9 null                 | 19.9
        first.count | 0 null                    | 0
        code        | ` 7 7.0`                  | 14
        """)
    void statsSeeTheValuesOfProtobuf(String field, String names, String sum) {
        producePayments();

        assertAddsUp(field, names, sum);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        price   | 0.01 19.9 null    | 19.91
        any     | 5 five {'x':5}    | 5
        any.int | 5 null            | 5
        any.x   | 5 null            | 5
        born    | -1 0 7305         | 7304
        """)
    void statsSeeTheValuesOfAvroAndConnect(String field, String names, String sum) {
        producePeople();

        assertAddsUp(field, json(names), sum);
    }

    private void assertAddsUp(String field, String names, String sum) {
        ApiResponse groups =
                api.post(TOPIC + "/records:read", json("{'stats':{'group_by':['" + field + "'],'results':[]}}"));
        ApiResponse sums = api.post(TOPIC + "/records:read", json("{'stats':{'results':[{'sum':'" + field + "'}]}}"));

        assertThat(groups.json()
                        .path("rows")
                        .valueStream()
                        .map(group -> group.at("/0").asText())
                        .sorted())
                .containsExactly(names.split(" ", -1));
        assertThat(sums.json().at("/rows/0/1").asText("")).isEqualTo(sum);
    }

    private void producePayments() {
        produce(
                "'type':'PROTOBUF','schema':" + TextNode.valueOf(json(PROTOBUF)),
                """
                {'cents':250,'paid':true,'state':'DONE','big':'18446744073709551615','rate':'Infinity','raw':'dGVh',
                 'items':[{'sku':'a','count':2},{'sku':'b'}],'sums':{'net':-1},'due':{'year':2026,'month':5,'day':20},
                 'price':{'value':'B8Y=','scale':2},'code':'7','wait':'1.5s'}""",
                "{'cents':50,'paid':false,'tries':0,'rate':0.5,'boxed':0,'first':{},'code':'7.0','wait':'1s'}",
                "{}");
    }

    private void producePeople() {
        produce(
                "'type':'AVRO','schema':" + TextNode.valueOf(json(AVRO)),
                "{'born':7305,'price':'\\u0007\\u00c6','any':{'int':5},'raw':'\\u00c3\\u00bc'}",
                "{'born':0,'price':'\\u0001','any':{'string':'five'},'raw':''}",
                "{'born':-1,'price':null,'any':{'a.B':{'x':5}},'raw':'\\u00ff'}");
    }

    private void produce(String type, String... values) {
        api.post(TOPICS, json("{'topic_name':'payments','partitions_count':1}"));
        for (String value : values) {
            ApiResponse response = api.post(TOPIC + "/records", json("{'value':{" + type + ",'data':" + value + "}}"));
            assertThat(response.json().path("error_code").intValue())
                    .as(response.text())
                    .isEqualTo(200);
        }
    }

    private ApiResponse search(String pattern) {
        return api.post(TOPIC + "/records:read", json("{'filters':[{'value':" + pattern + "}]}"));
    }

    private String read(String pattern) {
        ApiResponse response = search(pattern);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json()
                .path("data")
                .valueStream()
                .map(record -> record.path("offset").asText())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({"born, 0", "price, 0", "any, 2"})
    void valueIsUncomparedOnlyIfItAlsoMeansNoNumber(String field, int count) {
        producePeople();

        ApiResponse response = api.post(
                TOPIC + "/records:read",
                json("{'decimal_mark':'comma','filters':[{'value':{'" + field + "':[{'compare':['>',99999]}]}}]}"));

        assertThat(response.json().path("data")).hasToString("[]");
        assertThat(response.json().at("/uncompared/count").asInt()).isEqualTo(count);
    }

    private ApiResponse subscribe(String pattern) {
        return api.send(
                "PUT",
                TOPIC + "/subscriptions/billing",
                Map.of("content-type", "application/json"),
                json("{'function':'arn:aws:lambda:eu-central-1:1:function:bill','start':'earliest','filters':[{'value':"
                        + pattern + "}]}"));
    }

    private String deliver(String pattern) {
        ApiResponse created = subscribe(pattern);
        assertThat(created.status()).as(created.text()).isEqualTo(201);
        StringJoiner offsets = new StringJoiner(" ");
        SubscriberInvoker function = (_, records) -> {
            records.forEach(record -> offsets.add(Long.toString(record.sourceOffset())));
            return new SubscriberInvoker.Response.Handled();
        };
        SubscriptionService subscriptions = api.tidemark().subscriptions();
        List<SubscriptionAndPartition> due = new ArrayList<>();
        subscriptions.wakeDueAndMeasureLag(due::add);
        due.forEach(partition -> subscriptions.deliver(partition, function, RequestDeadline.NONE, _ -> {}));
        return offsets.toString();
    }

    private static String json(String text) {
        return text.replace('\'', '"');
    }
}
