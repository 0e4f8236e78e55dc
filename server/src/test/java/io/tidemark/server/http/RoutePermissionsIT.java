package io.tidemark.server.http;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.api.apply.ApplyPlan;
import io.tidemark.api.apply.ClusterApi;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.server.FreePort;
import io.tidemark.server.LoggedLines;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.RouteCase.Need;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Goes through every route of a server with logins. */
@Isolated // captures the log
@Exhaustive
class RoutePermissionsIT {
    /** The requests that neither are a GET nor belong in the change log. Each other one must write a line. */
    private static final Pattern NOT_LOGGED = Pattern.compile(
            "(GET|HEAD) .*|POST (.*/records(:batch|:read|\\?.*)?|.*/values\\?.*|.*/otlp/v1/logs|.*offsets:list|.*/deliveries:.*|producers|transactions/.*|/compatibility/.*|/subjects/.topic-value(/versions)?|.*/wake/.*)");

    private static final String USER = "alice";
    private static final String ACTIVE_GROUP = "hidden-active";
    private static final String CASES = "io.tidemark.server.http.RouteCase#ALL";

    private static SecureServer secure;
    private static HttpServer function;
    private static SecureHttpClient stranger;
    private static SecureHttpClient admin;
    private static KafkaConsumer<String, String> consumer;
    private static Data shared;
    private static int prepared;
    private static String guid = "";
    private static final Map<String, String> LOCKS = new HashMap<>();

    /** A topic with records, a table, a subscription, a queue, a group, and an open transaction. Each name and value has "hidden". */
    private record Data(String suffix, long producer) {
        static Data prepare() {
            String suffix = "-" + prepared++;
            Data data = new Data(
                    suffix,
                    admin.json(
                                    "POST",
                                    "producers",
                                    "{'transactional_id':'hidden-id" + suffix + "','transaction_timeout_ms':900000}")
                            .path("producer_id")
                            .asLong());
            data.asAdmin(
                    "POST",
                    "topics",
                    "{'topic_name':'$topic','configs':[{'name':'retention.ms','value':'99999999'},{'name':'tidemark.table.enable','value':'true'}]}");
            data.asAdmin("POST", "topics/$topic/records", "{'value':{'type':'STRING','data':'hidden-value'}}");
            data.asAdmin(
                    "PUT",
                    "topics/$topic/subscriptions/mailer",
                    "{'function':'$function','start':'latest','dead_letters':true}");
            data.asAdmin(
                    "POST",
                    "topics/$topic/records",
                    "{'partition_id':0,'transactional_id':'$id','producer_id':$producer,'producer_epoch':0,'base_sequence':0}");
            data.asAdmin(
                    "POST",
                    "consumer-groups/$group/offsets:reset",
                    "{'topic_name':'$topic','partition_id':0,'offset':0}");
            guid = RouteCase.prepareSubjects(data::asAdmin);
            LOCKS.put(suffix, RouteCase.prepareQueue(data::asAdmin));
            secure.addUser(data.fill("$user"));
            return data;
        }

        JsonNode asAdmin(String method, String path, String body) {
            return admin.json(method, fill(path), fill(body));
        }

        String fill(String text) {
            return text.replace("$topic", "hidden-topic" + suffix)
                    .replace("$encoded", "%68idden%2Dtopic" + suffix)
                    .replace("$table", "hidden_topic" + suffix.replace('-', '_'))
                    .replace("$user", "hidden-user" + suffix)
                    .replace("$group", "hidden-group" + suffix)
                    .replace("$id", "hidden-id" + suffix)
                    .replace("$other", "other" + suffix)
                    .replace("$guid", guid)
                    .replace("$lock", LOCKS.getOrDefault(suffix, ""))
                    .replace("$active", ACTIVE_GROUP)
                    .replace("$member", consumer.groupMetadata().memberId())
                    .replace("$producer", Long.toString(producer))
                    .replace(
                            "$function",
                            "http://127.0.0.1:" + function.getAddress().getPort() + "/hidden");
        }

        HttpResponse<String> send(SecureHttpClient from, RouteCase request) {
            SecureHttpClient client = from;
            for (Map.Entry<String, String> header : request.headers().entrySet()) {
                client = client.with(header.getKey(), fill(header.getValue()));
            }
            return client.send(request.method(), fill(request.path()), body(request.body()));
        }

        private byte[] body(String text) {
            SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), "new".getBytes(UTF_8));
            return switch (text) {
                case "$batch" ->
                    Utils.toArray(
                            MemoryRecords.withRecords(Compression.NONE, record).buffer());
                case "$transactionalBatch" ->
                    Utils.toArray(
                            MemoryRecords.withTransactionalRecords(Compression.NONE, producer, (short) 0, 1, record)
                                    .buffer());
                default -> fill(text).replace('\'', '"').getBytes(UTF_8);
            };
        }

        /** Returns all that a request could change, but no age, because that grows by itself. */
        List<JsonNode> state() {
            return Stream.of(
                            "topics",
                            "transactions",
                            "users",
                            "/schemas?deleted=true",
                            "/config/$topic-value",
                            "/mode/$topic-key?defaultToGlobal=true",
                            "topics/$topic/partitions",
                            "topics/$topic/configs",
                            "topics/$topic/subscriptions",
                            "queues",
                            "topics/$topic/queues/$group",
                            "consumer-groups/$group/lags")
                    .map(path -> asAdmin("GET", path, ""))
                    .map(json -> json.toString().replaceAll("\"lag_seconds\":\\d+", "\"lag_seconds\":0"))
                    .map(StrictJsonMapper::read)
                    .toList();
        }

        AclBinding acl(Need need, AclPermissionType type) {
            return new AclBinding(
                    new ResourcePattern(need.type(), fill(need.name()), PatternType.LITERAL),
                    new AccessControlEntry("User:" + USER, "*", need.operation(), type));
        }

        /** Returns a client of the user, who now has exactly these permissions. */
        SecureHttpClient userWith(List<Need> needs) {
            return userWithAcls(needs.stream()
                    .map(need -> acl(need, AclPermissionType.ALLOW))
                    .toList());
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        function.start();
        secure = SecureServer.start(directory, options -> options.withMaintenanceInterval(Optional.empty()));
        secure.addUser(USER);
        stranger = SecureHttpClient.of(secure);
        admin = stranger.as(ADMIN);
        Map<String, Object> settings = secure.clientSettings(ADMIN);
        settings.putAll(Map.of(
                "group.id",
                ACTIVE_GROUP,
                "group.protocol",
                "consumer",
                "enable.auto.commit",
                false,
                "max.poll.interval.ms",
                3_600_000));
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        shared = Data.prepare();
        shared.asAdmin("POST", "/2015-03-31/functions/maintenance/invocations", "{}");
        consumer.subscribe(List.of(shared.fill("$topic")));
        ConditionWaiter.holds("the consumer has its partition", () -> {
            consumer.poll(Duration.ofMillis(50));
            return !consumer.assignment().isEmpty();
        });
    }

    @AfterAll
    static void stop() {
        consumer.close();
        secure.close();
        function.stop(0);
    }

    private static SecureHttpClient userWithAcls(List<AclBinding> acls) {
        AccessControlEntryFilter ofUser =
                new AccessControlEntryFilter("User:" + USER, null, AclOperation.ANY, AclPermissionType.ANY);
        secure.security()
                .rules()
                .removeAcls("127.0.0.1", List.of(new AclBindingFilter(ResourcePatternFilter.ANY, ofUser)));
        secure.security().rules().change(store -> store.addAcls(acls));
        return stranger.as(USER);
    }

    @Test
    void everyRouteHasACase() {
        List<Route> covered = RouteCase.ALL.stream()
                .map(each -> {
                    String path = shared.fill(each.path()).replaceFirst("\\?.*", "");
                    String whole = path.startsWith("/") ? path : "/v3/clusters/local/" + path;
                    return ((RouteMatch.Found) RouteMatch.of(RouteTable.ALL, each.method(), whole)).route();
                })
                .toList();

        assertThat(RouteTable.ALL.stream()
                        .filter(route -> !covered.contains(route))
                        .map(Route::operationId))
                .as("routes without an entry in RouteCase.ALL")
                .isEmpty();
    }

    @Test
    void withoutALoginOnlyTheHealthCheckAnswers() {
        List<JsonNode> before = shared.state();

        for (RouteCase request : RouteCase.ALL) {
            HttpResponse<String> answer = shared.send(stranger, request);

            assertThat(answer.statusCode())
                    .as("%s", request)
                    .isEqualTo(request.path().equals("/healthz") ? 200 : 401);
            assertThat(answer.body()).doesNotContain("hidden");
        }
        assertThat(shared.state()).isEqualTo(before);
    }

    @Test
    void catalogRefusesAStrangerWithIcebergsErrorObject() {
        assertThat(stranger.send("GET", "/iceberg/v1/config", "").body())
                .contains("\"type\":\"NotAuthorizedException\"", "\"code\":401");
    }

    @Test
    void userWithoutPermissionsReadsChangesAndLearnsNothing() {
        List<JsonNode> before = shared.state();
        SecureHttpClient user = shared.userWith(List.of());
        Data missing = new Data("-X", shared.producer());

        for (RouteCase request : RouteCase.ALL) {
            HttpResponse<String> answer = shared.send(user, request);

            if (request.needs().isEmpty()) {
                assertThat(answer.statusCode()).as("%s", request).isIn(200, 204);
                assertThat(answer.body()).as("%s", request).doesNotContain("hidden-", "hidden_");
            } else {
                assertDenied(request, answer);
                assertThat(missing.send(user, request).body())
                        .as("the answer for names that do not exist")
                        .isEqualTo(answer.body().replace(shared.suffix(), missing.suffix()));
            }
        }
        assertThat(shared.state()).isEqualTo(before);
    }

    @Test
    void allOtherPermissionsDoNotReplaceAMissingOne() {
        List<JsonNode> before = shared.state();

        for (RouteCase request : RouteCase.ALL) {
            for (Need missing : request.needs()) {
                List<AclBinding> acls = new ArrayList<>();
                request.needs().forEach(need -> acls.add(shared.acl(need, AclPermissionType.ALLOW)));
                acls.add(shared.acl(
                        new Need(AclOperation.ALL, missing.type(), missing.name()), AclPermissionType.ALLOW));
                acls.add(shared.acl(missing, AclPermissionType.DENY));

                assertDenied(request, shared.send(userWithAcls(acls), request));
            }
        }
        assertThat(shared.state()).isEqualTo(before);
    }

    /** Two routes have their errors in the body. */
    private static void assertDenied(RouteCase request, HttpResponse<String> answer) {
        if (request.path().startsWith("/iceberg/") && answer.statusCode() == 404) {
            // The name of a table does not tell its topic. So a denial would show that the table exists.
            return;
        }
        if (request.path().equals("offsets:list")) {
            assertThat(answer.body()).contains("\"offset\":-1");
        } else if (!answer.body().startsWith("{\"statusCode\":403")) {
            assertThat(answer.statusCode()).as("%s: %s", request, answer.body()).isEqualTo(403);
        }
        if (!request.method().equals("HEAD")) {
            // OTLP has gRPC's PERMISSION_DENIED in place of Kafka's error.
            String error = request.path().contains("/otlp/") ? "{\"code\":7," : "_AUTHORIZATION_FAILED";
            assertThat(answer.body())
                    .as("%s", request)
                    .contains(error)
                    .containsPattern("The user alice (does not have|needs) the [A-Z_]+ permission");
        }
    }

    @ParameterizedTest
    @FieldSource(CASES)
    void routeWorksWithExactlyItsPermissions(RouteCase request) {
        Data data = List.of("GET", "HEAD").contains(request.method()) ? shared : Data.prepare();

        HttpResponse<String> answer;
        try (LoggedLines log = new LoggedLines(ChangeLog.NAME)) {
            answer = data.send(data.userWith(request.needs()), request);
            assertLogged(request, data, log.take());
        }

        assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 207);
        assertThat(answer.body())
                .doesNotContainPattern("\"(error_code|statusCode)\":[45]|\"kafka_error_code\":[^0]|errorMessage");
        if (request.needs().stream()
                .noneMatch(need -> need.type() == ResourceType.TOPIC || need.type() == ResourceType.CLUSTER)) {
            assertThat(answer.body()).as("a user without rights on topics").doesNotContain("hidden-topic");
        }
    }

    private static void assertLogged(RouteCase request, Data data, List<String> lines) {
        boolean addsSchema = request.body().contains("JSONSCHEMA");
        if ((NOT_LOGGED.matcher(request.request()).matches() && !addsSchema)
                || request.body().matches(".*'(validate_only|dry_run)':true.*")) {
            assertThat(lines).isEmpty();
            return;
        }
        assertThat(lines)
                .singleElement()
                .asString()
                .contains(" user=alice address=127.0.0.1")
                .doesNotContain("secret", "outcome");
        for (String name : List.of("$topic", "$group", "$user", "$other")) {
            if ((request.path() + request.body()).contains(name)) {
                assertThat(lines.get(0)).contains(data.fill(name));
            }
        }
    }

    @Test
    void onlyAnAdminSeesThePasswordAndQueryOfASubscription() throws IOException {
        Data data = Data.prepare();
        String place = "127.0.0.1:" + FreePort.find() + "/hook";
        String url = "http://app:secret@" + place + "?key=secret";
        String path = data.fill("topics/$topic/subscriptions/hook");
        admin.json("PUT", path, "{'function':'" + url + "','start':'earliest'}");
        ConditionWaiter.holds("a call has failed", () -> admin.get(path).body().contains("cannot connect"));
        SecureHttpClient user = data.userWith(List.of(new Need(AclOperation.ALL, ResourceType.TOPIC, "$topic")));

        assertThat(List.of(
                        user.get(path),
                        user.get(data.fill("topics/$topic/subscriptions")),
                        user.send("POST", path + ":pause", "")))
                .allSatisfy(answer -> assertThat(answer.body())
                        .contains("http://***@" + place + "?***")
                        .doesNotContain("secret"));
        assertThat(admin.get(path).body()).contains(url);
        assertThat(user.send("PUT", path, "{'function':'" + url + "'}").statusCode())
                .isEqualTo(403);
    }

    @Test
    void urlAndErrorOfTheFunctionOfAQueueAreShownByThePermissionsOfTheUser() throws IOException {
        Data data = Data.prepare();
        String host = "127.0.0.1:" + FreePort.find();
        String url = "http://app:secret@" + host + "/hook?key=secret";
        String path = data.fill("topics/$topic/queues/$group-hook");
        admin.json("PUT", path, "{'start':'earliest'}");
        admin.json("PUT", path + "/function", "{'function':'" + url + "'}");
        ConditionWaiter.holds("a call has failed", () -> admin.get(path).body().contains("cannot connect"));
        Need group = new Need(AclOperation.DESCRIBE, ResourceType.GROUP, "$group-hook");

        assertThat(admin.get(path).body()).contains(url);
        assertThat(data.userWith(List.of(group, new Need(AclOperation.DESCRIBE, ResourceType.TOPIC, "$topic")))
                        .get(path)
                        .body())
                .contains("http://***@" + host)
                .doesNotContain("/hook", "cannot connect");
        assertThat(data.userWith(List.of(group, new Need(AclOperation.READ, ResourceType.TOPIC, "$topic")))
                        .get(path)
                        .body())
                .contains("http://***@" + host + "/hook?***", "cannot connect")
                .doesNotContain("secret");
    }

    @Test
    void applyCountsTheQueuesOfItsGroupOnTopicsThatTheUserMayNotSee() {
        Data data = Data.prepare();
        data.asAdmin("POST", "topics", "{'topic_name':'$other'}");
        data.asAdmin("PUT", "topics/$topic/queues/$other", "{}");
        SecureHttpClient user = data.userWith(List.of(
                new Need(AclOperation.ALL, ResourceType.TOPIC, "$other"),
                new Need(AclOperation.ALL, ResourceType.GROUP, "$other")));
        ClusterApi api = (method, path, body) -> {
            HttpResponse<String> answer = user.send(method, path.substring(1), body.toString());
            if (answer.statusCode() >= 400) {
                throw new HttpErrorException(new HttpError(answer.statusCode(), answer.body()));
            }
            return StrictJsonMapper.read(answer.body().isEmpty() ? "{}" : answer.body());
        };
        String file = data.fill("{'topics':{'$other':{'queues':{'$other':{'start':'latest','dead_letters':false}}}}}");

        ApplyPlan plan = ApplyPlan.of(
                StrictJsonMapper.read(file.replace('\'', '"')),
                api,
                _ -> Optional.empty(),
                Clock.systemUTC(),
                Runnable::run);

        assertThat(plan.changes().toString())
                .contains("for its queues on 1 topic that you are not allowed to see")
                .doesNotContain("read_committed", "backoff");
        assertThat(user.get("queues").body()).doesNotContain("hidden");
    }

    @Test
    void listsShowOnlyWhatTheUserMayDescribe() {
        Data visible = Data.prepare();
        SecureHttpClient user = visible.userWith(List.of(
                new Need(READ, ResourceType.TOPIC, "$topic"),
                new Need(DESCRIBE, ResourceType.GROUP, "$group"),
                new Need(DESCRIBE, ResourceType.TRANSACTIONAL_ID, "$id")));
        String topic = visible.fill("$topic");

        JsonNode topics = user.json("GET", "topics?include_authorized_operations=true", "");
        assertThat(topics.findValuesAsText("topic_name")).containsExactly(topic);
        assertThat(topics.at("/data/0/authorized_operations"))
                .extracting(JsonNode::asText)
                .containsExactly("DESCRIBE", "READ");
        assertThat(user.json("GET", "consumer-groups", "").findValuesAsText("consumer_group_id"))
                .containsExactly(visible.fill("$group"));
        assertThat(user.json("GET", "queues", "").findValuesAsText("group_id")).containsExactly(visible.fill("$group"));
        assertThat(user.get(visible.fill("topics/$topic/queues/$group")).body()).contains("\"dead_letters\":null");
        JsonNode transactions = user.json("GET", "transactions", "");
        assertThat(transactions.findValuesAsText("transactional_id")).containsExactly(visible.fill("$id"));
        assertThat(transactions.findValuesAsText("topic_name")).containsExactly(topic);
        assertThat(user.json("GET", visible.fill("consumer-groups/$group/lags"), "")
                        .findValuesAsText("topic_name"))
                .containsExactly(topic);
        assertThat(user.json("GET", visible.fill("consumer-groups/$group/backlog"), "")
                        .findValuesAsText("topic_name"))
                .containsOnly(topic);
        String both = "{'partitions':[" + shared.fill("{'topic_name':'$topic','partition_id':0,'timestamp':-1},")
                + visible.fill("{'topic_name':'$topic','partition_id':0,'timestamp':-1}]}");
        assertThat(user.json("POST", "offsets:list", both).findValuesAsText("kafka_error"))
                .containsExactly("TOPIC_AUTHORIZATION_FAILED", "NONE");
    }

    @Test
    void registryListsOnlyTheSubjectsOfVisibleTopicsAndAllOthers() {
        Data visible = Data.prepare();
        SecureHttpClient user = visible.userWith(List.of(new Need(AclOperation.WRITE, ResourceType.TOPIC, "$topic")));
        String referring =
                "{'schemaType':'JSON','schema':'true','references':[{'name':'a','subject':'$topic-value','version':1}]}";

        for (String list : List.of("/subjects", "/schemas/ids/1/subjects")) {
            assertThat(user.json("GET", list, ""))
                    .extracting(JsonNode::asText)
                    .contains(visible.fill("$topic-value"), "shared/type")
                    .doesNotContain(shared.fill("$topic-value"));
        }
        RouteCase register =
                new RouteCase("POST /subjects/$other/versions", shared.fill(referring), Map.of(), List.of());
        assertDenied(register, visible.send(user, register));
    }

    @Test
    void describeOnTheClusterListsAllGroupsAsInKafka() {
        SecureHttpClient user =
                shared.userWith(List.of(new Need(DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME)));

        assertThat(user.json("GET", "consumer-groups", "").findValuesAsText("consumer_group_id"))
                .contains(ACTIVE_GROUP, shared.fill("$group"));
    }
}
