package io.tidemark.functions.shipped;

import static io.tidemark.functions.shipped.SampleDeployment.TOPICS;
import static io.tidemark.functions.shipped.TestGatewayEvent.post;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.functions.shipped.ProducedOrders.Orders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * Measures how the functions search {@link ProducedOrders}, as Lambda runs them: on one core, and behind the assumed
 * network. {@code benchmarks/compressed-search.sh} starts it.
 */
public final class CompressedSearchBenchmark {
    private static final int READS = 3;

    private final SampleDeployment sample;
    private final PackagedFunction function;
    private final ThreadMXBean threads;

    /** The mean of the reads, for each row. */
    private final Map<String, Double> figures = new LinkedHashMap<>();

    private CompressedSearchBenchmark(SampleDeployment sample, PackagedFunction function, ThreadMXBean threads) {
        this.sample = sample;
        this.function = function;
        this.threads = threads;
    }

    /** @param arguments the build directory of this module, the data directory, the rounds, and the package */
    public static void main(String[] arguments) throws IOException, InterruptedException, AttachNotSupportedException {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroy)));
        DeploymentPackage shipped = DeploymentPackage.unpack(Path.of(arguments[0]), Path.of(arguments[3]));
        Map<String, List<Double>> rounds = new LinkedHashMap<>();
        try (SampleDeployment sample = new SampleDeployment()) {
            sample.copyFrom(Path.of(arguments[1]));
            for (int round = 0; round < Integer.parseInt(arguments[2]); round++) {
                measure(sample, shipped)
                        .forEach((row, figure) -> rounds.computeIfAbsent(row, _ -> new ArrayList<>())
                                .add(figure));
            }
        }
        System.out.println("| what | median |\n|---|---|");
        rounds.forEach((row, figures) -> {
            double median = figures.stream().sorted().toList().get(figures.size() / 2);
            System.out.printf(Locale.ROOT, "| %s | %.1f |%n", row, median);
        });
    }

    @SuppressWarnings("BanJNDI") // the address is that of our own child process
    private static Map<String, Double> measure(SampleDeployment sample, DeploymentPackage shipped)
            throws IOException, InterruptedException, AttachNotSupportedException {
        try (PackagedFunction function = sample.restore(shipped, "fetch")) {
            VirtualMachine attached = VirtualMachine.attach(Long.toString(function.pid()));
            try (JMXConnector jmx =
                    JMXConnectorFactory.connect(new JMXServiceURL(attached.startLocalManagementAgent()))) {
                CompressedSearchBenchmark benchmark = new CompressedSearchBenchmark(
                        sample,
                        function,
                        ManagementFactory.newPlatformMXBeanProxy(
                                jmx.getMBeanServerConnection(),
                                ManagementFactory.THREAD_MXBEAN_NAME,
                                ThreadMXBean.class));
                function.keepToOneCore();
                ProducedOrders.TOPICS.forEach(benchmark::measure);
                return benchmark.figures;
            } finally {
                attached.detach();
            }
        }
    }

    /** Another process reads the only match. To the function, the token of the rest is like a split. */
    private void measure(Orders orders) {
        String path = TOPICS + orders.topic() + "/records:read";
        ObjectNode query = StrictJsonMapper.object().put("search", SampleDeployment.RARE_CITY);
        JsonNode first = StrictJsonMapper.read(
                sample.send("POST", path, query.deepCopy().put("limit", 1).toString()));
        assertThat(first.path("data")).hasSize(1);
        query.set("page_token", first.required("next_page_token"));
        sample.runPaced(() -> {
            // The first read waits for the emulator, and does not count.
            searchRest(path, query.deepCopy());
            for (int i = 0; i < READS; i++) {
                Map<Long, Long> bytes = allocatedBytes();
                Map<Path, Long> cpu = cpuNanos();
                long startNanos = System.nanoTime();
                searchRest(path, query.deepCopy());
                add(orders, "elapsed ms per MB", (System.nanoTime() - startNanos) / 1e6 / orders.megabytes());
                add(orders, "CPU ms per MB", growth(cpu, cpuNanos()) / 1e6 / orders.megabytes());
                if (orders.hasSmallBatches()) {
                    double batches = (double) orders.records() / Orders.MEAN_OF_SMALL_BATCHES;
                    add(orders, "bytes allocated per batch", growth(bytes, allocatedBytes()) / batches);
                }
            }
        });
    }

    private void searchRest(String path, ObjectNode query) {
        while (query.hasNonNull("page_token")) {
            JsonNode response = SampleDeployment.call(function, post(path, query.toString()));
            JsonNode page = StrictJsonMapper.read(response.path("body").asText());
            assertThat(page.required("data")).isEmpty();
            query.put("page_token", page.path("next_page_token").textValue());
        }
    }

    private void add(Orders orders, String row, double figure) {
        figures.merge(orders.topic() + ", " + row, figure / READS, Double::sum);
    }

    private Map<Long, Long> allocatedBytes() {
        return Arrays.stream(threads.getAllThreadIds())
                .boxed()
                .collect(Collectors.toMap(id -> id, threads::getThreadAllocatedBytes));
    }

    private Map<Path, Long> cpuNanos() {
        try {
            return function.cpuNanos();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> long growth(Map<T, Long> before, Map<T, Long> after) {
        return after.entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }
}
