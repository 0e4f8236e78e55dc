package io.tidemark.benchmarks.bill;

import io.tidemark.benchmarks.bill.Trial.Result;
import io.tidemark.store.metered.ListPrices;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The program of {@code benchmarks/aws-bill.sh}. */
@Command(
        name = "benchmarks/aws-bill.sh",
        description = "Prints what the requests of Kafka traffic cost on AWS. Fails if a run fell behind.")
public final class AwsBill implements Callable<Integer> {
    private static final double SMALLEST_LINE = 0.05;

    @Option(
            names = "--interval",
            paramLabel = "MS",
            split = ",",
            defaultValue = "250,1000",
            description = "the commit intervals (default ${DEFAULT-VALUE})")
    List<Integer> intervalsMs = new ArrayList<>();

    @Option(
            names = "--slow-motion",
            paramLabel = "FACTOR",
            description = "multiplies all delays, intervals and client timers (default 1 to 8, by workload)")
    Optional<Integer> slowMotion = Optional.empty();

    @Option(names = "--help", usageHelp = true, description = "shows this text")
    boolean showsHelp;

    @Parameters(
            paramLabel = "WORKLOAD",
            description = "1 to 5, get-1, get-4, get-work, shared-2, shared-8, shared-32, lists, bulk-gzip, bulk-5,"
                    + " bulk-1, commit-each, rdkafka-2, rdkafka-3, rdkafka-idempotent-2, rdkafka-idempotent-3 or"
                    + " rdkafka-wide (default all)")
    List<String> names = new ArrayList<>();

    private boolean hasFallenBehind;

    public static void main(String[] arguments) {
        Logger.getLogger("").setLevel(Level.SEVERE);
        System.exit(new CommandLine(new AwsBill()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Workload> workloads = Workload.ALL.stream()
                .filter(workload -> names.isEmpty() || names.contains(workload.name()))
                .toList();
        if (!workloads.stream().map(Workload::name).toList().containsAll(names)) {
            throw new ParameterException(new CommandLine(new AwsBill()), "unknown workload in " + names);
        }
        if (slowMotion.orElse(1) < 1 || intervalsMs.stream().anyMatch(interval -> interval < 0)) {
            throw new ParameterException(
                    new CommandLine(new AwsBill()), "the factor must be at least 1, and an interval at least 0");
        }
        for (Workload workload : workloads) {
            Optional<Result> withoutInterval = workload.isUnpaced() ? Optional.of(run(workload, 0)) : Optional.empty();
            for (int intervalMs : intervalsMs) {
                Result result = run(workload, intervalMs);
                withoutInterval.ifPresent(base -> System.out.printf(
                        Locale.ROOT,
                        "  %.2f of the rate with interval 0%n",
                        result.recordsPerSecond() / base.recordsPerSecond()));
            }
        }
        return hasFallenBehind ? 1 : 0;
    }

    private Result run(Workload workload, int intervalMs) throws IOException, InterruptedException {
        int factor = slowMotion.orElse(workload.slowMotion());
        Result result;
        try (Trial trial = new Trial(workload, Duration.ofMillis(intervalMs), factor)) {
            result = trial.run();
        }
        System.out.printf(
                Locale.ROOT,
                "%nworkload %s, interval %d ms: $%,.0f a month%n",
                workload.name(),
                intervalMs,
                result.dollars().onDemand());
        result.bill().forEach((cause, dollars) -> {
            if (dollars.onDemand() >= SMALLEST_LINE) {
                System.out.printf(Locale.ROOT, "  %,9.2f  %s%n", dollars.onDemand(), cause.text());
            }
        });
        System.out.printf(
                Locale.ROOT,
                "  $%,.0f a month with a fixed capacity that is used to %.0f %% (counted)%n",
                result.dollars().fixedCapacity(),
                100 * ListPrices.ADVISED_USE);
        System.out.printf(
                Locale.ROOT,
                "  %,.0f records/s, median acknowledgement %,.0f ms, %.1f prompt requests/s%n",
                result.recordsPerSecond(),
                result.medianAckMs(),
                result.promptRequests());
        System.out.printf(
                Locale.ROOT, "  slow motion by factor %d, timers %.2f ms late%n", factor, result.latenessMs());
        for (String doubt : result.doubts()) {
            System.out.printf(
                    Locale.ROOT,
                    "  FELL BEHIND, so these figures are wrong: %s. Try --slow-motion %d%n",
                    doubt,
                    2 * factor);
            hasFallenBehind = true;
        }
        return result;
    }
}
