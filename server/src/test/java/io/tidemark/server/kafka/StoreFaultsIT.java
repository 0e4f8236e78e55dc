package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.partition.TopicCache;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.kafka.PermissionCases.Case;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.AllItems;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends all {@link PermissionCases} while their first store call fails, then to a new server while their second one
 * fails, and so on. Each answer must be the one without a fault, or one of the {@link ClientRetries}. The repeated
 * request must then get the right answer.
 */
@Exhaustive
@Nightly
final class StoreFaultsIT {
    private static final BrokerSettings SETTINGS = new BrokerSettings(
            true,
            Duration.ofMinutes(15),
            Map.of("group.initial.rebalance.delay.ms", "0", "group.consumer.assignment.interval.ms", "0"),
            true,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    private static final Set<Errors> WHILE_LOADING =
            Set.of(Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE, Errors.NOT_COORDINATOR);

    /** The requests whose repetition gets another answer if the first one has taken effect, and its errors. */
    private static final Map<ApiKeys, Set<Errors>> ALREADY_DONE = Map.of(
            ApiKeys.CREATE_TOPICS, Set.of(Errors.TOPIC_ALREADY_EXISTS),
            ApiKeys.CREATE_PARTITIONS, Set.of(Errors.INVALID_PARTITIONS),
            ApiKeys.DELETE_TOPICS, Set.of(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_ID),
            ApiKeys.DELETE_GROUPS, Set.of(Errors.GROUP_ID_NOT_FOUND),
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS, Set.of(Errors.GROUP_ID_NOT_FOUND, Errors.UNKNOWN_TOPIC_OR_PARTITION),
            ApiKeys.DELETE_ACLS, Set.of(),
            ApiKeys.PRODUCE, Set.of(),
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, Set.of(Errors.RESOURCE_NOT_FOUND));

    @RegisterExtension
    static final SilencedLogger OURS = SilencedLogger.of("io.tidemark");

    @RegisterExtension
    static final SilencedLogger KAFKAS = SilencedLogger.of("org.apache.kafka");

    private static TestCertificates certificates;
    private static SecurityOptions logins;
    private static PermissionCases cases;
    private static Map<ItemKey, Item> resources;

    private record Response(String outline, int partitions, Set<Errors> errors) {
        static final Response CLOSED = new Response("closed connection", 0, Set.of());

        static Response of(AbstractResponse response, int version) {
            return new Response(
                    KafkaResponses.outline(response, version),
                    KafkaResponses.json(response, version)
                            .findValues("partitionIndex")
                            .size(),
                    KafkaResponses.errors(response, version));
        }
    }

    /** A request, with its answer and the number of its store calls if nothing fails. */
    private record Trial(Case sent, int version, Response expected, int calls) {
        AbstractRequest request() {
            return sent.request(version);
        }

        boolean isRepeated(Response response) {
            Set<Errors> retried = ClientRetries.after(request());
            if (response.equals(Response.CLOSED)) {
                return retried.isEmpty();
            }
            Set<Errors> errors = unexpectedErrors(response);
            return (!errors.isEmpty() && retried.containsAll(errors)) || ClientRetries.awaitsCreation(sent, errors);
        }

        boolean isRightWhenRepeated(Response response) {
            return response.equals(expected)
                    || (ALREADY_DONE.containsKey(sent.api())
                            && !response.equals(Response.CLOSED)
                            && unexpectedErrors(response).isEmpty());
        }

        private Set<Errors> unexpectedErrors(Response response) {
            Set<Errors> errors = new HashSet<>(response.errors());
            errors.removeAll(expected.errors());
            errors.removeAll(ALREADY_DONE.getOrDefault(sent.api(), Set.of()));
            return errors;
        }
    }

    enum Fault {
        FAILED_CALL(Kind.OUTAGE, Loss.NO_EFFECT, false),
        LOST_REPLY(Kind.OUTAGE, Loss.LOST_REPLY, false),
        LOST_REPLY_THEN_OUTAGE(Kind.OUTAGE, Loss.LOST_REPLY, true),
        THROTTLING(Kind.THROTTLED, Loss.NO_EFFECT, true);

        private final Kind cause;
        private final Loss loss;
        private final boolean lasts;

        Fault(Kind cause, Loss loss, boolean lasts) {
            this.cause = cause;
            this.loss = loss;
            this.lasts = lasts;
        }

        /** Starts the fault at this store call, counted from now. */
        void injectAt(int number, FaultInjector faults) {
            AtomicInteger calls = new AtomicInteger();
            faults.withCause(cause).loseIf(_ -> {
                int current = calls.incrementAndGet();
                if (current == number) {
                    return Optional.of(loss);
                }
                return lasts && current > number ? Optional.of(Loss.NO_EFFECT) : Optional.empty();
            });
        }
    }

    /** Creates the resources once, and keeps their items. Their batches are so small that they are items too. */
    @BeforeAll
    static void createResources(@TempDir Path directory) throws Exception {
        certificates = new TestCertificates(directory);
        TestCertificates.Issued files = certificates.issue("server", TestCertificates.THIS_MACHINE);
        logins = new SecurityOptions(
                files.certificate(),
                files.key(),
                Optional.empty(),
                Optional.of(SecureServer.passwordOf(SecureServer.ADMIN)));
        try (Server first = new Server(EmbeddedStore.open(directory.resolve("data")))) {
            cases = new PermissionCases(ProtectedResources.create(first.client));
        }
        resources = AllItems.in(directory.resolve("data"));
    }

    @ParameterizedTest
    @EnumSource
    void newestRequestGetsTheRightAnswerOrIsRepeated(Fault fault) throws Exception {
        assertThat(wrongAnswers(fault, Case::lastVersion)).isEmpty();
    }

    @Test
    void oldestRequestGetsTheRightAnswerOrIsRepeated() throws Exception {
        assertThat(wrongAnswers(Fault.LOST_REPLY_THEN_OUTAGE, Case::firstVersion))
                .isEmpty();
    }

    private static List<String> wrongAnswers(Fault fault, ToIntFunction<Case> version) throws Exception {
        List<Trial> trials = withoutFaults(version);
        int reads = cases.reads().size();
        int mostCalls = trials.stream().mapToInt(Trial::calls).max().orElseThrow();
        assertThat(mostCalls).isPositive();

        List<String> wrong = new ArrayList<>();
        for (int number = 1; number <= mostCalls; number++) {
            try (Server server = Server.withResources()) {
                for (int i = 0; i < trials.size(); i++) {
                    Trial trial = trials.get(i);
                    // Each change is sent in every round, because the later ones need it.
                    if (i >= reads || number <= trial.calls()) {
                        String name = trial.sent() + ", call " + number + ": ";
                        server.check(trial, fault, number).ifPresent(problem -> wrong.add(name + problem));
                    }
                }
            }
        }
        return wrong;
    }

    private static List<Trial> withoutFaults(ToIntFunction<Case> version) throws Exception {
        List<Trial> trials = new ArrayList<>();
        try (Server server = Server.withResources()) {
            for (Case sent : cases.all()) {
                AbstractRequest request = sent.request(version.applyAsInt(sent));
                server.expireCaches();
                int before = server.faults.count();
                Response response = server.callWhile(
                        sent, request, last -> last.errors().stream().anyMatch(WHILE_LOADING::contains));
                assertThat(response).as("%s", sent).isNotEqualTo(Response.CLOSED);
                trials.add(new Trial(sent, version.applyAsInt(sent), response, server.faults.count() - before));
            }
        }
        return trials;
    }

    /** A server that has just started, so its first requests must load what they need. It never pauses for a store. */
    private static final class Server implements AutoCloseable {
        private final FaultInjector faults = new FaultInjector();
        private final ManualClock clock = ManualClock.atSystemTime();
        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final EmbeddedStore store;
        private final Security security;
        private final KafkaServer kafka;
        private RawClient client;

        Server(EmbeddedStore store) throws Exception {
            ItemStore items = new InterceptedItemStore(store.items(), faults);
            this.store = store;
            this.security = Security.start(logins, new AccessStore(items), SystemEnvironment.create());
            this.kafka = KafkaServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    new TestProcess(
                                    new InterceptedObjectStore(store.objects(), faults),
                                    items,
                                    new RuntimeEnvironment(clock, new SecureRandom(), _ -> {}, threads))
                            .services(),
                    TestServer.CLUSTER_ID,
                    SETTINGS,
                    Optional.of(security),
                    SystemEnvironment.create());
            this.client = connect();
        }

        static Server withResources() throws Exception {
            EmbeddedStore store = EmbeddedStore.inMemory();
            resources.forEach((key, item) -> store.items().put(key, item, List.of()));
            return new Server(store);
        }

        private RawClient connect() throws IOException {
            return RawClient.overTls(certificates, kafka.bootstrapServers()).logIn(SecureServer.ADMIN);
        }

        void expireCaches() {
            clock.advance(TopicCache.MAX_AGE.plusSeconds(1));
        }

        /** Sends a request with a fault, and then again as a client would. Describes a wrong answer. */
        Optional<String> check(Trial trial, Fault fault, int number) throws IOException {
            trial.sent().prepare(client);
            expireCaches();
            fault.injectAt(number, faults);
            Response first = call(trial.request());
            faults.heal();
            if (first.equals(trial.expected())) {
                return Optional.empty();
            }
            Response last = callWhile(trial.sent(), trial.request(), trial::isRepeated);
            if (!trial.isRepeated(first)) {
                return Optional.of(first + " instead of " + trial.expected());
            }
            return trial.isRightWhenRepeated(last)
                    ? Optional.empty()
                    : Optional.of("after " + first.errors() + ", " + last + " instead of " + trial.expected());
        }

        Response callWhile(Case sent, AbstractRequest request, Predicate<Response> isRepeated) throws IOException {
            long end = System.nanoTime() + ConditionWaiter.PATIENCE.toNanos();
            while (true) {
                sent.prepare(client);
                Response response = call(request);
                if (!isRepeated.test(response)) {
                    return response;
                }
                ProtectedResources.pause(end, sent + " after " + response);
            }
        }

        private Response call(AbstractRequest request) throws IOException {
            try {
                return Response.of(client.call(request), request.version());
            } catch (EOFException | SocketException | SSLException closed) {
                client.close();
                client = connect();
                return Response.CLOSED;
            }
        }

        @Override
        public void close() throws IOException {
            client.close();
            kafka.close();
            security.close();
            threads.shutdown();
            store.close();
        }
    }
}
