package io.tidemark.ops.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.simulation.ManualClock;
import io.tidemark.store.Backups;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableRestoreTest {
    private static final Instant NOW = Instant.parse("2026-11-30T10:00:00Z");

    private final ManualClock clock = new ManualClock(NOW.toEpochMilli());
    private final List<TableRestore.Wait> waits = new ArrayList<>();
    private final SlowBackups backups = new SlowBackups();

    /** Has the delays of DynamoDB, which no emulator has. */
    private final class SlowBackups implements Backups {
        final List<Instant> requests = new ArrayList<>();
        boolean isEnabled = true;
        Duration restoreTime = Duration.ofMinutes(1);

        @Override
        public Optional<Window> window() {
            if (!isEnabled) {
                return Optional.empty();
            }
            Instant now = clock.instant();
            return Optional.of(new Window(now.minus(Duration.ofDays(35)).plusMillis(1), now.minusSeconds(300)));
        }

        @Override
        public TableState stateOf(String table) {
            if (requests.isEmpty()) {
                return TableState.MISSING;
            }
            return clock.instant().isBefore(requests.get(0).plus(restoreTime)) ? TableState.CHANGING : TableState.READY;
        }

        @Override
        public void beginRestore(String newTable, Instant time) {
            assertThat(time).isBeforeOrEqualTo(window().orElseThrow().latest());
            requests.add(clock.instant());
        }

        @Override
        public Optional<Long> removeDeleteMarkers(String prefix, Instant since, LongConsumer progress) {
            throw new AssertionError("the restore of a table must not change the bucket");
        }
    }

    private void restore(Duration ago) {
        new TableRestore("log", "restored", NOW.minus(ago))
                .run(backups, new RuntimeEnvironment(clock, new Random(1), clock::advance, Runnable::run), waits::add);
    }

    @Test
    void timeInTheLastMinutesWaitsForTheBackupsAndThenForTheTable() {
        restore(Duration.ofMinutes(1));

        assertThat(backups.requests).containsExactly(NOW.plusSeconds(240));
        assertThat(waits).hasSize(150).startsWith(TableRestore.Wait.BACKUP).endsWith(TableRestore.Wait.TABLE);
    }

    @Test
    void secondRunWaitsForTheTableOfTheFirstAlthoughItsTimeHasLeftTheWindow() {
        backups.requests.add(NOW);

        restore(Duration.ofDays(36));

        assertThat(backups.requests).hasSize(1);
        assertThat(waits).hasSize(30);
    }

    @ParameterizedTest
    @CsvSource({"P35D, before the oldest backup", "-PT1S, in the future"})
    void impossibleTimeIsRefusedWithThePossibleOnes(Duration ago, String reason) {
        assertThatThrownBy(() -> restore(ago))
                .hasMessageContainingAll(reason, "from 2026-10-26T10:00:01Z to 2026-11-30T10:00:00Z");
        assertThat(backups.requests).isEmpty();
    }

    @Test
    void tableWithoutBackupsIsRefused() {
        backups.isEnabled = false;

        assertThatThrownBy(() -> restore(Duration.ofHours(1)))
                .hasMessageContaining("does not have point-in-time recovery enabled");
    }

    @Test
    void waitEndsWithThePause() {
        backups.restoreTime = Duration.ofDays(4);

        assertThatThrownBy(() -> restore(Duration.ofHours(1))).hasMessageContaining("Run the command again");
        assertThat(clock.instant()).isEqualTo(NOW.plus(Duration.ofDays(3)));
    }

    @Test
    void nameHasTheTimeAndFitsTheLimitWithoutMeetingAnother() {
        assertThat(new TableRestore("log", "rescue", NOW).newTable()).isEqualTo("log-rescue-20261130T100000Z");
        List<String> names = List.of("a".repeat(229), "a".repeat(230), "a".repeat(255), "a".repeat(254) + "b").stream()
                .map(table -> new TableRestore(table, "restored", NOW).newTable())
                .toList();

        assertThat(names)
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("[\\w-]{229}-restored-20261130T100000Z"));
    }
}
