package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.Bytes;
import io.tidemark.record.RequestDeadline;
import io.tidemark.repair.LogRepair;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RepairTextTest {
    @Test
    void lostTombstoneOfAnOrderIsReportedAsAFailedErasure() {
        SweepEnvironment log = new SweepEnvironment(1);
        Topic topic = log.create("orders", 1);
        log.append(topic, 0, 1);
        log.mergeAll();
        TestEnvironment.value(log.process()
                .erasures()
                .erase(new TopicPartition(topic.name(), 0), Bytes.utf8("k"), RequestDeadline.NONE));
        log.objects().delete(log.keys("data/"));

        LogRepair.Survey survey =
                new LogRepair(log.objects(), log.items(), Optional.empty(), log.environment()).survey(name -> {});

        assertThat(RepairText.of(survey, Optional.empty()))
                .contains("erasures fail, because their tombstones at the offsets [1] are lost");
    }
}
