package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.tidemark.Exhaustive;
import io.tidemark.server.groups.LagMonitor;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.ManualClock;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class GroupLagIT {
    @Test
    void metricShowsHowManyRecordsAGroupHasNotRead() throws Exception {
        PrometheusRegistry registry = new PrometheusRegistry();
        TopicPartition partition = new TopicPartition("orders", 0);
        try (TestServer server = new TestServer();
                Admin admin = server.admin();
                KafkaProducer<String, String> producer = server.producer(Map.of());
                KafkaConsumer<String, String> consumer = server.consumer(Map.of("group.id", "shop"))) {
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("orders", "record")).get();
            }
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(2)));

            new LagMonitor(admin, server.process().log(), Clock.systemUTC(), registry).run();
        }

        GaugeSnapshot lag =
                (GaugeSnapshot) registry.scrape().stream().findFirst().orElseThrow();
        assertThat(lag.getDataPoints()).singleElement().satisfies(point -> {
            assertThat(point.getLabels().get("group")).isEqualTo("shop");
            assertThat(point.getLabels().get("topic")).isEqualTo("orders");
            assertThat(point.getValue()).isEqualTo(3);
        });
    }

    @Test
    void groupThatIsStuckForFiveMinutesCausesOneWarning() throws Exception {
        ManualClock clock = ManualClock.atSystemTime();
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(LagMonitor.class.getName());
        logger.setLevel(Level.WARNING);
        logger.setFilter(record -> {
            lines.add(new SimpleFormatter().formatMessage(record));
            return false;
        });
        try (TestServer server = new TestServer();
                Admin admin = server.admin();
                KafkaProducer<String, String> producer = server.producer(Map.of())) {
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("orders", "record")).get();
            }
            commit(admin, "stuck", 2);
            commit(admin, "slow", 2);
            commit(admin, "done", 5);
            LagMonitor monitor = new LagMonitor(admin, server.process().log(), clock, new PrometheusRegistry());
            monitor.run();
            clock.advance(Duration.ofMinutes(4));
            monitor.run();
            assertThat(lines).isEmpty();

            commit(admin, "slow", 3);
            clock.advance(Duration.ofMinutes(1));
            monitor.run();
            monitor.run();
        } finally {
            logger.setFilter(null);
            logger.setLevel(null);
        }

        assertThat(lines)
                .containsExactly(
                        "a consumer group is not advancing, group=stuck partition=orders-0 offset=2 lag=3 member=none");
    }

    @Test
    void deletedRecordsAndTheLastCommitMarkerAreNoLag() throws Exception {
        PrometheusRegistry registry = new PrometheusRegistry();
        try (TestServer server = new TestServer();
                Admin admin = server.admin();
                KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "shop"))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("orders", "record")).get();
            }
            producer.commitTransaction();
            commit(admin, "early", 1);
            commit(admin, "done", 5);
            admin.deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();

            new LagMonitor(admin, server.process().log(), Clock.systemUTC(), registry).run();
        }

        assertThat(lags(registry)).isEqualTo(Map.of("early 0", 2.0, "done 0", 0.0));
    }

    @Test
    @Exhaustive
    void eachPartitionIsReadOnceForAllGroupsAndABadOneIsLeftOut() throws Exception {
        int groups = 25;
        PrometheusRegistry registry = new PrometheusRegistry();
        FaultInjector calls = new FaultInjector().fail(call -> call.key().endsWith("#1 H"));
        try (TestServer server = new TestServer();
                Admin admin = server.admin()) {
            admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1), new NewTopic("unread", 9, (short) 1)))
                    .all()
                    .get();
            OffsetAndMetadata start = new OffsetAndMetadata(0);
            for (int group = 0; group < groups; group++) {
                admin.alterConsumerGroupOffsets(
                                "group" + group,
                                Map.of(new TopicPartition("orders", 0), start, new TopicPartition("orders", 1), start))
                        .all()
                        .get();
            }

            new LagMonitor(admin, server.process(calls).log(), Clock.systemUTC(), registry).run();
        }

        assertThat(lags(registry).keySet()).hasSize(groups).allMatch(key -> key.endsWith(" 0"));
        assertThat(calls.calls()).filteredOn(call -> call.key().endsWith(" H")).hasSize(2);
    }

    /** Returns the lag by group and partition number. */
    private static Map<String, Double> lags(PrometheusRegistry registry) {
        GaugeSnapshot lag =
                (GaugeSnapshot) registry.scrape().stream().findFirst().orElseThrow();
        return lag.getDataPoints().stream()
                .collect(Collectors.toMap(
                        point -> point.getLabels().get("group") + " "
                                + point.getLabels().get("partition"),
                        point -> point.getValue()));
    }

    private static void commit(Admin admin, String group, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }
}
