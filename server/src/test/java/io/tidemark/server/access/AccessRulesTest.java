package io.tidemark.server.access;

import static io.tidemark.server.access.SecureServer.allowing;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.tidemark.api.invocation.Permissions;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.maintenance.CapturedLogMessages;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // captures the log
final class AccessRulesTest {
    private static final AclBinding READS_ORDERS = allowing("app", READ, TOPIC, "orders");

    private final TestEnvironment env = new TestEnvironment(1);
    private final AccessStore elsewhere = new AccessStore(env.items());
    private final FaultInjector calls = new FaultInjector();
    private final AccessLog log = new AccessLog(env.clock());
    private final AccessRules rules =
            new AccessRules(new AccessStore(env.items(calls)), env.clock(), log, /* acceptsTokens= */ false);
    private final Permissions app = rules.of("app", InetAddress.getLoopbackAddress());

    @Test
    void ownChangeIsInForceAtOnce() {
        assertThat(app.allowsQuietly(READ, TOPIC, "orders")).isFalse();

        rules.change(store -> store.addAcls(List.of(READS_ORDERS)));

        assertThat(app.allowsQuietly(READ, TOPIC, "orders")).isTrue();
        assertThat(app.allowsQuietly(DESCRIBE, TOPIC, "orders")).isTrue();
        assertThat(app.allowsAny(READ, TOPIC)).isTrue();
        assertThat(app.allowsAny(WRITE, TOPIC)).isFalse();
        assertThat(app.allowsQuietly(READ, TOPIC, "salaries")).isFalse();
    }

    /** The characters sort before the wildcard, equal it, and come after it. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void eachAclAppliesToExactlyItsNamesWhateverTheyBeginWith() {
        List<String> names = Stream.of("", "$", "(", "*", "a", "~")
                .flatMap(first -> Stream.of("$", "(", "*", "a", "~").map(first::concat))
                .flatMap(name -> Stream.of(name, name + "1", name + "2"))
                .toList();
        for (PatternType type : List.of(PatternType.LITERAL, PatternType.PREFIXED)) {
            for (String granted : names) {
                List<AclBinding> acl = List.of(new AclBinding(
                        new ResourcePattern(GROUP, granted, type),
                        new AccessControlEntry("User:app", "*", READ, AclPermissionType.ALLOW)));
                rules.change(store -> store.addAcls(acl));

                // In Kafka's authorizer, the wildcard leaves out longer names that begin with it.
                Predicate<String> covers = type == PatternType.PREFIXED
                        ? name -> name.startsWith(granted)
                        : name -> name.equals(granted) || (granted.equals("*") && !name.startsWith("*"));
                assertThat(names.stream().filter(name -> app.allowsQuietly(READ, GROUP, name)))
                        .as("%s %s", type, granted)
                        .containsExactlyElementsOf(names.stream().filter(covers).toList());
                assertThat(app.allowsAny(READ, GROUP)).isTrue();
                assertThat(rules.acls(AclBindingFilter.ANY)).isEqualTo(acl);
                rules.change(store -> store.removeAcls(acl));
            }
        }
    }

    @Test
    void refreshWithoutAChangeReadsOneItem() {
        elsewhere.addAcls(List.of(READS_ORDERS));
        rules.refresh();
        assertThat(app.allowsQuietly(READ, TOPIC, "orders")).isTrue();
        int before = calls.count();

        rules.refresh();

        assertThat(calls.calls().subList(before, calls.count()))
                .extracting(StoreCall::kind)
                .containsExactly(StoreCall.CallType.GET);
    }

    @Test
    void changeOfAWriterThatStoppedHalfwayArrivesAfterAMinute() {
        rules.change(store -> store.addAcls(List.of(READS_ORDERS)));
        AccessStore stopping = new AccessStore(env.items(new FaultInjector().stopAfter(1)));
        assertThatThrownBy(() -> stopping.removeAcls(List.of(READS_ORDERS)))
                .isInstanceOf(StoreUnavailableException.class);

        env.passes(AccessRules.RELOAD_AFTER);
        rules.refresh();

        assertThat(app.allowsQuietly(READ, TOPIC, "orders")).isFalse();
    }

    @Test
    void removalFindsAnAclThatThisServerHasNotLoadedYet() {
        elsewhere.addAcls(List.of(READS_ORDERS));

        assertThat(rules.removeAcls("127.0.0.1", List.of(AclBindingFilter.ANY))).containsExactly(List.of(READS_ORDERS));
        assertThat(elsewhere.load().acls()).isEmpty();
    }

    @Test
    void serverThatCannotReadTheStoreForFiveMinutesAllowsNothingUntilItCan() {
        rules.change(store -> store.addAcls(List.of(READS_ORDERS)));
        rules.change(store -> store.putUser("app", Scram.credentialOf("secret")));
        calls.fail(_ -> true);

        env.passes(AccessRules.EXPIRE_AFTER.minusSeconds(1));
        assertThatThrownBy(rules::refresh).isInstanceOf(StoreUnavailableException.class);
        assertThat(app.allowsQuietly(READ, TOPIC, "orders")).isTrue();

        env.passes(Duration.ofSeconds(1));
        assertThatThrownBy(rules::refresh).isInstanceOf(StoreUnavailableException.class);
        assertThat(app.allowsQuietly(READ, TOPIC, "orders")).isFalse();
        assertThat(rules.credential("app")).isEmpty();
        assertThat(rules.isCurrent()).isFalse();

        calls.heal();
        rules.refresh();
        assertThat(app.allowsQuietly(READ, TOPIC, "orders")).isTrue();
        assertThat(rules.credential("app")).isPresent();
    }

    @Test
    void eachDenialIsCountedAndALimitedNumberIsLoggedOnOneLineEach() {
        PrometheusRegistry registry = new PrometheusRegistry();
        log.addMetricsTo(registry);
        try (CapturedLogMessages logged = new CapturedLogMessages()) {
            app.allowsQuietly(READ, TOPIC, "quiet");
            for (int i = 0; i < 100; i++) {
                app.allows(READ, TOPIC, "two\nlines");
            }
            env.passes(Duration.ofSeconds(1));
            app.allows(WRITE, TOPIC, "orders");

            assertThat(logged.lines(Level.WARNING))
                    .hasSize(AccessLog.MAX_LINES_PER_SECOND + 1)
                    .startsWith(
                            "WARNING denied READ on TOPIC \"two\\nlines\" to \"app\" from 127.0.0.1 on the http port")
                    .endsWith("WARNING denied WRITE on TOPIC \"orders\" to \"app\" from 127.0.0.1 on the"
                            + " http port (90 similar lines were suppressed)");
        }
        CounterSnapshot denials = (CounterSnapshot)
                registry.scrape(name -> name.startsWith("tidemark_denied")).get(0);
        assertThat(denials.getDataPoints())
                .extracting(point -> point.getLabels().get("port") + " " + point.getValue())
                .containsExactly("http 101.0", "kafka 0.0");
    }
}
