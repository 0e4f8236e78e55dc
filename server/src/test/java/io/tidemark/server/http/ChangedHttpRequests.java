package io.tidemark.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.RouteTable;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.search.ChangedBatches;
import io.tidemark.server.search.Findings;
import io.tidemark.server.search.Findings.Outcome;
import io.tidemark.server.search.Mutator;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Sends changed copies of each {@link RouteCase}, and changed batches. {@code DamagedRequestsIT} damages HTTP itself. */
public final class ChangedHttpRequests implements AutoCloseable {
    private static final String CLUSTER = "/v3/clusters/local/";
    private static final String OCTETS = "application/octet-stream";
    private static final int MAX_HEAD_VALUE_CHARS = 1_200;

    private static final List<String> HEADERS = List.of(
            "Accept",
            "Content-Type",
            "Content-Encoding",
            "Idempotency-Key",
            "Last-Event-ID",
            "Tidemark-Producer-Id",
            "Tidemark-Producer-Epoch",
            "Tidemark-Base-Sequence",
            "Tidemark-Transactional-Id");

    /** The optional fields that no {@link RouteCase} has. */
    private static final List<RouteCase> MORE = Stream.of(
                    "POST topics/$topic/records {'partition_id':0,'timestamp':'2026-05-01T12:00:00Z','headers':[{'name':'h','value':'AA=='}],'key':{'type':'BINARY','data':'AAH/'},'value':{'type':'JSON','data':{'a':[1.5,null]}}}",
                    "POST topics/$topic/records {'value':{'type':'AVRO','subject':'avro','schema':'{\\'type\\':\\'map\\',\\'values\\':[\\'null\\',{\\'type\\':\\'long\\',\\'logicalType\\':\\'timestamp-micros\\'}]}','data':{'a':null,'b':'2026-05-01T12:00:00Z'}}}",
                    "POST topics/$topic/records {'value':{'type':'PROTOBUF','subject':'proto','schema':'message M { repeated M m = 1; map<int32, double> n = 2; optional bytes b = 3; }','data':{'m':[{'n':{'1':0.5}}],'b':'AA=='}}}",
                    "POST topics/$topic/records {'key':{'subject':'proto','schema_version':1,'data':{'b':''}},'value':{'schema_id':1,'data':{}}}",
                    "POST topics/$topic/records:read {'from':0,'to':'2100-01-01T00:00:00Z','limit':2,'contains':'a','order':'time','partition':0,'value_format':'json'}",
                    "POST topics {'topic_name':'$topic-more','partitions_count':2,'replication_factor':1,'configs':[{'name':'cleanup.policy','value':'compact'},{'name':'tidemark.table.columns','value':'id long'}]}",
                    "POST topics/$topic/configs:alter {'data':[{'name':'segment.ms','value':'60000'},{'name':'min.cleanable.dirty.ratio','value':'0.5'},{'name':'message.timestamp.after.max.ms','value':'1'},{'name':'retention.bytes','operation':'DELETE'}]}",
                    "POST groups/$group/configs:alter {'data':[{'name':'consumer.session.timeout.ms','value':'60000'},{'name':'share.renew.acknowledge.enable','value':'false'},{'name':'share.isolation.level','operation':'DELETE'}],'validate_only':false}",
                    "POST producers {'transactional_id':'$id','transaction_timeout_ms':60000,'producer_id':$producer,'producer_epoch':0}",
                    "PUT topics/$topic/subscriptions/more {'function':'$function','start':0,'batch_size':2,'tries':2,'dead_letters':true,'decode':true}",
                    "POST topics/$topic/subscriptions/mailer:seek {'timestamp':0}",
                    "POST topics/$topic/queues/$group:seek {'timestamp':'0'}",
                    "POST consumer-groups/$group/offsets:reset {'topic_name':'$topic','timestamp':0}")
            .map(line -> line.split(" ", 3))
            .map(words -> new RouteCase(words[0] + " " + words[1], words[2], Map.of(), List.of()))
            .toList();

    private final SecureHttpClient admin;
    private final Mutator mutator;
    private final Findings findings;
    private final HttpServer function;
    private int round;
    private long producer;
    private String guid = "";
    private String lock = "";

    public ChangedHttpRequests(SecureServer server, Mutator mutator, Findings findings) throws IOException {
        this.admin = SecureHttpClient.of(server).as(SecureServer.ADMIN);
        this.mutator = mutator;
        this.findings = findings;
        this.function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", call -> {
            call.getRequestBody().readAllBytes();
            call.sendResponseHeaders(200, -1);
            call.close();
        });
        function.start();
    }

    /** Appends changed batches to topics that store them in different ways, and reads each one that is accepted. */
    public void sendBatches(int count) {
        Map<String, String> topics = new TreeMap<>(Map.of(
                "compacted", "'cleanup.policy','value':'compact'",
                "recompressed", "'compression.type','value':'lz4'",
                "validated", "'tidemark.schema.validate','value':'true'",
                "stamped", "'message.timestamp.type','value':'LogAppendTime'"));
        topics.forEach((name, config) ->
                admin.json("POST", "topics", "{'topic_name':'" + name + "','configs':[{'name':" + config + "}]}"));
        for (int i = 0; i < count; i++) {
            String topic = "topics/" + mutator.pick(List.copyOf(topics.keySet()));
            long end = admin.json("GET", topic + "/partitions/0/offset?offset_type=latest", "")
                    .path("offset")
                    .asLong();
            byte[] batch = ChangedBatches.next(mutator);
            String shown = Base64.getEncoder().encodeToString(batch);
            if (send("POST", topic + "/partitions/0/records", Map.of("Content-Type", OCTETS), batch, shown)
                    == Outcome.ACCEPTED) {
                for (String read : List.of(
                        "/partitions/0/records?offset=" + end,
                        "/partitions/0/offset?offset_type=max_timestamp",
                        "/records?limit=2&contains=id&value_format=json")) {
                    send("GET", topic + read, Map.of(), new byte[0], "with the batch " + shown);
                }
            }
        }
    }

    public void sendRequests(int copies) {
        List<RouteCase> cases =
                Stream.concat(RouteCase.ALL.stream(), MORE.stream()).toList();
        prepare();
        cases.stream().filter(valid -> valid.body().startsWith("{")).forEach(valid -> mutator.learn(body(valid)));
        for (RouteCase valid : cases) {
            for (int copy = 0; copy < copies; copy++) {
                if (sendCopy(valid) == Outcome.ACCEPTED
                        && valid.request().matches("DELETE (topics|/subjects).*|.*(:end|admin/).*")) {
                    prepare();
                }
            }
            if (valid.body().startsWith("$")) {
                // A batch can have so many records that their delivery would outlast the search.
                prepare();
            } else if (valid.path().equals("quotas:alter")) {
                removeQuotas();
            }
        }
    }

    /** A changed quota can give each user one byte a second. Later requests would then wait for hours. */
    private void removeQuotas() {
        for (JsonNode quota : admin.json("GET", "quotas", "").path("data")) {
            ObjectNode removal =
                    ((ObjectNode) quota).putNull("producer_byte_rate").putNull("consumer_byte_rate");
            HttpResponse<String> answer =
                    admin.send("POST", "quotas:alter", removal.toString().getBytes(UTF_8));
            assertThat(answer.statusCode())
                    .as("%s for %s", answer.body(), removal)
                    .isEqualTo(204);
        }
    }

    /** Runs maintenance on all that the search has stored. */
    public void maintain() {
        for (JsonNode topic : admin.json("GET", "topics", "").path("data")) {
            maintain(topic.path("topic_name").asText());
        }
    }

    private void maintain(String topic) {
        String event = "{\"topics\":[\"" + topic + "\"]}";
        send("POST", "/2015-03-31/functions/maintenance/invocations", Map.of(), event.getBytes(UTF_8), event);
    }

    /** Otherwise the background work of all earlier topics would slow down each later input, and count as its cost. */
    private void retireTopic() {
        if (admin.get(fill("topics/$topic")).statusCode() == 200) {
            maintain(fill("$topic"));
            admin.send("DELETE", fill("topics/$topic"), "");
        }
    }

    /** Replaces the topic by a new one with a record, a subscription, a queue, a group and an open transaction. */
    private void prepare() {
        retireTopic();
        round++;
        producer = asAdmin("POST", "producers", "{'transactional_id':'$id','transaction_timeout_ms':900000}")
                .path("producer_id")
                .asLong();
        asAdmin(
                "POST",
                "topics",
                "{'topic_name':'$topic','configs':[{'name':'tidemark.table.enable','value':'true'}]}");
        asAdmin("POST", "topics/$topic/records", "{'value':{'type':'STRING','data':'a'}}");
        asAdmin("PUT", "topics/$topic/subscriptions/mailer", "{'function':'$function','dead_letters':true}");
        asAdmin(
                "POST",
                "topics/$topic/records",
                "{'partition_id':0,'transactional_id':'$id','producer_id':$producer,'producer_epoch':0,'base_sequence':0}");
        asAdmin("POST", "consumer-groups/$group/offsets:reset", "{'topic_name':'$topic','partition_id':0,'offset':0}");
        asAdmin("DELETE", "/mode", "");
        guid = RouteCase.prepareSubjects(this::asAdmin);
        lock = RouteCase.prepareQueue(this::asAdmin);
    }

    private JsonNode asAdmin(String method, String path, String body) {
        return admin.json(method, fill(path), withFunction(fill(body).replace('\'', '"')));
    }

    /** The group with a member is one of those that the Kafka requests use. */
    private String fill(String text) {
        return text.replaceAll("\\$(topic|user|group|id|other)", "$1-" + round)
                .replace("$guid", guid)
                .replace("$lock", lock)
                .replace("$encoded", "%74opic-" + round)
                .replace("$active", "secret-members")
                .replace("$member", "m")
                .replace("$producer", Long.toString(producer));
    }

    /** Inserts the URL after all changes, so that the server calls no other address. */
    private String withFunction(String json) {
        return json.replace(
                "\"$function\"", "\"http://127.0.0.1:" + function.getAddress().getPort() + "/\"");
    }

    private JsonNode body(RouteCase valid) {
        return StrictJsonMapper.read(fill(valid.body()).replace('\'', '"'));
    }

    private Outcome sendCopy(RouteCase valid) {
        Map<String, String> headers = new TreeMap<>();
        valid.headers().forEach((name, value) -> headers.put(name, fill(value)));
        String target = fill(valid.path());
        boolean changesBody = !valid.body().isEmpty() && !mutator.oneIn(5);
        if (!changesBody && mutator.oneIn(4)) {
            headers.put(mutator.pick(HEADERS), encodedText());
        } else if (!changesBody) {
            target = changedTarget(valid.method(), target);
        }
        if (valid.body().startsWith("$")) {
            byte[] batch = ChangedBatches.next(mutator);
            return send(
                    valid.method(), target, headers, batch, Base64.getEncoder().encodeToString(batch));
        }
        String json = valid.body().isEmpty() ? "" : body(valid).toString();
        if (changesBody && mutator.oneIn(5)) {
            byte[] bytes = mutator.bytes(json.getBytes(UTF_8));
            return send(valid.method(), target, headers, bytes, new String(bytes, UTF_8));
        }
        String sent = withFunction(changesBody ? mutator.json(body(valid)).toString() : json);
        return send(valid.method(), target, headers, sent.getBytes(UTF_8), sent);
    }

    /** Sets one of the route's query parameters, or replaces a part of the path. */
    private String changedTarget(String method, String target) {
        String[] parts = target.split("\\?", 2);
        List<String> names = ((RouteMatch.Found) RouteMatch.of(RouteTable.ALL, method, absolute(parts[0])))
                .route()
                .queryParameters();
        List<String> query = new ArrayList<>(parts.length == 1 ? List.of() : List.of(parts[1].split("&", -1)));
        List<String> path = new ArrayList<>(List.of(parts[0].split("/", -1)));
        if (names.isEmpty() || mutator.oneIn(5)) {
            // In most paths, every second part is a name or a number.
            path.set(Math.min(path.size() - 1, mutator.between(0, path.size() - 1) | 1), encodedText());
        } else {
            for (int changes = mutator.between(1, 2); changes > 0; changes--) {
                String name = mutator.pick(names) + "=";
                query.removeIf(parameter -> parameter.startsWith(name));
                query.add(name + (mutator.oneIn(2) ? Long.toString(mutator.number()) : encodedText()));
            }
        }
        return String.join("/", path) + (query.isEmpty() ? "" : "?" + String.join("&", query));
    }

    private String encodedText() {
        String text = mutator.text();
        return URLEncoder.encode(text.substring(0, Math.min(text.length(), MAX_HEAD_VALUE_CHARS)), UTF_8);
    }

    private static String absolute(String target) {
        return target.startsWith("/") ? target : CLUSTER + target;
    }

    private Outcome send(String method, String target, Map<String, String> headers, byte[] body, String shownBody) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(admin.url() + absolute(target)))
                .timeout(ConditionWaiter.PATIENCE)
                .method(method, BodyPublishers.ofByteArray(body));
        admin.headers().forEach(request::setHeader);
        headers.forEach(request::setHeader);
        return findings.check(method + " " + target + " " + headers + " " + shownBody, () -> exchange(request.build()));
    }

    private Outcome exchange(HttpRequest request) throws IOException {
        HttpResponse<InputStream> answer;
        try {
            answer = admin.http().send(request, BodyHandlers.ofInputStream());
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        try (InputStream body = answer.body()) {
            if (answer.headers().firstValue("content-type").orElse("").startsWith("text/event-stream")) {
                return Outcome.NOT_AWAITED;
            }
            String text = new String(body.readAllBytes(), UTF_8);
            // A new producer or a write on condition that meets an open transaction must try again, with status 503.
            if (!text.contains("CONCURRENT_TRANSACTIONS") && !text.startsWith("{\"error_code\":50301,")) {
                assertThat(answer.statusCode()).as("%s", text).isLessThan(500);
            }
            return answer.statusCode() < 300 ? Outcome.ACCEPTED : Outcome.REFUSED;
        }
    }

    @Override
    public void close() {
        function.stop(0);
    }
}
