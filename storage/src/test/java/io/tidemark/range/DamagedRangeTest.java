package io.tidemark.range;

import static io.tidemark.range.RangeTestTopic.limits;
import static io.tidemark.range.RangeTestTopic.times;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.BatchReference;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.topic.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Partition 0 has the times 10, 20, 30 and 40, and partition 1 has 15, 25, 35 and 45. */
class DamagedRangeTest {
    private final RangeTestTopic log = new RangeTestTopic(2);

    @BeforeEach
    void appendOneBatchForEachTime() {
        for (int time = 10; time <= 45; time += 5) {
            log.append(time / 5 % 2, 1, time);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "TIME,      3, 100, 10 15 20 25 30 35 45",
        "TIME,      1, 100, 10 15 25 35 45",
        "TIME,      1,   2, 10 15 25 35 45",
        "PARTITION, 3, 100, 10 20 30 15 25 35 45",
        "PARTITION, 0,   3, 15 25 35 45",
        "NEWEST,    3, 100, 45 35 25 15",
        "NEWEST,    1, 100, 45 40 35 30 25 15"
    })
    void soundRecordsComeFirstAndThenAPageNamesTheDamage(RangeQuery.Order order, int offset, int limit, String sound) {
        log.damageBatch(log.partition(0), offset);

        assertThat(readUntilDamage(log.query(TimeRange.ALL, order), limit, offset))
                .isEqualTo(sound);
    }

    @ParameterizedTest
    @CsvSource({
        "TIME,      3, 100, 10 15 20 25 30 35 45",
        "TIME,      1,   2, 10 15 25 35 45",
        "PARTITION, 2, 100, 10 20 15 25 35 45",
        "NEWEST,    1, 100, 45 40 35 30 25 15"
    })
    void soundRecordsComeFirstAndThenAPageNamesTheMissingObject(
            RangeQuery.Order order, int offset, int limit, String sound) {
        String key = ((BatchReference.InObject)
                        log.head(log.topic.partition(0)).tail().get(offset))
                .object()
                .objectKey();
        log.objects().delete(List.of(key));

        assertThat(readUntilFailure(
                        log.query(TimeRange.ALL, order),
                        limit,
                        failure -> assertThat(failure).asString().contains("KAFKA_STORAGE_ERROR", key)))
                .isEqualTo(sound);
    }

    /** The record at 35 is sound, but it is not the newest one before 45. */
    @Test
    void recordBehindTheDamageNeverFillsAPage() {
        log.damageBatch(log.partition(0), 3);

        assertThat(readUntilDamage(log.query(TimeRange.between(0, 45), RangeQuery.Order.NEWEST), 1, 3))
                .isEmpty();
        assertThat(times(log.read(log.query(TimeRange.ALL, RangeQuery.Order.NEWEST), Optional.empty(), 2)))
                .containsExactly(45L);
    }

    /** Each page has one record fewer than the caller still wants, so a later page must meet the damage again. */
    @ParameterizedTest
    @CsvSource({"TIME, 3, 10 15 20 25 30 35 45 1 2", "NEWEST, 0, 40 30 20 3 2 1 45 35"})
    void laterPageMeetsTheDamageAlthoughTheTimesOfAnotherPartitionTurnRound(
            RangeQuery.Order order, int offset, String expected) {
        log.append(1, 1, 1, 2, 3);
        log.damageBatch(log.partition(0), offset);
        RangeQuery query = log.query(TimeRange.ALL, order);
        int wanted = expected.split(" ").length + 1;

        RangePage first = log.read(query, Optional.empty(), wanted);

        assertThat(times(first)).map(String::valueOf).containsExactly(expected.split(" "));
        assertNamesDamage(log.reader.readRange(query, first.nextToken(), limits(1)), offset);
    }

    /** The key index knows that partition 0 has no time after 3. That must not let the time 45 pass the damage. */
    @Test
    void laterPageOfAReadByKeyMeetsTheDamageToo() {
        KeyedLog keyed = new KeyedLog(2);
        keyed.append(0, 3, 1, _ -> "k");
        keyed.maintain();
        keyed.append(0, 1, 1, _ -> "k");
        keyed.damageBatch(new TopicPartition(keyed.topic.name(), 0), 0);
        keyed.run(StoreInterceptor.NONE, MaintenanceStepName.SEAL);
        for (long time : new long[] {45, 1, 2}) {
            NewRecord record = new NewRecord(time, Optional.of(Bytes.utf8("k")), Optional.empty(), List.of());
            value(KeyedLog.produce(
                    keyed.process(),
                    new TopicPartition(keyed.topic.name(), 1),
                    BatchWriter.plain(List.of(record), Optional.empty())));
        }
        RangeQuery query = keyed.query(KeyedLog.key("k"), RangeQuery.Order.NEWEST, TimeRange.ALL);

        RangePage first = value(keyed.process().readRange(query, Optional.empty(), limits(3)));

        assertThat(times(first)).containsExactly(2L, 1L);
        assertNamesDamage(keyed.process().readRange(query, first.nextToken(), limits(1)), 3);
    }

    @Test
    void followingReadFailsAtTheDamageToo() {
        log.damageBatch(log.partition(0), 3);
        RangeQuery following = new RangeQuery(log.select(TimeRange.ALL), Optional.empty(), RangeQuery.Order.TIME, true);

        assertThat(readUntilDamage(following, 100, 3)).isEqualTo("10 15 20 25 30 35 45");
    }

    @Test
    void damageOutsideTheRangeDoesNoHarm() {
        log.damageBatch(log.partition(0), 3);

        RangePage page = log.read(log.query(TimeRange.between(0, 40)), Optional.empty(), 100);

        assertThat(times(page)).containsExactly(10L, 15L, 20L, 25L, 30L, 35L);
        assertThat(page.nextToken()).isEmpty();
    }

    @Test
    void histogramThatMustReadTheDamageNamesIt() {
        log.damageBatch(log.partition(0), 3);
        RangeQuery search = new RangeQuery(
                log.select(TimeRange.ALL),
                Optional.of(StoredTextFilter.of(Bytes.utf8("x"))),
                RangeQuery.Order.TIME,
                false);

        assertNamesDamage(log.reader.histogram(search, 1, Optional.empty(), RequestDeadline.NONE), 3);
    }

    private String readUntilDamage(RangeQuery query, int limit, int offset) {
        return readUntilFailure(query, limit, failure -> assertNamesDamage(failure, offset));
    }

    private String readUntilFailure(RangeQuery query, int limit, Consumer<ResultOrError<RangePage>> checkFailure) {
        List<Long> read = new ArrayList<>();
        ResultOrError<RangePage> next = log.reader.readRange(query, Optional.empty(), limits(limit));
        while (next instanceof ResultOrError.Success<RangePage> page) {
            assertThat(page.value().records()).isNotEmpty();
            assertThat(page.value().nextToken()).isPresent();
            read.addAll(times(page.value()));
            next = log.reader.readRange(query, page.value().nextToken(), limits(limit));
        }
        checkFailure.accept(next);
        // The commands and the Java client of release 0.10.0 know no name, and match these words.
        assertThat(next).isInstanceOfSatisfying(ResultOrError.Failure.class, failure -> {
            assertThat(failure.details().name()).contains(ErrorName.PARTITION_DAMAGED);
            assertThat(failure.details().message()).matches("(?s)Partition 0 cannot be read( at offset \\d+\\.|:) .+");
        });
        return read.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    private static void assertNamesDamage(ResultOrError<?> result, int offset) {
        assertThat(result).isInstanceOfSatisfying(ResultOrError.Failure.class, failure -> {
            assertThat(failure.details().error()).isEqualTo(KafkaError.CORRUPT_MESSAGE);
            assertThat(failure.details().message()).startsWith("Partition 0 cannot be read at offset " + offset + ".");
        });
    }
}
