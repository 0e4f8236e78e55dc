package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.suite.InMemoryApiClient;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.common.Bytes;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Sends a script with every route, and throttles the first store call of each request, then the second, and so on. Each
 * request gets a new process, so that no cache hides a call. The server has the same handlers for these routes.
 */
final class ThrottledRoutesTest {
    /** Each line has a method, a path, and JSON with ' in place of ". A word with a $ is from an earlier answer. */
    private static final List<String> SCRIPT = """
            GET /v3/clusters
            GET /v3/clusters/test
            POST topics {'topic_name':'t','partitions_count':2}
            GET topics
            GET topics/t
            PATCH topics/t {'partitions_count':3}
            POST topics/t/configs:alter {'data':[{'name':'tidemark.table.enable','value':'true'}]}
            PUT topics/t/configs/retention.ms {'value':'-1'}
            GET topics/t/configs/retention.ms
            DELETE topics/t/configs/retention.ms
            GET topics/t/configs
            POST groups/g/configs:alter {'data':[{'name':'share.delivery.count.limit','value':'3'}]}
            GET groups/g/configs
            POST topics/t/records {'partition_id':0,'value':{'type':'STRING','data':'small'}}
            POST topics/t/records {'partition_id':0,'value':{'type':'STRING','data':'$large'}}
            POST topics/t/records {'partition_id':1,'key':{'type':'JSONSCHEMA','schema':'{}','data':1}}
            POST topics/t/records:batch {'entries':[{'id':'a','partition_id':1},{'id':'b','partition_id':2}]}
            POST topics/t/values?key=k tea
            POST topics {'topic_name':'logs'}
            POST topics/logs/otlp/v1/logs {'resourceLogs':[{'scopeLogs':[{'logRecords':[{}]}]}]}
            POST topics/t/partitions/0/records $batch
            POST producers {}
            POST topics/t/records {'partition_id':0,$producer,'base_sequence':0}
            POST topics/t/records {'partition_id':0,$producer,'base_sequence':0}
            POST producers {'transactional_id':'x'}
            POST topics/t/records {'partition_id':0,'transactional_id':'x',$producer,'base_sequence':0}
            POST topics/t/records {'partition_id':1,'transactional_id':'x',$producer,'base_sequence':0}
            GET transactions
            POST transactions/x:end {$producer,'committed':true}
            GET topics/t/partitions
            POST topics/t/records {'partition_id':0,'transactional_id':'x',$producer,'base_sequence':0}
            POST transactions/x:end {$producer,'committed':false}
            GET transactions/x
            GET topics/t/partitions/0
            GET topics/t/partitions/0/records?offset=0
            GET topics/t/partitions/0/records?offset=0&isolation_level=read_committed
            GET topics/t/partitions/1/records?offset=0
            GET topics/t/records
            POST topics/t/records:read {}
            GET topics/t/histogram
            GET topics/t/partitions/0/offset?offset_type=latest
            POST topics/t/offsets:list {'partitions':[{'partition_id':0,'timestamp':1}]}
            POST offsets:list {'partitions':[{'topic_name':'t','partition_id':0,'timestamp':1}]}
            PUT topics/t/subscriptions/s {'function':'arn:aws:lambda:us-east-1:123456789012:function:f','tries':3,'dead_letters':true}
            POST topics/t/subscriptions/s:pause
            POST topics/t/subscriptions/s:seek {'partition_id':0,'offset':0}
            POST topics/t/subscriptions/s:resume
            POST topics/t/subscriptions/s:redrive
            POST topics/t/subscriptions/s:replay {'from':0}
            GET topics/t/subscriptions/s
            GET topics/t/subscriptions
            DELETE topics/t/subscriptions/s
            POST topics {'topic_name':'jobs','partitions_count':5}
            PUT topics/jobs/queues/g {'start':'earliest'}
            POST topics/jobs/records {'partition_id':3,'value':{'type':'STRING','data':'$large'}} {'partition_id':3}
            POST topics/jobs/queues/g:seek {'timestamp':'0'}
            POST topics/jobs/queues/g/deliveries:receive {'limit':1,'lock_ms':3600000}
            POST topics/jobs/queues/g/deliveries:acknowledge {'acknowledgements':[{'lock':$lock,'type':'REJECT'}]}
            PUT topics/dlq.g/queues/g {'start':'earliest'}
            POST topics/dlq.g/queues/g/deliveries:receive {}
            POST topics/dlq.g/queues/g/deliveries:receive {'acknowledgements':[{'lock':$lock,'type':'ACCEPT'}]}
            PUT topics/jobs/queues/g/function {'function':'arn:f'}
            POST topics/jobs/queues/g:pause
            POST topics/jobs/queues/g:resume
            POST topics/jobs/queues/g:redrive
            GET topics/jobs/queues/g
            DELETE topics/jobs/queues/g/function
            GET queues
            DELETE topics/jobs/queues/g
            GET tables
            GET topics/t/table
            POST topics/t/table:repair
            DELETE topics/t/table
            POST topics/t/records:delete {'partitions':[{'partition_id':0,'before_offset':1}]}
            GET topics/t/copies
            POST topics/t/keys:erase {'partition_id':0,'key':{'type':'STRING','data':'gone'}}
            PUT /config {'compatibility':'FULL'}
            PUT /config/s {'compatibility':'NONE'}
            PUT /mode {'mode':'READWRITE'}
            PUT /mode/s {'mode':'READWRITE'}
            POST /subjects/s/versions {'schema':'[]'}
            POST /subjects/s {'schema':'[]'}
            POST /compatibility/subjects/s/versions {'schema':'[]'}
            POST /compatibility/subjects/s/versions/1 {'schema':'[]'}
            GET /subjects
            GET /subjects/s/versions
            GET /subjects/s/versions/1
            GET /subjects/s/versions/1/schema
            GET /subjects/s/versions/1/referencedby
            GET /schemas
            GET /schemas/types
            GET /schemas/ids/2
            GET /schemas/ids/2/schema
            GET /schemas/ids/2/subjects
            GET /schemas/ids/2/versions
            GET /schemas/guids/$guid
            GET /schemas/guids/$guid/ids
            GET /v1/metadata/id
            POST /subjects/m/versions {'schema':'[]','metadata':{'properties':{'a':'b'}}}
            GET /subjects/m/metadata?key=a&value=b
            GET /contexts
            GET /associations/resources/-/t
            GET /config
            GET /config/s
            GET /mode
            GET /mode/s
            DELETE /config/s
            DELETE /config
            DELETE /mode/s
            DELETE /mode
            DELETE /subjects/s/versions/1
            DELETE /subjects/t-key
            DELETE topics/t
            GET topics
            """.lines().toList();

    /** The pauses use random numbers, so later ids differ. */
    private static final Pattern RANDOM = Pattern.compile(
            "\"(topic_id|next_page_token|lock)\":\"[^\"]*\"|\"retry_after_ms\":\\d+|\"producer_id\":\\d{16}"
                    + "|__dlq\\.errors\\.topic\\.id[^}]*");

    private static final Bytes BATCH = BatchWriter.write(
            List.of(new NewRecord(1, Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of())),
            CompressionCodec.UNCOMPRESSED,
            Optional.empty(),
            false);

    @Test
    void scriptHasEveryRoute() {
        List<String> sent = SCRIPT.stream()
                .map(line -> line.split("[ ?]", 3))
                .map(words -> (RouteMatch.Found) RouteMatch.of(RouteTable.ON_LAMBDA, words[0], target(words[1])))
                .map(found -> found.route().operationId())
                .toList();

        assertThat(sent)
                .containsAll(
                        RouteTable.ON_LAMBDA.stream().map(Route::operationId).toList());
    }

    @Test
    @Exhaustive
    @Nightly
    void oneThrottledStoreCallChangesNoAnswer() {
        Run undisturbed = new Run(0);
        assertThat(undisturbed.answers)
                .isNotEmpty()
                .allSatisfy(
                        answer -> assertThat(answer).startsWith("20").doesNotContainPattern("\"error_code\":[3-9]"));
        assertThat(undisturbed.mostCalls).isGreaterThan(10);

        for (int call = 1; call <= undisturbed.mostCalls; call++) {
            List<String> answers = new Run(call).answers;
            for (int i = 0; i < SCRIPT.size(); i++) {
                assertThat(answers.get(i))
                        .as("call %d of %s", call, SCRIPT.get(i))
                        .isEqualTo(undisturbed.answers.get(i));
            }
        }
    }

    private static String target(String path) {
        return path.startsWith("/") ? path : "/v3/clusters/" + InMemoryApiClient.CLUSTER + "/" + path;
    }

    /** The whole script, on new stores. */
    private static final class Run {
        private final TestEnvironment env = new TestEnvironment(1);
        private final Map<String, String> words = new HashMap<>(Map.of("$large", "v".repeat(5_000)));
        private final List<String> answers = new ArrayList<>();
        private int mostCalls;

        /** @param throttledCall the number of the store call in each request; 0 for none */
        Run(int throttledCall) {
            for (String line : SCRIPT) {
                FaultInjector faults =
                        new FaultInjector().withCause(Kind.THROTTLED).lose(throttledCall, Loss.NO_EFFECT);
                try (InMemoryApiClient api = new InMemoryApiClient(env.process(faults), env.clock())) {
                    note(send(api, line));
                }
                mostCalls = Math.max(mostCalls, faults.count());
            }
        }

        private ApiResponse send(InMemoryApiClient api, String line) {
            String filled = line;
            for (Map.Entry<String, String> word : words.entrySet()) {
                filled = filled.replace(word.getKey(), word.getValue());
            }
            String[] parts = (filled.replace('\'', '"') + " ").split(" ", 3);
            boolean isBatch = line.endsWith("$batch");
            return api.sendBinary(
                    parts[0],
                    target(parts[1]),
                    Map.of("content-type", isBatch ? "application/octet-stream" : "application/json"),
                    isBatch ? BATCH.toByteArray() : parts[2].strip().getBytes(StandardCharsets.UTF_8));
        }

        private void note(ApiResponse response) {
            String text = response.text();
            answers.add(response.status() + " " + RANDOM.matcher(text).replaceAll(""));
            if (text.contains("\"producer_epoch\"") && response.json().has("producer_epoch")) {
                words.put(
                        "$producer",
                        "'producer_id':%s,'producer_epoch':%s"
                                .formatted(
                                        response.json().get("producer_id"),
                                        response.json().get("producer_epoch")));
            }
            if (text.contains("\"lock\"")) {
                words.put("$lock", response.json().at("/data/0/lock").toString());
            }
            if (text.contains("\"guid\"") && response.json().has("guid")) {
                words.put("$guid", response.json().get("guid").asText());
            }
        }
    }
}
