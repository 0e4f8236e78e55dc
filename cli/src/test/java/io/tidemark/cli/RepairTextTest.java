package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.ops.repair.LogRepair;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RepairTextTest {
    @Test
    void lostTombstoneOfAnErasureRequestIsReportedAsAFailedErasure() {
        SweepEnvironment log = new SweepEnvironment(1);
        Topic topic = log.create("orders", 1);
        log.append(topic, 0, 1);
        log.mergeAll();
        TestEnvironment.value(log.process()
                .erasures()
                .erase(new TopicPartition(topic.name(), 0), Bytes.utf8("k"), RequestDeadline.NONE));
        log.objects().delete(log.keys("data/"));

        assertThat(textOf(log)).contains("erasures will fail, because their tombstones at the offsets [1] are lost");
    }

    @Test
    void lossesOfATopicAreSummedUpAtTheEnd() {
        SweepEnvironment log = new SweepEnvironment(1);
        Topic orders = log.create("orders", 2, Map.of("retention.ms", "-1"));
        Topic users = log.create("users", 1, Map.of("retention.ms", "-1"));
        produce(log, orders, 0, 2_000);
        produce(log, orders, 1, 1_000);
        produce(log, orders, 0, 3_000);
        produce(log, users, 0, 5_000);
        log.objects().delete(log.keys("data/"));

        assertThat(textOf(log)).endsWith("""
                in all    orders: 1,500 records lost, with times from 1970-01-01T00:00:01Z to 1970-01-01T00:00:03.499Z
                in all    users: 500 records lost, with times from 1970-01-01T00:00:05Z to 1970-01-01T00:00:05.499Z
                """);
    }

    @Test
    void repairAndAuditNameTheKeyOfADamagedSegment() {
        SweepEnvironment log = new SweepEnvironment(1);
        produce(log, log.create("orders", 1, Map.of("retention.ms", "-1")), 0, 1_000);
        log.mergeAll();
        String key = log.keys("segments/").stream()
                .filter(name -> name.contains(".log"))
                .findFirst()
                .orElseThrow();
        log.damageObject(key, 200);

        assertThat(List.of(textOf(log), log.audit(TestAudits.EVERYTHING).text()))
                .allSatisfy(text -> assertThat(text).contains("object " + key));
    }

    private static void produce(SweepEnvironment log, Topic topic, int partition, long firstMs) {
        long[] times = LongStream.range(firstMs, firstMs + 500).toArray();
        TestEnvironment.value(SweepEnvironment.produce(log.process(), topic, partition, times));
    }

    private static String textOf(SweepEnvironment log) {
        LogRepair repair = new LogRepair(log.objects(), log.items(), Optional.empty(), false, log.environment());
        return RepairText.of(repair.survey(_ -> {}), Optional.empty());
    }
}
