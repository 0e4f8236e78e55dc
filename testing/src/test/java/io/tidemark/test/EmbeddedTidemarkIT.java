package io.tidemark.test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** The class path of this test has a second copy of each library, which the server must not touch. */
@Exhaustive
class EmbeddedTidemarkIT {
    @Test
    void serverWithItsOwnLibrariesServesBothPorts() throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();

        startUseAndClose();

        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(before);
        assertThat(ServerLibraries.loader().loadClass(KafkaProducer.class.getName()))
                .isNotSameAs(KafkaProducer.class);
    }

    @Test
    void webUiHasItsChartLibrary() throws Exception {
        try (EmbeddedTidemark server = EmbeddedTidemark.start();
                InputStream script =
                        server.url().resolve("/ui/uplot.js").toURL().openStream()) {
            assertThat(new String(script.readAllBytes(), UTF_8)).contains("export { uPlot as default }");
        }
    }

    @Test
    void stoppedServerComesBackWithItsRecordsAndPorts() throws Exception {
        try (EmbeddedTidemark server = EmbeddedTidemark.start();
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", server.bootstrapServers()),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.send(new ProducerRecord<>("orders", "tea")).get();

            server.stop();
            assertThatThrownBy(server::runMaintenance).isInstanceOf(IllegalStateException.class);
            server.restart();
            server.runMaintenance();

            assertThat(producer.send(new ProducerRecord<>("orders", "rice"))
                            .get()
                            .offset())
                    .isEqualTo(1);
        }
    }

    @Test
    @Nightly
    void hundredStartsLeakNoThreadsClassesOrMemory() throws Exception {
        Set<Thread> threads = Thread.getAllStackTraces().keySet();
        // Java generates classes for reflection during the first calls.
        for (int i = 0; i < 20; i++) {
            startUseAndClose();
        }
        int classes = loadedClasses();
        long heap = heapBytes();

        for (int i = 0; i < 100; i++) {
            startUseAndClose();
        }

        ConditionWaiter.until(() -> threadsBeside(threads), List::isEmpty);
        assertThat(loadedClasses() - classes).isLessThan(100);
        // A server without records has about 700 kB.
        ConditionWaiter.until(() -> heapBytes() - heap, growth -> growth < 20 << 20);
    }

    private static long heapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    private static int loadedClasses() {
        System.gc();
        return ManagementFactory.getClassLoadingMXBean().getLoadedClassCount();
    }

    /** Leaves out the threads that the JDK and Prometheus start once. */
    private static List<String> threadsBeside(Set<Thread> known) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !known.contains(thread))
                .map(Thread::getName)
                .filter(name -> !name.matches("(CompletableFutureDelay|ForkJoinPool\\.common|Keep-Alive).*"))
                .filter(name -> !name.equals("prometheus-metrics-scheduler-0"))
                .toList();
    }

    private static void startUseAndClose() throws Exception {
        try (EmbeddedTidemark server = EmbeddedTidemark.start()) {
            Map<String, Object> config = Map.of(
                    "bootstrap.servers", server.bootstrapServers(), "compression.type", "zstd", "group.id", "billing");
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
                    var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                assertThat(producer.send(new ProducerRecord<>("orders", "tea"))
                                .get()
                                .offset())
                        .isZero();
                consumer.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)));
            }
            try (InputStream lags = server.url()
                    .resolve("/v3/clusters/local/consumer-groups/billing/lags")
                    .toURL()
                    .openStream()) {
                assertThat(new String(lags.readAllBytes(), UTF_8)).contains("\"lag\":1");
            }
        }
    }
}
