package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import io.tidemark.ArchitectureRules;
import io.tidemark.Exhaustive;
import io.tidemark.RepositoryFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the order of the packages of the server. Also checks that the server gets its time and
 * its threads from its environment.
 */
@Exhaustive
final class ServerArchitectureTest {
    private static final String SERVER = "io.tidemark.server";

    /** Each package may use only the packages that are before it in this list. */
    private static final List<String> ORDER = Stream.of(
                    "server.runtime",
                    "server.access",
                    "server.quota",
                    "server.http",
                    "server.cost",
                    "server.kafka.cluster",
                    "server.kafka.permission",
                    "server.kafka.network",
                    "server.kafka.records",
                    "server.kafka.transaction",
                    "server.kafka.admin",
                    "server.kafka.group",
                    "server.kafka",
                    "server.groups",
                    "server.overview",
                    "server")
            .map(name -> "io.tidemark." + name)
            .toList();

    /** What reads the system's clock, sleeps, sets a timer in real time, or creates a thread. */
    private static final List<String> SYSTEM = Stream.concat(
                    ArchitectureRules.SYSTEM_TIME.stream(),
                    Stream.of(
                            "io.tidemark.api.ProductionRuntimeEnvironment.create",
                            "io.tidemark.concurrent.DaemonThreadFactory.<init>",
                            "io.tidemark.concurrent.Scheduler.on",
                            "io.vertx.core.Vertx.setPeriodic",
                            "io.vertx.core.Vertx.setTimer",
                            "java.lang.Thread.<init>",
                            "java.time.LocalDate.now(java.time.ZoneId)",
                            "java.time.LocalDateTime.now(java.time.ZoneId)",
                            "java.time.LocalTime.now()",
                            "java.time.LocalTime.now(java.time.ZoneId)",
                            "java.time.OffsetDateTime.now(java.time.ZoneId)",
                            "java.time.ZonedDateTime.now(java.time.ZoneId)",
                            "java.util.Timer.<init>",
                            "java.util.concurrent.CompletableFuture.completeOnTimeout",
                            "java.util.concurrent.CompletableFuture.delayedExecutor",
                            "java.util.concurrent.CompletableFuture.orTimeout",
                            "java.util.concurrent.Executors.newCachedThreadPool()",
                            "java.util.concurrent.Executors.newFixedThreadPool(int)",
                            "java.util.concurrent.Executors.newScheduledThreadPool",
                            "java.util.concurrent.Executors.newSingleThreadExecutor()",
                            "java.util.concurrent.Executors.newSingleThreadScheduledExecutor",
                            "java.util.concurrent.ScheduledThreadPoolExecutor.<init>",
                            "org.apache.kafka.server.util.timer.SystemTimer.<init>"))
            .toList();

    /** The classes of the server that may use the system's time or create threads, each with the reason. */
    private static final Map<String, String> EXCEPTIONS = Map.of(
            SERVER + ".SystemEnvironment", "it is the environment of a real server",
            SERVER + ".http.HttpExchange", "its timer must run on the connection's thread of Vert.x",
            SERVER + ".http.HttpListener", "its stop waits for Vert.x, whose threads and timers run in real time",
            SERVER + ".kafka.group.EmbeddedGroupCoordinator", "Kafka's coordinator brings its own timer and threads");

    private static final JavaClasses CLASSES = ArchitectureRules.productionClasses(SERVER);

    @TempDir
    Path classes;

    @ParameterizedTest
    @MethodSource("rules")
    void productionCodeFollowsEachArchitectureRule(ArchRule rule) {
        rule.check(CLASSES);
    }

    @Test
    void importsFollowTheOrderOfPackages() throws IOException {
        assertThat(ArchitectureRules.importsOutOfOrder(ORDER, RepositoryFiles.java()))
                .isEmpty();
    }

    @Test
    void orderNamesExactlyThePackagesThatExist() {
        assertThat(CLASSES.stream().map(JavaClass::getPackageName).distinct())
                .containsExactlyInAnyOrderElementsOf(ORDER);
    }

    @Test
    void everyExceptionIsStillNeeded() {
        assertThat(ArchitectureRules.usersOf(SYSTEM, CLASSES)).containsAll(EXCEPTIONS.keySet());
    }

    @Test
    void useOfALaterPackageFailsARule() throws IOException {
        assertViolation(
                "package io.tidemark.server; public class Later {}",
                "package io.tidemark.server.http; class User { io.tidemark.server.Later used; }");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "System.nanoTime();",
                "java.util.function.LongSupplier clock = System::currentTimeMillis;",
                "java.util.concurrent.locks.LockSupport.parkNanos(1);",
                "Object time = org.apache.kafka.common.utils.Time.SYSTEM;",
                "java.util.concurrent.Executors.newSingleThreadScheduledExecutor();",
                "java.util.concurrent.Executors.newFixedThreadPool(2);",
                "java.time.ZonedDateTime.now(java.time.ZoneOffset.UTC);",
                "java.util.concurrent.ThreadFactory threads = Thread::new;"
            })
    void useOfTheSystemsTimeOrThreadsFailsARule(String statement) throws IOException {
        assertViolation(
                "package org.apache.kafka.common.utils; public class Time { public static Time SYSTEM; }",
                "package io.tidemark.server.kafka; class User { void run() { %s } }".formatted(statement));
    }

    static List<ArchRule> rules() {
        List<ArchRule> rules = new ArrayList<>(ArchitectureRules.inOrder(ORDER));
        rules.add(ArchitectureRules.banAccess(SERVER, SYSTEM, EXCEPTIONS.keySet())
                .because("tests must not wait in real time: pass the ServerEnvironment to the constructor"));
        return rules;
    }

    private void assertViolation(String... sources) throws IOException {
        JavaClasses sample = ArchitectureRules.compile(List.of(sources), classes);
        assertThat(rules()).anyMatch(rule -> rule.evaluate(sample).hasViolation());
    }
}
