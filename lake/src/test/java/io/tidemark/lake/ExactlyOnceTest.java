package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.lake.Steps.Step;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TableProgress;
import io.tidemark.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lets a fault hit each step of a run. The table must be readable at once, without a row twice, and exact after the
 * next run. The quick form takes only the first step of some kinds between two commits.
 */
@Exhaustive
class ExactlyOnceTest {
    @RegisterExtension
    static final SilencedLogger QUIET = SilencedLogger.of("io.tidemark.lake");

    @RegisterExtension
    static final SilencedLogger QUIET_ICEBERG = SilencedLogger.of("org.apache.iceberg");

    private static final boolean THOROUGH = Boolean.getBoolean("tidemark.thorough");

    private static final String EXPIRED = "expired";

    /** With more records, a run reads the partitions in another order, and so has other steps. */
    private static final int RECORDS_WITH_SCHEMAS = 7;

    /** The tests share these, because they take long to build. Rivals only add records to their logs. */
    private static final Map<Scenario, Start> STARTS = new EnumMap<>(Scenario.class);

    @TempDir
    private static Path folder;

    @SuppressWarnings("NullAway.Init")
    private LakeFixture lake;

    private int failedRuns;

    enum Scenario {
        /** The run creates the table. */
        FIRST_RUN,
        /** The run adds a column, appends, expires snapshots, merges and sweeps. */
        UPKEEP,
        /** The run registers a lost table, and copies a batch in which the schema changes. */
        SCHEMAS,
        /** The run drops a file of expired rows, rewrites another, and appends. */
        EXPIRY
    }

    /**
     * The state before the run.
     *
     * @param saved a copy of the tables
     * @param steps the steps of the run without a fault
     */
    private record Start(LakeFixture lake, Path saved, TableProgress reported, List<String> rows, List<Step> steps) {}

    @ParameterizedTest
    @EnumSource
    void stopBeforeEachStep(Scenario scenario) throws IOException {
        // A stop before a read leaves the same files as a stop before the next write.
        forEachStep(scenario, step -> THOROUGH || step.isWrite(), chosen -> new Steps() {
            @Override
            <T> T handle(int number, Step step, Supplier<T> action) {
                if (number >= chosen) {
                    throw new IllegalStateException("the process has stopped");
                }
                return action.get();
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void lostReplyOfEachStep(Scenario scenario) throws IOException {
        forEachStep(scenario, step -> THOROUGH || step.name().equals("commit"), chosen -> new Steps() {
            @Override
            <T> T handle(int number, Step step, Supplier<T> action) {
                T result = action.get();
                if (number == chosen) {
                    throw new CommitStateUnknownException(new IOException("the reply is lost"));
                }
                return result;
            }
        });
    }

    /** A client that repeats a conditional write after a lost reply gets a conflict with itself. */
    @ParameterizedTest
    @EnumSource
    void eachCommitIsAppliedButReportedAsAConflict(Scenario scenario) throws IOException {
        forEachStep(scenario, step -> step.name().equals("commit"), chosen -> new Steps() {
            @Override
            <T> T handle(int number, Step step, Supplier<T> action) {
                if (number == chosen) {
                    assertThat(action.get()).isEqualTo(true);
                }
                return action.get();
            }
        });
        assertThat(failedRuns).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void rivalRunsBeforeEachStep(Scenario scenario) throws IOException {
        Set<String> decisive = Set.of("commit", "read current", "list", "read data", "write manifest list");
        forEachStep(
                scenario,
                step -> THOROUGH || decisive.contains(step.name()),
                chosen -> before(chosen, () -> {
                    lake.append(1, "{\"id\":-1}");
                    assertThat(lake.run().failedTables()).isEmpty();
                }));
        assertThat(failedRuns).isZero();
    }

    /** This rival leaves the upkeep undone, so the first process can still commit its merge. */
    @Test
    void rivalOnlyCopiesBeforeEachStep() throws IOException {
        forEachStep(
                Scenario.UPKEEP,
                step -> THOROUGH || step.name().equals("commit"),
                chosen -> before(chosen, () -> {
                    lake.append(1, "{\"id\":-1}");
                    AtomicInteger checks = new AtomicInteger();
                    lake.process(Lake.Limits.DEFAULT).run(() -> checks.getAndIncrement() == 0);
                }));
        assertThat(failedRuns).isZero();
    }

    private static Steps before(int chosen, Runnable rival) {
        return new Steps() {
            @Override
            <T> T handle(int number, Step step, Supplier<T> action) {
                if (number == chosen) {
                    rival.run();
                }
                return action.get();
            }
        };
    }

    private void forEachStep(Scenario scenario, Predicate<Step> isWanted, IntFunction<Steps> faults)
            throws IOException {
        int tried = 0;
        for (int number = 0; number < startOf(scenario).steps().size(); number++) {
            Start start = startOf(scenario);
            List<Step> steps = start.steps();
            if (!isWanted.test(steps.get(number)) || !(THOROUGH || isFirstOfItsKind(steps, number))) {
                continue;
            }
            tried++;
            String where = "step " + number + ": " + steps.get(number).name();
            lake = start.lake();
            restore(start.saved());
            lake.log.tables().report(lake.log.tables().list().get(0), start.reported());
            Steps faulty = faults.apply(number);
            try {
                failedRuns +=
                        lake.process(faulty).run(() -> true).failedTables().size();
            } catch (IllegalStateException | CommitStateUnknownException _) {
                assertThat(steps.get(number).name())
                        .as("only the list of jobs fails a run")
                        .startsWith("store");
                failedRuns++;
            }
            assertThat(faulty.seen).as(where).hasSizeGreaterThan(number);
            if (lake.exists()) {
                assertThat(lake.copied())
                        .as(where)
                        .doesNotHaveDuplicates()
                        .filteredOn(row -> !row.endsWith(EXPIRED))
                        .isSubsetOf(lake.expected)
                        .containsAll(start.rows());
            }

            // This run also sweeps what the fault has left.
            lake.ageFiles();
            assertThat(lake.run().failedTables()).as(where).isEmpty();
            lake.assertExact(where);
            assertThat(lake.liveFiles()).as(where).hasSizeLessThan(10);
            assertThat(Files.readString(lake.root.resolve("orders/view.sql")))
                    .as(where)
                    .contains(lake.liveFiles().stream().map(DataFile::location).toList());
        }
        assertThat(tried).isPositive();
    }

    /** Starts anew before the rivals' records make the run's file too large to be merged with the others. */
    private Start startOf(Scenario scenario) throws IOException {
        if (!STARTS.containsKey(scenario)
                || STARTS.get(scenario).lake().expected.size()
                        > (scenario == Scenario.SCHEMAS ? RECORDS_WITH_SCHEMAS : 100)) {
            STARTS.put(scenario, prepare(scenario));
        }
        return STARTS.get(scenario);
    }

    private static boolean isFirstOfItsKind(List<Step> steps, int number) {
        int since = steps.subList(0, number).lastIndexOf(new Step("commit", true)) + 1;
        return !steps.subList(since, number).contains(steps.get(number));
    }

    private Start prepare(Scenario scenario) throws IOException {
        lake = new LakeFixture(Files.createTempDirectory(folder, scenario.name()));
        List<String> rowsBefore = List.of();
        lake.create(ORDERS, 2, "id long");
        switch (scenario) {
            case Scenario.UPKEEP -> {
                // Leaves nine small files and 24 snapshots.
                for (int i = 0; i < 27; i++) {
                    lake.append(i % 2, "{\"id\":" + i + "}");
                    lake.run();
                }
                rowsBefore = lake.copied();
                lake.ageFiles();
                lake.declare("id long, city string");
            }
            case Scenario.SCHEMAS -> rowsBefore = prepareSchemas();
            case Scenario.EXPIRY -> rowsBefore = prepareExpiry();
            default -> {}
        }
        lake.append(0, "{\"id\":100}", "{\"id\":101}");
        lake.begin(1, "aborted").accept(false);
        lake.begin(1, "{\"id\":102}").accept(true);
        // Registers the table, so that each try begins with the same steps.
        assertThat(lake.log.tables().jobs()).hasSize(1);
        Path saved = Path.of(lake.root + "-saved");
        LakeFixture.copy(lake.root, saved);
        return new Start(lake, saved, lake.progress(ORDERS), rowsBefore, stepsWithoutFault(scenario));
    }

    private List<String> prepareSchemas() throws IOException {
        lake.append(0, "{}");
        lake.run();
        List<String> rows = lake.copied();
        Files.delete(lake.root.resolve("orders/current"));
        lake.set(TopicConfig.TABLE_SCHEMA, "true");
        String value = lake.register(SchemaType.JSON, "{\"properties\":{\"a\":{}}}")
                .apply("{\"a\":1}")
                .utf8();
        lake.append(0, "{}", value, value);
        return rows;
    }

    private List<String> prepareExpiry() {
        lake.append(ORDERS, 0, List.of(LakeFixture.record(0, EXPIRED)));
        lake.run();
        lake.append(ORDERS, 0, List.of(LakeFixture.record(0, EXPIRED)));
        lake.append(0, "{}");
        lake.run();
        lake.set(TopicConfig.TABLE_RETENTION_MS, Long.toString(lake.clock.millis() / 2));
        return List.copyOf(lake.expected);
    }

    private List<Step> stepsWithoutFault(Scenario scenario) {
        Steps steps = new Steps();
        lake.process(steps).run(() -> true);
        List<String> names = steps.seen.stream().map(Step::name).toList();
        assertThat(names)
                .filteredOn("commit"::equals)
                .hasSize(
                        switch (scenario) {
                            case FIRST_RUN -> 2;
                            case UPKEEP, EXPIRY -> 3;
                            case SCHEMAS -> 4;
                        });
        if (scenario == Scenario.UPKEEP) {
            assertThat(names).containsSubsequence("delete manifest list", "read data", "commit", "list", "delete data");
        }
        return steps.seen;
    }

    private void restore(Path saved) throws IOException {
        lake.catalog().files().deletePrefix(lake.root + "/");
        LakeFixture.copy(saved, lake.root);
    }

    @Test
    void stopBeforeEachStepOfADrop() {
        lake = new LakeFixture(folder.resolve("dropped"));
        for (int chosen = 0; ; chosen++) {
            String topic = "topic" + chosen;
            lake.create(topic, 1, "");
            lake.append(topic, 0, List.of(LakeFixture.record(1, "x")));
            lake.run();
            lake.drop(topic);
            AtomicInteger writesLeft = new AtomicInteger(chosen);
            LakeReport report = lake.process(new Steps() {
                        @Override
                        <T> T handle(int number, Step step, Supplier<T> action) {
                            if (step.isWrite() && writesLeft.getAndDecrement() <= 0) {
                                throw new IllegalStateException("the process has stopped");
                            }
                            return action.get();
                        }
                    })
                    .run(() -> true);
            TableOperations table = lake.catalog().open(topic);
            if (table.current() != null) {
                List<Object> rows = new ArrayList<>();
                LakeFixture.forEachRow(new BaseTable(table, topic), rows::add);
                assertThat(rows).hasSize(1);
            }

            lake.run();
            assertThat(lake.root).isEmptyDirectory();
            assertThat(lake.log.tables().jobs()).isEmpty();
            if (report.failedTables().isEmpty()) {
                assertThat(chosen).isGreaterThan(5);
                return;
            }
        }
    }
}
