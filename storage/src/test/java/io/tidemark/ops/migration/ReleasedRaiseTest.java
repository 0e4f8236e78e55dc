package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.layout.StoreLayout;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.ops.copy.LogCopy;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.embedded.DirectoryContent;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the stored samples of the layouts 2 to 4 without a migration. */
class ReleasedRaiseTest {
    @TempDir
    Path directory;

    @Test
    void readersOfLayout2WriteNothing() throws IOException {
        readersWriteNothing("0.2.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"})
    @Exhaustive
    void readersWriteNothing(String release) throws IOException {
        ReleasedSample sample = sample(release, directory);
        try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
            FaultInjector calls = new FaultInjector();

            new MigratedSample(
                            sample,
                            new InterceptedObjectStore(store.objects(), calls),
                            new InterceptedItemStore(store.items(), calls))
                    .assertAnswersLikeItsRelease();

            assertThat(calls.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
        }
    }

    /** The next process gets the files as {@code kill -9} leaves them. */
    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"})
    @Exhaustive
    void sampleOpensWholeAfterAKillAtEachWriteOfTheRaise(String release) throws IOException {
        List<Integer> writes = writesOfTheRaise(release);
        assertThat(writes).hasSize(2);
        for (int write : writes) {
            for (Stop stop : Stop.values()) {
                ReleasedSample sample = sample(release, directory.resolve(write + "-" + stop));
                Path left = directory.resolve("left-" + write + "-" + stop);
                try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
                    assertThatThrownBy(() -> firstWrite(store, new FaultInjector().stopAt(write, stop)))
                            .isInstanceOf(StoreUnavailableException.class);
                    DirectoryContent.of(sample.data()).writeTo(left);
                }
                try (EmbeddedStore store = EmbeddedStore.open(left)) {
                    MigratedSample opened = new MigratedSample(sample, store.objects(), store.items());
                    opened.assertAnswersLikeItsRelease();
                    opened.assertWorkGoesOn();
                    assertRaised(store.items());
                    opened.assertMaintenanceGoesOn();
                }
            }
        }
    }

    private List<Integer> writesOfTheRaise(String release) throws IOException {
        FaultInjector calls = new FaultInjector();
        try (EmbeddedStore store =
                EmbeddedStore.open(sample(release, directory.resolve("whole")).data())) {
            firstWrite(store, calls);
        }
        return IntStream.range(1, calls.count())
                .filter(number -> calls.calls().get(number - 1).isWrite())
                .boxed()
                .toList();
    }

    private static void firstWrite(EmbeddedStore store, FaultInjector calls) {
        LayoutRaisingItemStore.of(new InterceptedItemStore(store.items(), calls))
                .delete(new ItemKey("G", "none"), List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "0.3.0", "0.7.0"})
    @Exhaustive
    void erasureAsTheFirstWriteRemovesAKeyFromAHalfCompactedTopic(String release) throws IOException {
        ReleasedSample sample = sample(release, directory);
        try (EmbeddedStore store = EmbeddedStore.open(sample.data())) {
            ManualClock clock = sample.clock();
            TestProcess log = new TestProcess(store.objects(), store.items(), environment(clock));
            List<StoredRecord> before = prices(log);
            Bytes key = before.get(0).key().orElseThrow();

            JavaApi.value(log.erasures()
                    .erase(new TopicPartition(new TopicName(SampleWriter.PRICES), 0), key, RequestDeadline.NONE));
            assertRaised(store.items());
            for (int day = 0; day < 4; day++) {
                clock.advance(Duration.ofHours(25));
                assertThat(log.maintain(MaintenanceRequest.due(Duration.ofMinutes(10)))
                                .failed())
                        .isEmpty();
            }

            assertThat(prices(log).stream().map(StoredRecord::key))
                    .containsExactlyInAnyOrderElementsOf(before.stream()
                            .map(StoredRecord::key)
                            .distinct()
                            .filter(other -> !other.equals(Optional.of(key)))
                            .toList());
        }
    }

    private static List<StoredRecord> prices(TestProcess log) {
        return new JavaApi(log)
                .fetch(SampleWriter.PRICES, 0, 0, false).batches().stream()
                        .flatMap(bytes -> StoredBatch.at(0, Bytes.wrap(bytes)).records().stream())
                        .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "0.3.0"})
    @Exhaustive
    void copyRaisesItsTargetAndLeavesItsSource(String release) throws IOException {
        ReleasedSample sample = sample(release, directory);
        try (EmbeddedStore source = EmbeddedStore.open(sample.data());
                EmbeddedStore target = EmbeddedStore.inMemory()) {
            FaultInjector reads = new FaultInjector();

            LogCopy.Summary summary = new LogCopy(
                            new LogCopy.Stores(source.objects(), new InterceptedItemStore(source.items(), reads), ""),
                            new LogCopy.Stores(target.objects(), target.items(), ""),
                            environment(sample.clock()),
                            (_, _) -> _ -> {})
                    .run(true, _ -> {});

            assertThat(summary.audit().findings()).isEmpty();
            assertThat(reads.calls()).noneMatch(StoreCall::isWrite);
            assertThat(StoreLayout.read(target.items())).isEqualTo(5);
            MigratedSample copied = new MigratedSample(sample, target.objects(), target.items());
            copied.assertWorkGoesOn();
            copied.assertMaintenanceGoesOn();
        }
    }

    @Test
    void layout1RefusesEachWriteAndIsNotRaised() throws IOException {
        ReleasedSample sample = ReleasedSample.stopped(1, directory);
        try (EmbeddedStore store = EmbeddedStore.openAndUpgrade(sample.data(), _ -> {})) {
            TestProcess log = new TestProcess(store.objects(), store.items(), environment(sample.clock()));

            assertThatThrownBy(() -> log.topics().create(new NewTopic("new", Optional.empty(), Map.of())))
                    .hasMessageContaining("run `tidemark migrate`");

            assertThat(store.items().get(StoreLayout.key())).isEmpty();
        }
    }

    private static void assertRaised(ItemStore items) {
        assertThat(StoreLayout.read(items)).isEqualTo(5);
        assertThat(items.get(OrphanSweepCursor.key()).orElseThrow().attribute("v"))
                .contains(ItemValue.of(5));
    }

    private static RuntimeEnvironment environment(Clock clock) {
        return new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run);
    }

    private static ReleasedSample sample(String release, Path into) throws IOException {
        return switch (release) {
            case "0.2.0" -> ReleasedSample.stopped(2, into);
            case "0.3.0" -> ReleasedSample.stopped(3, into);
            default -> ReleasedSample.ofRelease(release, into);
        };
    }
}
