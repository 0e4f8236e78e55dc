package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.apply.ApplyPlan;
import io.tidemark.api.apply.ClusterApi;
import io.tidemark.api.delivery.DeliverySettings;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.EventFilter;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.ItemKey;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicDefaults;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the JSON of these tests, ' stands for ", and @ for a start and the function F. */
final class ApplyEventTest {
    private static final String F = "arn:aws:lambda:eu-central-1:111122223333:function:f";
    private static final String ORDERS =
            "'orders':{'partitions':2,'configs':{'retention.ms':-1},'subscriptions':{'s':{@,'tries':7}},'queues':{'q':{@,'concurrency':3}}}";

    private static final String HIDDEN = ": not declared, and left unchanged: anything that you are not allowed to see";

    private TestEnvironment log = new TestEnvironment(1);

    @Test
    void secondApplyWritesNothing() {
        String topics = ORDERS
                + ",'b':{'configs':{'preallocate':' TRUE','segment.ms':null},'subscriptions':{'s':{@,'paused':false,'filters':[{'value':{'n':[0.10,1e2,1.0000000000000000001,null]}}]}}}";
        assertThat(apply(topics)).hasSize(6);
        FaultInjector store = new FaultInjector();

        assertThat(apply(topics, store)).isEmpty();

        assertThat(store.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
        assertThat(get("b/subscriptions/s").toString()).contains("1.0000000000000000001");
    }

    @Test
    void omittedSettingsAndPausesAndPositionsStay() {
        apply(ORDERS);
        http("POST", "orders/records", "{'partition_id':0,'value':{'type':'STRING','data':'x'}}");
        http("POST", "orders/subscriptions/s:pause", "");
        http("POST", "orders/queues/q:pause", "");

        apply("'orders':{'configs':{'segment.ms':5},'subscriptions':{'s':{'start':'latest','function':'" + F
                + "','batch_size':4}},'queues':{'q':{'start':'latest','batch_size':4}}}");

        assertThat(apply("'orders':{}")).isEmpty();
        assertThat(get("orders/configs/retention.ms").path("value").asText()).isEqualTo("-1");
        assertThat(get("orders/subscriptions/s").toString())
                .contains("\"batch_size\":4,\"tries\":7", "PAUSED", "\"lag\":1");
        assertThat(get("orders/queues/q").toString())
                .contains("\"concurrency\":3,\"batch_size\":4", "PAUSED", "\"lag\":1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'z':{'partition':1}                                      | z has an unknown field
            'z':{'partitions':0}                                     | z: partitions
            'z':{'allow':['all']}                                    | z: allow
            'z':{'configs':{'retention':1}}                          | z: Unknown topic config
            'z':{'queues':[]}                                        | z: queues
            'z/x':{}                                                 | z/x: a name
            'z.x':{},'z_x':{}                                        | z_x: another
            'orders':{'partitions':1}                                | orders: it has 2
            'orders':{'configs':{'retention.ms':'x'}}                | orders: Invalid value
            'z':{'queues':{'q':{}}}                                  | z.queues.q: start is missing
            'z':{'queues':{'q':{'start':'20260131'}}}                | z.queues.q: The time
            'z':{'queues':{'q':{'start':'latest','paused':true}}}    | z.queues.q: function is missing
            'z':{'queues':{'q':{@,'concurrency':101}}}               | z.queues.q: concurrency
            'z':{'queues':{'q':{@,'retry_backoff_ms':-1}}}           | z.queues.q: retry_backoff_ms
            'z':{'queues':{'q':{'start':'latest','function':'x'}}}   | z.queues.q: This deployment may not
            'z':{'queues':{'q':{@,'isolation_level':'all'}}}         | z.queues.q: isolation_level
            'z':{'queues':{'q':{'start':'2026'}}}                    | z.queues.q: the start 2026
            'z':{'queues':{'q':{'start':'2099-01'}}}                 | z.queues.q: The start 2099
            'z':{'subscriptions':{'s':{'start':'2099-01-01'}}}       | z.subscriptions.s: The start 2099
            'z':{'subscriptions':{'redrive':{@}}}                    | z.subscriptions.redrive: The name
            'z':{'subscriptions':{'s':{@,'tries':0}}}                | z.subscriptions.s: The number of tries
            'z':{'subscriptions':{'s':{@,'paused':'yes'}}}           | z.subscriptions.s: paused
            'z':{'subscriptions':{'s':{@,'filters':[{'value':1}]}}}  | z.subscriptions.s:
            'orders':{'subscriptions':{'t':{@}},'queues':{'q':{@}}}  | orders.subscriptions.t: the subscription s
            'orders':{'subscriptions':{'s':{@}},'queues':{'r':{@}}}  | orders.queues.r: the queue q
            'orders':{'subscriptions':{'s':{@},'t':{@}},'queues':{'q':{'start':'latest'}}} | orders.subscriptions.t: the queue q
            'y':{'queues':{'q':{@,'dead_letters':true}}},'z':{'queues':{'q':{@,'dead_letters':false}}} | z.queues.q: all queues
            """)
    void wrongEntryIsNamedBeforeAnyWrite(String topics, String message) {
        apply(ORDERS);
        FaultInjector store = new FaultInjector();

        assertThatThrownBy(() -> apply("'a':{}," + topics, store)).hasMessageStartingWith("topics." + message);

        assertThat(store.calls()).noneMatch(StoreCall::isWrite);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'partitions':3                               | more_partitions
            'configs':{'retention.ms':'999999999999'}    | lower_retention
            'configs':{'retention.bytes':0}              | lower_retention
            'configs':{'tidemark.table.retention.ms':86400000} | lower_retention
            'configs':{'tidemark.table.max.hold.ms':0}   | lower_retention
            'configs':{'cleanup.policy':'delete,compact'} | other_cleanup_policy
            """)
    void riskyChangeNeedsItsConfirmation(String fields, String confirmation) {
        apply("'orders':{'configs':{'tidemark.table.enable':true,'retention.bytes':9}}");
        http("POST", "orders/records", "{'value':{'type':'STRING','data':'x'}}");

        assertThatThrownBy(() -> apply("'orders':{" + fields + "}")).hasMessageContaining(confirmation);
        assertThat(apply("'orders':{'allow':['" + confirmation + "']," + fields + "}"))
                .hasSize(1);
        assertThat(apply("'orders':{" + fields + "}")).isEmpty();
    }

    @Test
    void emptyTopicIsCompactedAndGrownInOneApplyWithoutConfirmation() {
        apply("'orders':{}");

        apply("'orders':{'partitions':3,'configs':{'cleanup.policy':'compact'}}");

        assertThat(get("orders").path("partitions_count").asInt()).isEqualTo(3);
    }

    @Test
    void confirmationIsJudgedAgainWithTheChange() {
        apply("'orders':{'configs':{'retention.ms':5}}");
        ApplyPlan plan = plan("'orders':{'configs':{'retention.ms':7}}", "", 0);
        http("PUT", "orders/configs/retention.ms", "{'value':'9'}");
        http("POST", "orders/records", "{'value':{'type':'STRING','data':'x'}}");

        assertThatThrownBy(() -> plan.run(_ -> {}))
                .hasMessageContaining("from 9 milliseconds to 7 milliseconds", "lower_retention");
    }

    @Test
    void newTopicKeepsItsRecordsAndAnExistingOneItsRetention() {
        log.process().topicsWith(TopicDefaults.KAFKA).create(new NewTopic("old", Optional.empty(), Map.of()));

        apply("'old':{'configs':{'segment.ms':5}},'new':{}");

        assertThat(get("old/configs/retention.ms").path("value").asText()).isEqualTo("604800000");
        assertThat(get("new/configs/retention.ms").path("value").asText()).isEqualTo("-1");
    }

    @Test
    void renamePausesTheOldEntryFirst() {
        apply("'t':{'subscriptions':{'z':{'start':'latest','function':'" + F + ":live'}}}");
        assertThatThrownBy(() -> apply("'t':{'queues':{'a':{@}}}")).hasMessageContaining("twice");

        assertThat(apply("'t':{'subscriptions':{'a':{@},'z':{@,'paused':true}}}"))
                .startsWith("topics.t.subscriptions.z: pause");
        assertThat(apply("'t':{'subscriptions':{'a':{@},'b':{@}}}")).hasSize(1);
        assertThatThrownBy(() -> apply("'t':{'subscriptions':{'z':{@,'paused':false}}}"))
                .hasMessageContaining("twice");
    }

    @Exhaustive
    @Test
    void renamedQueueIsFoundOnALaterPage() {
        String others = IntStream.range(0, 210)
                .mapToObj(i -> "'a" + i + "':{'start':'latest','dead_letters':false}")
                .collect(Collectors.joining(","));
        apply("'other':{'queues':{" + others + "}},'t':{'queues':{'z':{@}}}");

        assertThatThrownBy(() -> apply("'t':{'queues':{'y':{@}}}")).hasMessageContaining("the queue z");
    }

    @Test
    void newPausedEntryIsNeverActive() {
        List<String> states = new CopyOnWriteArrayList<>();
        String topics = "'t':{'subscriptions':{'s':{@,'paused':true}},'queues':{'q':{@,'paused':true}}}";

        apply(topics, new FaultInjector().afterEach(_ -> states.addAll(states())));

        assertThat(states).containsOnly("PAUSED");
        assertThat(apply(topics.replace("true", "false"))).hasSize(2);
        assertThat(states()).containsExactly("ACTIVE", "ACTIVE", "IDLE");
    }

    private List<String> states() {
        return Stream.of("t/subscriptions/s", "t/queues/q")
                .flatMap(path -> get(path).findValuesAsText("state").stream())
                .toList();
    }

    @Test
    void settingsOfAnExistingQueueChangeItsGroup() {
        int waitMs = 0;
        for (boolean hasDeadLetters : List.of(false, true, false, true)) {
            String topics =
                    "'t':{'queues':{'q':{@}}},'dlq.q':{'queues':{'q':{@,'dead_letters':%s,'retry_backoff_ms':%d}}}"
                            .formatted(hasDeadLetters, waitMs);
            apply(topics);

            assertThat(get("t/queues/q").hasNonNull("dead_letter_topic")).isEqualTo(hasDeadLetters);
            assertThat(get("t/queues/q").path("retry_backoff_ms").asInt()).isEqualTo(waitMs);
            assertThat(apply(topics)).isEmpty();
            waitMs += 500;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                    | read_committed   | 10000
            ,'retry_backoff_ms':0                 | read_committed   | 0
            ,'isolation_level':'read_uncommitted' | read_uncommitted | 10000
            """)
    void firstQueueGivesItsGroupTheDefaultsThatNoEntryDeclares(String fields, String isolation, String waitMs) {
        String topics =
                "'t':{'queues':{'q':{'start':'earliest'}}},'dlq.q':{'queues':{'q':{'start':'earliest'" + fields + "}}}";

        apply(topics);

        assertThat(isolationAndWait()).containsExactly(isolation, waitMs);
        assertThat(apply(topics)).isEmpty();
    }

    @Test
    void firstQueueKeepsWhatItsGroupHasSet() {
        apply("'t':{'queues':{'q':{'start':'latest','retry_backoff_ms':0,'isolation_level':'read_uncommitted'}}}");
        http("DELETE", "t/queues/q", "");

        assertThat(apply("'t':{'queues':{'q':{'start':'latest'}}}")).hasSize(1);

        assertThat(isolationAndWait()).containsExactly("read_uncommitted", "0");
    }

    @Test
    void groupWithAQueueGetsNoDefaultsAndItsChangesNameEachTopic() {
        apply("'old':{}");
        http("PUT", "old/queues/q", "{}");
        for (String name : List.of("share.isolation.level", "tidemark.retry.backoff.ms")) {
            send("POST", "/groups/q/configs:alter", "{'data':[{'name':'" + name + "','operation':'DELETE'}]}");
        }

        apply("'dlq.q':{'queues':{'q':{'start':'latest'}}}");

        assertThat(isolationAndWait()).isEmpty();
        assertThat(apply("'old':{'queues':{'q':{@,'dead_letters':false}}}"))
                .hasSize(2)
                .allMatch(line -> line.endsWith("for its queues on dlq.q, old"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", "dlq.q"})
    void deadLettersForAGroupWithQueuesOnTwoTopicsAreSeparate(String topic) {
        String queue = "':{'queues':{'q':{'start':'latest','dead_letters':false}}}";
        apply("'dlq.q" + queue + ",'t" + queue + ",'u" + queue);

        apply("'" + topic + queue.replace("false", "true"));

        assertSeparateDeadLetters();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queuesWithOneNameOnTwoTopicsGetSeparateDeadLetterTopics(boolean firstExists) {
        String first = "'t':{'queues':{'q':{'start':'latest'}}}";
        if (firstExists) {
            apply(first);
        }

        String both = first + ",'u':{'queues':{'q':{'start':'latest'}}}";
        apply(both);

        assertSeparateDeadLetters();
        assertThat(apply(both)).isEmpty();
    }

    private void assertSeparateDeadLetters() {
        assertThat(get("t/queues/q").path("dead_letter_topic").asText()).isEqualTo("dlq.q");
        assertThat(get("u/queues/q").path("dead_letter_topic").asText()).startsWith("dlq.q.u-");
    }

    /** Returns those of the two that the group q has set. */
    private List<String> isolationAndWait() {
        return send("GET", "/groups/q/configs", "")
                .path("data")
                .valueStream()
                .filter(config ->
                        config.path("name").asText().matches("share.isolation.level|tidemark.retry.backoff.ms"))
                .filter(config -> !config.path("is_default").asBoolean())
                .map(config -> config.path("value").asText())
                .toList();
    }

    @Test
    void yearAsStartIsRefusedOnlyForANewEntryAndItsOfferWorks() {
        String topics =
                "'t':{'subscriptions':{'s':{'start':'2026','function':'" + F + "'}},'queues':{'q':{'start':'2026'}}}";

        assertThatThrownBy(() -> apply(topics))
                .hasMessageContaining("write 2026-01.")
                .hasMessageNotContaining("resumes");
        apply(topics.replace("2026", "2026-01"));

        assertThat(get("t/subscriptions/s").path("start").asText()).isEqualTo("2026-01-01T00:00:00Z");
        assertThat(apply(topics)).isEmpty();
    }

    @Test
    void outageAfterAChangeSaysThatTheNextApplyGoesOn() {
        FaultInjector store = new FaultInjector().fail(_ -> get("a").has("topic_name") && get("b").has("topic_name"));

        assertThatThrownBy(() -> apply("'a':{},'b':{},'c':{}", store)).hasMessageContaining("resumes");
        assertThatThrownBy(() -> apply("'a':{},'b':{},'c':{}", store))
                .hasMessageContaining("starts from the beginning");
    }

    @Test
    void planSendsEachRequestOnceAndSixteenAtATime() {
        String topics = IntStream.range(0, 32)
                .mapToObj(i -> "'t" + i + "':{'queues':{'q" + i + "':{'start':'latest'}}}")
                .collect(Collectors.joining(","));
        apply(topics);
        List<String> paths = new CopyOnWriteArrayList<>();
        Phaser sixteen = new Phaser(16);
        ClusterApi api = (method, path, body) -> {
            paths.add(path);
            if (path.startsWith("/topics/t")) {
                int round = sixteen.arrive();
                ConditionWaiter.holds("16 requests are open", () -> sixteen.getPhase() > round);
            }
            return send(method, path, body.toString());
        };

        ApplyPlan plan = ApplyPlan.of(
                StrictJsonMapper.read(json("{'topics':{" + topics + "}}")),
                api,
                _ -> Optional.empty(),
                Clock.systemUTC(),
                task -> new Thread(task).start());

        assertThat(plan.changes()).isEmpty();
        assertThat(paths).hasSize(96).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"/groups/.*, 0", ".*:alter, 0", "/queues, 1", "/groups/.*|/queues, 1"})
    void firstQueueGetsItsDefaultsDespiteADenial(String denied, int leftovers) {
        apply("'t':{}");
        ApplyPlan plan = planOfNewQueue(denied, 403);

        assertThat(plan.leftovers(Runnable::run)).isEqualTo(Collections.nCopies(leftovers, "topics.t" + HIDDEN));
        plan.run(_ -> {});

        assertThat(isolationAndWait()).containsExactly("read_committed", "10000");
    }

    @ParameterizedTest
    @CsvSource({".*/subscriptions, topics.t", "/queues, topics.t", "/groups/.*, topics.t.queues.q"})
    void deniedSearchForLeftoversNamesItsEntry(String denied, String entry) {
        apply("'t':{'queues':{'q':{'start':'latest'}}}");

        assertThat(planOfNewQueue(denied, 403).leftovers(Runnable::run)).containsExactly(entry + HIDDEN);
    }

    @Test
    void failedSearchForLeftoversGivesANote() {
        apply("'t':{}");

        assertThat(planOfNewQueue(".*/subscriptions", 500).leftovers(Runnable::run))
                .containsExactly("The search for undeclared resources is incomplete: No.");
    }

    private ApplyPlan planOfNewQueue(String failingPaths, int status) {
        return plan("'t':{'queues':{'q':{'start':'latest'}}}", failingPaths, status);
    }

    private ApplyPlan plan(String topics, String failingPaths, int status) {
        ClusterApi api = (method, path, body) -> {
            JsonNode answer = path.matches(failingPaths)
                    ? StrictJsonMapper.object().put("error_code", status)
                    : send(method, path, body.toString());
            if (answer.has("error_code")) {
                throw new HttpErrorException(new HttpError(
                        answer.path("error_code").asInt(),
                        answer.path("message").asText("No.")));
            }
            return answer;
        };
        return ApplyPlan.of(
                StrictJsonMapper.read(json("{'topics':{" + topics + "}}")),
                api,
                _ -> Optional.empty(),
                Clock.systemUTC(),
                Runnable::run);
    }

    @Test
    void resultNamesAFilterThatIsNoLongerDeclared() {
        apply("'t':{'subscriptions':{'s':{@,'filters':[{'key':['k']}]}}}");

        assertThat(result(
                        "leftovers",
                        "'t':{'subscriptions':{'s':{@,'tries':2}},'queues':{'q':{'start':'latest'}}}",
                        new FaultInjector()))
                .containsExactly(
                        json("topics.t.subscriptions.s: not declared, and left unchanged: filters [{'key':['k']}]"));
    }

    @Test
    void applyWithoutTimeForLeftoversSucceedsAndSaysSo() {
        apply("'t':{}");
        FaultInjector slow = new FaultInjector().afterEach(call -> {
            if (call.isWrite() && get("t/configs/segment.ms").path("value").asInt() == 5) {
                log.passes(Duration.ofSeconds(20));
            }
        });

        assertThat(result("leftovers", "'t':{'configs':{'segment.ms':5}}", slow))
                .singleElement()
                .asString()
                .contains("incomplete", "ran out of time");
    }

    @Test
    void declaredDeadLetterTopicsKeepTheirDeadLetters() {
        apply(ORDERS + ",'dlq.q':{'queues':{'q':{'start':'earliest'}}},'orders.s.dead':{}");

        assertThat(Stream.of("dlq.q", "orders.s.dead")
                        .map(topic -> get(topic + "/configs/retention.ms")
                                .path("value")
                                .asText()))
                .containsOnly("-1");
    }

    @Test
    void deniedStoreIsTriedAgainUntilTheDeadline() {
        Instant allowed = log.now().plusSeconds(30);
        FaultInjector store = new FaultInjector()
                .withCause(StoreUnavailableException.Kind.DENIED)
                .fail(_ -> log.now().isBefore(allowed));

        assertThatThrownBy(() -> apply(ORDERS, store)).hasMessageStartingWith("topics.orders: The store denied");
        assertThat(apply(ORDERS, store)).hasSize(4);
    }

    @Exhaustive
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void applyGoesOnAfterAStopAtEachWrite(boolean exists) {
        String before = exists ? ORDERS : "";
        String topics = exists
                ? ORDERS.replace("@", "@,'paused':true,'batch_size':9").replace(":2", ":3,'allow':['more_partitions']")
                : ORDERS;
        apply(before);
        FaultInjector whole = new FaultInjector();
        apply(topics, whole);
        List<Object> expected = state();

        for (long writes = whole.calls().stream().filter(StoreCall::isWrite).count(); writes > 0; writes--) {
            log = new TestEnvironment(1);
            apply(before);
            AtomicLong left = new AtomicLong(writes);
            FaultInjector stopping = new FaultInjector().afterEach(call -> {
                if (call.isWrite() && left.decrementAndGet() == 0) {
                    throw new LinkageError("the process stops");
                }
            });
            assertThatThrownBy(() -> apply(topics, stopping)).hasMessageContaining("the process stops");

            apply(topics);

            assertThat(state()).as("after %d writes", writes).isEqualTo(expected);
        }
    }

    @Test
    void subscriptionThatLooksCompleteHasFlaggedItsHead() {
        ItemKey head = PartitionHead.key(log.create("t", 1, Map.of()).partition(0));
        List<Boolean> flags = new ArrayList<>();

        apply("'t':{'subscriptions':{'s':{@}}}", new FaultInjector().afterEach(_ -> {
                    if (!get("t/subscriptions/s").path("partitions").isEmpty()) {
                        flags.add(log.items()
                                .get(head)
                                .orElseThrow()
                                .attribute("push")
                                .isPresent());
                    }
                }));

        assertThat(flags).containsOnly(true);
    }

    private List<Object> state() {
        return Stream.of(
                        "orders/configs",
                        "orders/subscriptions",
                        "orders/queues/q",
                        "dlq.q/configs",
                        "orders.s.dead/configs")
                .<Object>map(this::get)
                .toList();
    }

    private List<String> apply(String topics) {
        return apply(topics, new FaultInjector());
    }

    private List<String> apply(String topics, FaultInjector store) {
        return result("changes", topics, store);
    }

    private List<String> result(String field, String topics, FaultInjector store) {
        AdminHandler admin = new AdminHandler(service(log.process(store)), log::passes);
        JsonNode event = StrictJsonMapper.read(json("{'topics':{" + topics + "}}"));
        return LambdaApiHost.invoke(admin, event, Duration.ofSeconds(25))
                .required(field)
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    private JsonNode get(String path) {
        return http("GET", path, "");
    }

    private JsonNode http(String method, String path, String body) {
        return send(method, "/topics/" + path, body);
    }

    private JsonNode send(String method, String path, String body) {
        LambdaApiHost host = new LambdaApiHost();
        host.start(service(log.process()));
        var response =
                host.send(method, "/v3/clusters/test" + path, Map.of("content-type", "application/json"), json(body));
        return response.status() == 204 ? StrictJsonMapper.object() : response.json();
    }

    private HandlerDependencies service(TestProcess process) {
        HandlerDependencies service = TestDependencies.of(process, "test", log.clock());
        process.useFilters(EventFilter.compiler(service.schemas().lookup()));
        return service.with(SubscriberInvocationConfig.checkingOnly(new DeliverySettings(List.of(F), 100, "", "test")));
    }

    private static String json(String text) {
        return text.replace("@", "'start':'earliest','function':'" + F + "'").replace('\'', '"');
    }
}
