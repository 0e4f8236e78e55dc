package io.tidemark.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.api.ApiFactory;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.http.RequestHead;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import io.tidemark.fuzz.FuzzedParser;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.TestEnvironment;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the path, query, headers and JSON of a request, and answers it from a log in memory. The input has the method
 * and the path, then headers, an empty line and the body. This API calls no subscriber.
 */
public final class FuzzedHttpApi implements FuzzedParser {
    private static final String TOPIC = "topics/orders";
    private static final String QUEUE = TOPIC + "/queues/g";
    private static final String VALUE = "'value':{'type':'JSON','data':{'a':[1.5,null]}}";

    @Override
    public List<byte[]> examples() {
        return FuzzedParser.utf8(
                "POST " + TOPIC
                        + "/records\nIdempotency-Key:k\n\n{'partition_id':0,'timestamp':'2026-03-01T12:00:00+02:00',"
                        + "'headers':[{'name':'h','value':'AA=='}],'key':{'type':'BINARY','data':'AAH/'}," + VALUE
                        + "}",
                "POST " + TOPIC + "/values?key=a+b&timestamp=2026-03-01T12:00Z\nIdempotency-Key:v\n\ntea",
                "POST " + TOPIC
                        + "/values?time_field=a.t\nContent-Type:application/x-ndjson\n\n{'a':{'t':1772366400.5}}\n{}",
                "POST " + TOPIC + "/otlp/v1/logs\n\n{'resourceLogs':[{'scopeLogs':[{'logRecords':[{'timeUnixNano':'1',"
                        + "'traceId':'0A','attributes':[{'key':'k','value':{'arrayValue':{'values':[{'intValue':1}]}}}]}]}]}]}",
                "POST " + TOPIC + "/records:batch\n\n{'entries':[{'id':'a'," + VALUE + "}]}",
                "GET " + TOPIC
                        + "/partitions/0/records?offset=0&limit=2&max_bytes=900&value_format=string\nAccept:application/json,*/*;q=0.5",
                "GET " + TOPIC + "/partitions/0/offset?offset_type=timestamp&timestamp=2026-03-01T00:00:00Z",
                "GET " + TOPIC + "/histogram?from=0&to=1800000000000&buckets=3&partition=0",
                "GET " + TOPIC + "/records?limit=1&order=time&contains=%61&page_token=",
                "POST " + TOPIC + "/records:read\n\n{'from':0,'to':'2100-01-01T00:00:00Z','limit':1}",
                "POST " + TOPIC + "/records:delete\n\n{'partitions':[{'partition_id':0,'before_offset':1}]}",
                "POST " + TOPIC + "/keys:erase\n\n{'partition_id':0,'key':{'type':'BINARY','data':'AA=='}}",
                "POST offsets:list\n\n{'partitions':[{'topic_name':'orders','partition_id':0,'timestamp':-1}]}",
                "POST topics\n\n{'topic_name':'a.b','partitions_count':2,'configs':[{'name':'cleanup.policy','value':'compact,delete'}]}",
                "POST " + TOPIC + "/configs:alter\n\n{'data':[{'name':'min.cleanable.dirty.ratio','value':'0.5'},"
                        + "{'name':'retention.ms','operation':'DELETE'}]}",
                "POST groups/g/configs:alter\n\n{'data':[{'name':'share.auto.offset.reset','value':'by_duration:P1DT1S'},"
                        + "{'name':'errors.deadletterqueue.topic.name','value':'dlq.g'}]}",
                "PUT " + TOPIC + "/subscriptions/s\n\n{'function':'arn:f','start':'earliest','batch_size':2,'tries':2}",
                "PUT " + TOPIC + "/queues/other\n\n{'start':'2026-03-01T00:00:00Z','dead_letters':true}",
                "PUT " + QUEUE + "/function\n\n{'function':'arn:f','concurrency':2,'batch_size':3,'decode':true}",
                "POST " + QUEUE + ":seek\n\n{'partition_id':0,'offset':1}",
                "POST " + QUEUE + "/deliveries:receive\n\n{'limit':2,'lock_ms':1000,'key_format':'json',"
                        + "'acknowledgements':[{'lock':$lock,'type':'RELEASE','offsets':[0]}]}",
                "POST " + QUEUE + "/deliveries:acknowledge\n\n{'acknowledgements':[{'lock':$lock,'type':'REJECT'}]}",
                "GET queues?page_token=orders%2Fg",
                "POST producers\n\n{'transactional_id':'pay','transaction_timeout_ms':60000}",
                "GET topics?page_token=a",
                "GET transactions");
    }

    @Override
    public boolean parse(byte[] input) {
        TestEnvironment world = new TestEnvironment(1);
        world.create("orders", 1, Map.of());
        TestProcess process = world.process();
        HandlerDependencies service = new HandlerDependencies(
                process.services(), new SchemaRegistry(process.registryStore()), "local", world.clock());
        HttpApi api = ApiFactory.forServer(service);
        answer(service, api, "POST " + TOPIC + "/records\n\n{" + VALUE + "}{" + VALUE + "}");
        String request = new String(input, UTF_8);

        ApiReply reply = answer(service, api, request.contains("queues") ? withQueue(service, api, request) : request);

        assertThat(reply.status()).as("%s", reply.body().utf8()).isLessThan(500);
        return reply.status() < 300;
    }

    /** Creates a queue whose first record a worker holds, and puts its lock into the request. */
    private static String withQueue(HandlerDependencies service, HttpApi api, String request) {
        answer(service, api, "PUT " + QUEUE + "\n\n{'start':'earliest'}");
        ApiReply received = answer(service, api, "POST " + QUEUE + "/deliveries:receive\n\n{'limit':1}");
        return request.replace(
                "$lock",
                StrictJsonMapper.read(received.body().utf8()).at("/data/0/lock").toString());
    }

    private static ApiReply answer(HandlerDependencies service, HttpApi api, String request) {
        String[] headAndBody = request.split("\n\n", 2);
        String[] lines = headAndBody[0].split("\n", -1);
        String[] words = (lines[0] + "  ").split("[ ?]", -1);
        Map<String, String> headers = new HashMap<>(Map.of("Content-Type", "application/json"));
        for (int i = 1; i < lines.length; i++) {
            String[] header = (lines[i] + ":").split(":", 2);
            headers.put(header[0], header[1].substring(0, Math.max(0, header[1].length() - 1)));
        }
        String path = "/v3/clusters/local/" + words[1];
        RequestHead head =
                new RequestHead("id", path, words[2], headers, RouteMatch.of(RouteTable.ALL, words[0], path), false);
        Bytes body = Bytes.utf8(headAndBody.length == 1 ? "" : headAndBody[1].replace('\'', '"'));
        return service.invocations()
                .run(
                        "http",
                        new CallContext("id", Caller.ANONYMOUS, Duration.ofSeconds(25)),
                        invocation -> api.answer(head, () -> body, invocation));
    }
}
