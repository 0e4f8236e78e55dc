package io.tidemark.functions.shipped;

import io.tidemark.store.aws.TlsFront;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The measurements of {@link FunctionBenchmark}, and their table. */
final class FunctionCosts {
    private static final double MB_OF_ONE_CORE = 1769;

    private final Map<String, Map<Integer, List<Cost>>> rows = new LinkedHashMap<>();

    /**
     * The cost of one request or MB. Classes, handshakes and GETs are those of the whole measurement.
     *
     * @param durationMs what follows for Lambda if computing, waiting and transfers never overlap
     * @param elapsedMs the time that has passed. It means something only if the stores were paced.
     */
    record Cost(
            double cpuMs, int classes, int handshakes, double waits, double durationMs, double elapsedMs, int gets) {
        static Cost of(
                double units, long cpuNanos, long elapsedNanos, int classes, TlsFront.Traffic traffic, int memoryMb) {
            double cpuMs = cpuNanos / 1e6;
            double durationMs =
                    cpuMs * MB_OF_ONE_CORE / memoryMb + traffic.waits().ms() + traffic.bytes() / TlsFront.BYTES_PER_MS;
            return new Cost(
                    cpuMs / units,
                    classes,
                    traffic.handshakes(),
                    traffic.waits().count() / units,
                    durationMs / units,
                    elapsedNanos / 1e6 / units,
                    traffic.gets());
        }
    }

    void add(String row, int packageIndex, Cost cost) {
        System.err.println(row + ", package " + (packageIndex + 1) + ": " + cost);
        rows.computeIfAbsent(row, _ -> new TreeMap<>())
                .computeIfAbsent(packageIndex, _ -> new ArrayList<>())
                .add(cost);
    }

    /** Returns Markdown with the medians of the first package. Each other one gets its CPU time, and the ratio to that. */
    String table(List<String> packages) {
        StringBuilder table =
                new StringBuilder("| what | CPU ms | classes | handshakes | waits | ms on Lambda, derived |");
        packages.stream()
                .skip(1)
                .forEach(file -> table.append(" CPU ms of " + Path.of(file).getFileName() + " | ratio |"));
        table.append("\n|").append("---|".repeat(4 + 2 * packages.size())).append('\n');
        rows.forEach((row, byPackage) -> {
            List<Cost> own = byPackage.values().iterator().next();
            double cpuMs = median(own, Cost::cpuMs);
            table.append(String.format(
                    Locale.ROOT,
                    "| %s | %.1f | %.0f | %.0f | %.1f | %.0f |",
                    row,
                    cpuMs,
                    median(own, Cost::classes),
                    median(own, Cost::handshakes),
                    median(own, Cost::waits),
                    median(own, Cost::durationMs)));
            byPackage.values().stream()
                    .skip(1)
                    .mapToDouble(other -> median(other, Cost::cpuMs))
                    .forEach(otherMs ->
                            table.append(String.format(Locale.ROOT, " %.1f | %.2f |", otherMs, cpuMs / otherMs)));
            table.append('\n');
        });
        return table.toString();
    }

    /** Returns Markdown with the measured time, the CPU time and the GETs of each package, in the order of the packages. */
    String pacedTable() {
        StringBuilder table = new StringBuilder("| what | ms, measured | CPU ms | GETs |\n|---|---|---|---|\n");
        rows.forEach((row, byPackage) -> table.append("| %s | %s | %s | %s |\n"
                .formatted(
                        row,
                        medians(byPackage, "%.1f", Cost::elapsedMs),
                        medians(byPackage, "%.1f", Cost::cpuMs),
                        medians(byPackage, "%.0f", Cost::gets))));
        return table.toString();
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    private static String medians(Map<Integer, List<Cost>> byPackage, String format, ToDoubleFunction<Cost> figure) {
        return byPackage.values().stream()
                .map(costs -> String.format(Locale.ROOT, format, median(costs, figure)))
                .collect(Collectors.joining(" against "));
    }

    private static double median(List<Cost> costs, ToDoubleFunction<Cost> figure) {
        double[] sorted = costs.stream().mapToDouble(figure).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
