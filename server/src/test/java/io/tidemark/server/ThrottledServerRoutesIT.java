package io.tidemark.server;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends a script with the routes that only the server has; {@code ThrottledRoutesTest} has the others. A server also
 * calls its stores in the background, so the calls of a request have no fixed numbers. Instead, the first attempt of
 * every call is throttled.
 */
@Exhaustive
@Nightly
final class ThrottledServerRoutesIT {
    private static final String ACLS = "{'data':[{'principal':'User:u','permission':'ALLOW','operation':'READ',"
            + "'resource_type':'TOPIC','resource_name':'t','pattern_type':'LITERAL'}]}";

    /** Each line has a method, a path, and JSON with ' in place of ". The group "active" has one member. */
    private static final List<String> SCRIPT = """
            POST consumer-groups/g/offsets:reset {'topic_name':'t','partition_id':0,'offset':1}
            GET consumer-groups
            GET consumer-groups/g
            GET consumer-groups/g/lags
            GET consumer-groups/g/lags/t/partitions/0
            GET consumer-groups/g/lag-summary
            GET consumer-groups/g/backlog
            GET consumer-groups/active/consumers
            GET consumer-groups/active/consumers/$member
            GET topics/t/consumer-groups
            DELETE consumer-groups/g
            GET consumer-groups
            GET rights?topic_name=t
            GET servers
            GET subscriptions
            GET cost
            GET /iceberg/v1/config
            GET /iceberg/v1/namespaces
            GET /iceberg/v1/namespaces/tidemark
            HEAD /iceberg/v1/namespaces/tidemark
            GET /iceberg/v1/namespaces/tidemark/tables
            GET /iceberg/v1/namespaces/tidemark/tables/t
            HEAD /iceberg/v1/namespaces/tidemark/tables/t
            PUT users/u {'password':'secret'}
            POST acls:batch $acls
            GET acls
            POST acls:delete $acls
            POST acls:batch $acls
            GET users
            DELETE users/u
            GET acls
            POST quotas:alter {'user_name':'u','producer_byte_rate':1000}
            GET quotas
            POST /2015-03-31/functions/wake/invocations {}
            POST /2015-03-31/functions/admin/invocations {'rawPath':'/v3/clusters/local/topics/t','requestContext':{'http':{'method':'GET'}}}
            GET /healthz
            GET /metrics
            GET /
            GET /ui/app.js
            """.lines().toList();

    /** These answers have ports, times or counts of store calls. */
    private static final Pattern ONLY_STATUS = Pattern.compile("GET (servers|cost|/metrics|/iceberg/.*/t)");

    private static final Pattern TOPIC_ID = Pattern.compile("topic_id[\\\\\":]+[\\w-]+");

    @Test
    void scriptHasEveryRouteThatOnlyTheServerHas() {
        List<String> sent = SCRIPT.stream()
                .map(line -> line.split("[ ?]", 3))
                .map(words -> (RouteMatch.Found) RouteMatch.of(
                        RouteTable.ALL, words[0], (words[1].startsWith("/") ? "" : "/v3/clusters/local/") + words[1]))
                .map(found -> found.route().operationId())
                .toList();

        assertThat(sent)
                .containsAll(RouteTable.ALL.stream()
                        .filter(Route::isServerOnly)
                        .map(Route::operationId)
                        .toList());
    }

    @Test
    void throttledFirstAttemptsChangeNoAnswer(@TempDir Path first, @TempDir Path second) throws StartupException {
        List<String> undisturbed = answers(first, new FaultInjector(), () -> {});
        assertThat(undisturbed)
                .isNotEmpty()
                .allSatisfy(answer -> assertThat(answer).startsWith("20"));
        FaultInjector faults = new FaultInjector().withCause(Kind.THROTTLED);
        Set<StoreCall> toRepeat = ConcurrentHashMap.newKeySet();

        List<String> throttled =
                answers(second, faults, () -> faults.fail(call -> !toRepeat.remove(call) && toRepeat.add(call)));

        assertThat(faults.triggered()).isTrue();
        for (int i = 0; i < SCRIPT.size(); i++) {
            assertThat(throttled.get(i)).as(SCRIPT.get(i)).isEqualTo(undisturbed.get(i));
        }
    }

    /** Runs the script on a new server. */
    private static List<String> answers(Path directory, FaultInjector faults, Runnable beforeScript)
            throws StartupException {
        try (SecureServer secure = SecureServer.startWith(directory, options -> start(options, faults));
                KafkaConsumer<String, String> member = consumer(secure)) {
            SecureHttpClient admin = SecureHttpClient.of(secure).as(ADMIN);
            admin.json(
                    "POST", "topics", "{'topic_name':'t','configs':[{'name':'tidemark.table.enable','value':'true'}]}");
            admin.json("POST", "/2015-03-31/functions/maintenance/invocations", "{}");
            admin.json("POST", "topics/t/records", "{}");
            admin.json("POST", "topics/t/records", "{}");
            // It starts at the end of the topic, so nothing calls this URL.
            admin.json(
                    "PUT",
                    "topics/t/subscriptions/s",
                    "{'function':'" + secure.server().url() + "'}");
            member.subscribe(List.of("t"));
            ConditionWaiter.holds("the group is stable", () -> {
                member.poll(Duration.ofMillis(50));
                return !member.assignment().isEmpty()
                        && admin.get("consumer-groups/active").body().contains("STABLE");
            });
            String memberId = member.groupMetadata().memberId();
            beforeScript.run();
            List<String> answers = new ArrayList<>();
            for (String line : SCRIPT) {
                String[] parts = (line.replace("$acls", ACLS).replace("$member", memberId) + " ").split(" ", 3);
                HttpResponse<String> answer = admin.send(parts[0], parts[1], parts[2].strip());
                String body = ONLY_STATUS.matcher(line).matches() ? "" : answer.body();
                answers.add(answer.statusCode() + " "
                        + TOPIC_ID.matcher(body.replace(memberId, "")).replaceAll(""));
            }
            faults.heal();
            return answers;
        }
    }

    private static LocalServer start(ServerOptions options, FaultInjector faults) throws StartupException {
        return LocalServer.start(
                options.withMaintenanceInterval(Optional.empty()),
                stores -> new ItemAndObjectStores(
                        new InterceptedObjectStore(stores.objects(), faults),
                        new InterceptedItemStore(stores.items(), faults),
                        stores.embedded(),
                        stores.closing()));
    }

    private static KafkaConsumer<String, String> consumer(SecureServer secure) {
        Map<String, Object> settings = secure.clientSettings(ADMIN);
        settings.putAll(Map.of(
                "group.id", "active", "group.protocol", "consumer", "client.id", "c", "enable.auto.commit", false));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }
}
