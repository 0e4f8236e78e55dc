package org.apache.kafka.streams.integration.utils;

import io.tidemark.TestProcess;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.server.kafka.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.server.util.MockTime;

/**
 * Starts a Tidemark server for the tests of Kafka Streams. Shadows Kafka's class of the same name on the class path, so
 * that the unchanged tests use Tidemark instead of brokers.
 */
public final class EmbeddedKafkaCluster {
    /** Public because the Kafka Streams tests access it. */
    public final MockTime time = new MockTime(System.currentTimeMillis(), System.nanoTime());

    private final Map<String, String> settings = new HashMap<>(Map.of(
            "group.streams.min.session.timeout.ms", "100",
            "group.streams.min.heartbeat.interval.ms", "100",
            "group.min.session.timeout.ms", "0"));

    /** How often maintenance aborts timed-out transactions. A Kafka broker uses the same interval. */
    private static final Duration MAINTENANCE = Duration.ofSeconds(10);

    private final Map<String, String> topicConfigs = new HashMap<>();
    private Optional<TestServer> server = Optional.empty();
    private Optional<ScheduledExecutorService> schedule = Optional.empty();

    /** Has the signature that Kafka's tests expect. Ignores {@code brokers}. */
    public EmbeddedKafkaCluster(int brokers, Properties properties) {
        properties.forEach((name, value) -> settings.put(name.toString(), value.toString()));
        Optional.ofNullable(settings.get("log.message.timestamp.after.max.ms"))
                .ifPresent(value -> topicConfigs.put("message.timestamp.after.max.ms", value));
    }

    public void start() {
        TestServer started = TestServer.withBrokerConfigs(settings);
        server = Optional.of(started);
        TestProcess other = started.process();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        schedule = Optional.of(timer);
        ScheduledFuture<?> _ = timer.scheduleWithFixedDelay(
                () -> other.maintain(MaintenanceRequest.due(MAINTENANCE)),
                MAINTENANCE.toMillis(),
                MAINTENANCE.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    public void stop() {
        schedule.orElseThrow().shutdownNow();
        server.orElseThrow().close();
    }

    public String bootstrapServers() {
        return server.orElseThrow().bootstrapServers();
    }

    public void createTopics(String... topics) {
        for (String topic : topics) {
            createTopic(topic);
        }
    }

    public void createTopic(String topic) {
        createTopic(topic, 1, 1);
    }

    public void createTopic(String topic, int partitions, int replication) {
        NewTopic wanted = new NewTopic(topic, partitions, (short) replication).configs(topicConfigs);
        administrate(admin -> admin.createTopics(List.of(wanted)).all().get());
    }

    public void deleteTopics(String... topics) {
        administrate(admin -> {
            List<String> existing = new ArrayList<>(List.of(topics));
            existing.retainAll(admin.listTopics().names().get());
            admin.deleteTopics(existing).all().get();
        });
    }

    public void deleteAllTopics() {
        administrate(admin -> {
            Set<String> all = admin.listTopics().names().get();
            admin.deleteTopics(all).all().get();
        });
    }

    public void setGroupStandbyReplicas(String group, int replicas) {
        AlterConfigOp change = new AlterConfigOp(
                new ConfigEntry("streams.num.standby.replicas", Integer.toString(replicas)), AlterConfigOp.OpType.SET);
        administrate(admin -> admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), List.of(change)))
                .all()
                .get());
    }

    @FunctionalInterface
    private interface AdminCall {
        void run(Admin admin) throws ExecutionException, InterruptedException;
    }

    private void administrate(AdminCall action) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrapServers()))) {
            action.run(admin);
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
