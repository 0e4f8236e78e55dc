package io.tidemark;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that each module, and each package of storage, uses only what it may use. Also checks that production classes
 * of storage do not read the clock, use random numbers or sleep.
 */
@Exhaustive
class ArchitectureTest {
    private static final String ROOT = "io.tidemark";

    private static final List<String> LOG =
            packages("common concurrent record topic producer registry.subject queue.group store store.retry layout"
                    + " partition partition.keyindex transaction produce.pacing produce log delivery.subscription"
                    + " admin table sweep maintenance.compaction maintenance");
    private static final List<String> ADAPTERS = packages("store.aws store.embedded store.metered");
    private static final List<String> USED_BY_ADAPTERS = packages("common concurrent record store store.retry");
    private static final List<String> BUILT_ON_THE_LOG =
            packages("range cluster cluster.cost cluster.access registry delivery queue queue.function");
    private static final List<String> TOOLS_OF_OPERATORS = packages("ops.migration ops.audit ops.copy ops.repair");

    /**
     * Each package may use only the packages that are before it in this list, so the log uses no other tier. The root
     * package may use all of them. No package may use the root package or an adapter. A name does not include the
     * subpackages: each has its own place, which can be in another tier.
     */
    private static final List<String> ORDER = Stream.of(LOG, BUILT_ON_THE_LOG, TOOLS_OF_OPERATORS)
            .flatMap(List::stream)
            .toList();

    /** Production classes that may read the clock, use random numbers or sleep. Maps each class name to the reason. */
    private static final Map<String, String> UNPREDICTABLE_BY_DESIGN = Map.of(
            ROOT + ".store.aws.ThreadSleeper",
            "AWS runs in real time, and no simulation uses its adapter",
            ROOT + ".concurrent.ThreadCpuClock",
            "a test of a limit gives CpuLimit its own clock");

    /** Methods that read the clock, sleep or use random numbers. */
    private static final List<String> UNPREDICTABLE = Stream.concat(
                    ArchitectureRules.SYSTEM_TIME.stream(),
                    Stream.of(
                            "java.lang.Math.random",
                            "java.security.SecureRandom.<init>",
                            "java.util.Random.<init>",
                            "java.util.SplittableRandom.<init>",
                            "java.util.UUID.randomUUID",
                            "java.util.concurrent.ThreadLocalRandom.current",
                            "org.apache.kafka.common.Uuid.randomUuid"))
            .toList();

    private static final JavaClasses STORAGE = ArchitectureRules.productionClasses(ROOT);

    @TempDir
    Path classes;

    @ParameterizedTest
    @MethodSource("rules")
    void productionCodeFollowsEachArchitectureRule(ArchRule rule) {
        rule.check(STORAGE);
    }

    @Test
    void importsFollowTheOrderOfPackages() throws IOException {
        assertThat(ArchitectureRules.importsOutOfOrder(orderWithRoot(), RepositoryFiles.java()))
                .isEmpty();
    }

    @Test
    void eachPackageBelongsToOneTier() {
        assertThat(STORAGE.stream()
                        .map(type -> type.getPackageName().replaceFirst("(\\.store\\.\\w+)\\..*", "$1"))
                        .filter(name -> !name.equals(ROOT))
                        .distinct())
                .as("the packages of storage; put a new one into a list of this test, and into storage/README.md")
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(ORDER.stream(), ADAPTERS.stream()).toList());
    }

    @Test
    void readmeShowsTheTiers() throws IOException {
        String readme = Files.readString(RepositoryFiles.ROOT.resolve("storage/README.md"));

        assertThat(Stream.of(readme.split("\n## ")).skip(1))
                .map(section -> section.lines()
                        .filter(line -> line.startsWith("| `"))
                        .map(row -> ROOT + "." + row.split("`", -1)[1])
                        .toList())
                .as("the tables in storage/README.md")
                .containsExactly(LOG, ADAPTERS, BUILT_ON_THE_LOG, TOOLS_OF_OPERATORS);
    }

    @Test
    void importOfAConstantFromALaterPackageIsOutOfOrder() {
        Map<String, String> sources = Map.of(
                "m/src/main/A.java", "package a;\nimport static b.B.LIMIT;",
                "m/src/main/B.java", "package b;\nimport a.A;",
                "m/src/test/ATest.java", "package a;\nimport b.B;");

        assertThat(ArchitectureRules.importsOutOfOrder(List.of("a", "b"), sources))
                .containsExactly("m/src/main/A.java imports b");
    }

    @Test
    void modulesUseOnlyTheLibrariesAndModulesOfTheirJob() throws IOException {
        assertThat(ModuleRules.violations(RepositoryFiles.java())).isEmpty();
    }

    @Test
    void eachPackageOfMainCodeIsNullMarked() throws IOException {
        Map<String, String> sources = RepositoryFiles.java();

        assertThat(sources.keySet())
                .filteredOn(path -> path.contains("/src/main/java/"))
                .map(path -> path.replaceFirst("[^/]+$", "package-info.java"))
                .isNotEmpty()
                .allMatch(path -> sources.getOrDefault(path, "").contains("@NullMarked"));
    }

    @ParameterizedTest
    @CsvSource({
        "api, api, com.amazonaws.services.lambda.runtime.Context",
        "api, api, io.vertx.core.Vertx",
        "api, api, io.quarkus.runtime.Startup",
        "functions, functions, io.vertx.core.Vertx",
        "cli, cli/load, io.tidemark.TidemarkServices",
        "cli, cli/load, io.tidemark.server.LocalServer",
        "cli, cli/load, io.tidemark.store.ItemStore",
        "cli, cli/load, software.amazon.awssdk.services.s3.S3Client",
        "cli, cli/input, io.tidemark.cli.client.ApiClient",
        "server, server, com.amazonaws.services.lambda.runtime.Context",
        "cli, cli, software.amazon.awssdk.services.lambda.LambdaClient",
        "server, server, picocli.CommandLine",
        "server, server, io.tidemark.cli.Main",
        "benchmarks, benchmarks, io.tidemark.functions.FetchHandler"
    })
    void forbiddenTypeFailsAModuleRuleInMainCodeOnly(String module, String folder, String type) {
        String main = "%s/src/main/java/io/tidemark/%s/A.java".formatted(module, folder);

        assertThat(ModuleRules.violations(Map.of(main, "import " + type + ";")))
                .containsExactly(main + " uses " + type);
        assertThat(ModuleRules.violations(Map.of(main.replace("/main/", "/test/"), "import " + type + ";")))
                .isEmpty();
    }

    @Test
    void everyClassExemptFromTheClockAndRandomnessRuleExists() {
        assertThat(UNPREDICTABLE_BY_DESIGN.keySet()).allSatisfy(name -> Class.forName(name));
    }

    @ParameterizedTest
    @MethodSource("violations")
    void sampleCodeWithAViolationFailsAnArchitectureRule(List<String> sources) throws IOException {
        JavaClasses violation = compile(sources);
        assertThat(rules())
                .filteredOn(rule -> rule.evaluate(violation).hasViolation())
                .isNotEmpty();
    }

    @Test
    void architectureRulesAcceptAllowedDependencies() throws IOException {
        JavaClasses allowed = compile(List.of(
                "package org.apache.kafka.any; public class K {}",
                "package software.amazon.any; public class S {}",
                "package io.tidemark.record; public class R { org.apache.kafka.any.K k; }",
                "package io.tidemark.store; public interface P { io.tidemark.record.R r(); }",
                "package io.tidemark.store.aws; class A { io.tidemark.store.P p; software.amazon.any.S s; }",
                "package io.tidemark.queue.group; public class G {}",
                "package io.tidemark.log; public class L { io.tidemark.store.P p; io.tidemark.queue.group.G g; }",
                "package io.tidemark.queue; public class Q { io.tidemark.queue.group.G g; io.tidemark.log.L l; }",
                "package io.tidemark.queue.function; class C { io.tidemark.queue.Q q; }",
                "package io.tidemark.cluster.access; class U { org.apache.kafka.any.K k; }",
                "package io.tidemark; class F { io.tidemark.log.L l; Object o = java.time.Instant.now("
                        + "java.time.Clock.fixed(java.time.Instant.EPOCH, java.time.ZoneOffset.UTC)); }"));
        assertThat(rules()).noneMatch(rule -> rule.evaluate(allowed).hasViolation());
    }

    static List<List<String>> violations() {
        return List.of(
                List.of("package io.tidemark.ops.audit; public class A {}", use("log", "io.tidemark.ops.audit.A")),
                List.of("package io.tidemark.queue; public class Q {}", use("maintenance", "io.tidemark.queue.Q")),
                List.of("package io.tidemark.queue; public class Q {}", use("queue.group", "io.tidemark.queue.Q")),
                List.of("package io.tidemark.log; public class L {}", use("queue.group", "io.tidemark.log.L")),
                List.of(
                        "package io.tidemark.queue.function; public class C {}",
                        use("queue", "io.tidemark.queue.function.C")),
                List.of("package org.apache.kafka.any; public class K {}", use("cluster", "org.apache.kafka.any.K")),
                List.of("package io.tidemark.range; public class R {}", use("sweep", "io.tidemark.range.R")),
                List.of("package io.tidemark; public class F {}", use("ops.audit", "io.tidemark.F")),
                List.of("package io.tidemark.store.aws; public class S {}", use("log", "io.tidemark.store.aws.S")),
                List.of(
                        "package io.tidemark.store.embedded; public class E {}",
                        "package io.tidemark; class F { io.tidemark.store.embedded.E e; }"),
                List.of(
                        "package io.tidemark.store.embedded.objects; public class E {}",
                        use("log", "io.tidemark.store.embedded.objects.E")),
                List.of("package io.tidemark.topic; public class T {}", use("store.metered", "io.tidemark.topic.T")),
                List.of("package software.amazon.any; public class S {}", use("store", "software.amazon.any.S")),
                List.of("package io.quarkus.any; public class Q {}", use("log", "io.quarkus.any.Q")),
                List.of("package jakarta.any; public class J {}", use("log", "jakarta.any.J")),
                List.of("package com.fasterxml.any; public class J {}", use("admin", "com.fasterxml.any.J")),
                List.of("package org.apache.kafka.any; public class K {}", use("topic", "org.apache.kafka.any.K")),
                List.of(run("Object o = java.time.Instant.now();")),
                List.of(run("java.util.function.Supplier<Object> s = java.time.Instant::now;")),
                List.of(run("Object o = java.time.Clock.systemUTC();")),
                List.of(run("Object o = new java.util.Random(7);")),
                List.of(run("java.util.concurrent.TimeUnit.SECONDS.sleep(1);")));
    }

    static List<ArchRule> rules() {
        List<ArchRule> rules = new ArrayList<>(ArchitectureRules.inOrder(orderWithRoot()));
        for (String adapter : ADAPTERS) {
            List<String> others = Stream.of(ORDER, ADAPTERS, List.of(ROOT))
                    .flatMap(List::stream)
                    .filter(name -> !name.equals(adapter) && !USED_BY_ADAPTERS.contains(name))
                    .toList();
            rules.add(ArchitectureRules.ban(adapter + "..", others));
            rules.add(banOutside(adapter + "..", adapter + ".."));
        }
        rules.add(banOutside(ROOT + ".store.aws", "software.amazon.."));
        // Kafka's classes read batches, and describe users and ACLs. The log itself knows none of them.
        rules.add(noClasses()
                .that()
                .resideInAPackage(ROOT + "..")
                .and()
                .resideOutsideOfPackages(ROOT + ".record", ROOT + ".cluster.access")
                .and()
                .haveNameNotMatching(ROOT + "\\.layout\\.(User|Acl)Item")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.kafka..")
                .allowEmptyShould(true));
        rules.add(banOutside("nowhere", "io.quarkus..", "jakarta..", "com.fasterxml.."));
        rules.add(slices().matching(ROOT + ".(**)").should().beFreeOfCycles().allowEmptyShould(true));
        rules.add(ArchitectureRules.banAccess(ROOT, UNPREDICTABLE, UNPREDICTABLE_BY_DESIGN.keySet())
                .because("a test with a seed must be repeatable: pass the clock, random source or sleeper to the"
                        + " constructor"));
        return rules;
    }

    private static List<String> packages(String names) {
        return Stream.of(names.split(" ")).map(name -> ROOT + "." + name).toList();
    }

    private static List<String> orderWithRoot() {
        return Stream.concat(ORDER.stream(), Stream.of(ROOT)).toList();
    }

    private static ArchRule banOutside(String user, String... used) {
        return noClasses()
                .that()
                .resideOutsideOfPackage(user)
                .and()
                .resideInAPackage(ROOT + "..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(used)
                .allowEmptyShould(true);
    }

    private static String use(String name, String used) {
        return "package io.tidemark.%s; class User { %s used; }".formatted(name, used);
    }

    private static String run(String statement) {
        return "package io.tidemark.log; class Run { void run() throws Exception { %s } }".formatted(statement);
    }

    private JavaClasses compile(List<String> sources) throws IOException {
        return ArchitectureRules.compile(sources, classes);
    }
}
