package io.tidemark.benchmarks.bill;

import io.tidemark.benchmarks.bill.Trial.Result;
import io.tidemark.benchmarks.bill.Workload.Library;
import io.tidemark.store.metered.ListPrices;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The program of {@code benchmarks/aws-bill.sh}, which has the help text. */
@Command(name = "benchmarks/aws-bill.sh")
public final class AwsBill implements Callable<Integer> {
    private static final double SMALLEST_LINE = 0.05;

    /** A client that waits must get this share of its rate with interval 0. */
    private static final double MIN_SHARE = 0.5;

    @Option(names = "--interval", paramLabel = "MS", split = ",", defaultValue = "250,1000")
    List<Integer> intervalsMs = new ArrayList<>();

    @Option(names = "--max-early-flushes", paramLabel = "N")
    Optional<Integer> maxEarlyFlushes = Optional.empty();

    @Option(names = "--servers", paramLabel = "N", split = ",", defaultValue = "1")
    List<Integer> serverCounts = new ArrayList<>();

    @Option(names = "--library", paramLabel = "NAME", split = ",", defaultValue = "java")
    List<Library> libraries = new ArrayList<>();

    @Option(names = "--capacity", paramLabel = "PERCENT")
    Optional<Integer> capacityPercent = Optional.empty();

    @Option(names = "--slow-motion", paramLabel = "FACTOR")
    Optional<Integer> slowMotion = Optional.empty();

    @Option(names = "--jobs", paramLabel = "N", defaultValue = "1")
    int jobs = 1;

    @Option(names = "--brief")
    boolean isBrief;

    @Parameters(paramLabel = "WORKLOAD", defaultValue = "1,2,3,4,5", split = ",")
    List<String> names = new ArrayList<>();

    private final Map<Setup, CompletableFuture<Result>> runs = new HashMap<>();
    private boolean hasFailed;

    public static void main(String[] arguments) {
        Logger.getLogger("").setLevel(Level.SEVERE);
        System.exit(new CommandLine(new AwsBill()).execute(arguments));
    }

    @Override
    public Integer call() {
        if (slowMotion.orElse(1) < 1
                || jobs < 1
                || maxEarlyFlushes.orElse(0) < 0
                || capacityPercent.orElse(1) < 1
                || serverCounts.stream().anyMatch(count -> count < 1)
                || intervalsMs.stream().anyMatch(interval -> interval < 0)) {
            throw refusal("the interval and the cap must be at least 0, and all other numbers at least 1");
        }
        Executor threads = Executors.newFixedThreadPool(jobs);
        List<Runnable> reports = new ArrayList<>();
        for (Workload workload : workloads()) {
            for (int servers : serverCounts) {
                for (int intervalMs : intervalsMs) {
                    Setup setup = new Setup(
                            workload,
                            Duration.ofMillis(intervalMs),
                            maxEarlyFlushes.map(OptionalInt::of).orElse(OptionalInt.empty()),
                            servers,
                            slowMotion.orElse(workload.slowMotion()),
                            OptionalDouble.empty(),
                            /* wantsAnswers= */ true);
                    plan(setup, threads, reports);
                }
            }
        }
        reports.forEach(Runnable::run);
        return hasFailed ? 1 : 0;
    }

    private List<Workload> workloads() {
        List<Workload> chosen = new ArrayList<>();
        for (String word : names) {
            for (String name : Workload.GROUPS.getOrDefault(word, List.of(word))) {
                Workload workload = Workload.ALL.stream()
                        .filter(known -> known.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> refusal("unknown workload " + name + "; --help lists them"));
                for (Library library : workload.isUnpaced() ? libraries : List.of(workload.library())) {
                    workload.with(library)
                            .ifPresentOrElse(chosen::add, () -> print("%s lacks the codec of %s", library, name));
                }
            }
        }
        return chosen;
    }

    private static ParameterException refusal(String message) {
        return new ParameterException(new CommandLine(new AwsBill()), message);
    }

    /** Starts a run, and those that it is compared with. */
    private void plan(Setup setup, Executor threads, List<Runnable> reports) {
        CompletableFuture<Result> run = start(setup, threads);
        reports.add(() -> report(setup, run, AwsBill::printBill));
        if (setup.workload().isUnpaced() && maxEarlyFlushes.isEmpty()) {
            Setup free = setup.withInterval(Duration.ZERO);
            CompletableFuture<Result> base = start(free, threads);
            reports.add(() -> report(free, base, result -> compareRates(run, result)));
        } else if (setup.workload().isIrregular()) {
            CompletableFuture<Result> base = start(setup.withoutAnswers(), threads);
            reports.add(() -> report(setup.withoutAnswers(), base, result -> compareBills(run, result)));
        }
        capacityPercent.ifPresent(percent -> {
            CompletableFuture<Result> limited = run.thenApplyAsync(
                    result -> run(setup.withWriteUnits(result.writeUnits() * percent / 100)), threads);
            reports.add(() -> report(setup, limited, AwsBill::printBill));
        });
    }

    private CompletableFuture<Result> start(Setup setup, Executor threads) {
        return runs.computeIfAbsent(setup, _ -> CompletableFuture.supplyAsync(() -> run(setup), threads));
    }

    /** A run that fell behind is repeated more slowly. */
    private Result run(Setup setup) {
        Result result = runOnce(setup);
        return result.doubts().isEmpty() || isBrief ? result : runOnce(setup.slower());
    }

    private Result runOnce(Setup setup) {
        try (Trial trial = new Trial(setup, isBrief)) {
            return trial.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void report(Setup setup, CompletableFuture<Result> run, Consumer<Result> figures) {
        try {
            Result result = run.join();
            figures.accept(result);
            if (isBrief) {
                return;
            }
            for (String doubt : result.doubts()) {
                print("  FELL BEHIND, so these figures are wrong: %s. Try fewer --jobs, or more --slow-motion", doubt);
                hasFailed = true;
            }
        } catch (CompletionException e) {
            print("%n%s: FAILED", title(setup));
            e.printStackTrace(System.out);
            hasFailed = true;
        }
    }

    private void compareRates(CompletableFuture<Result> run, Result free) {
        if (!run.isCompletedExceptionally()) {
            double share = run.join().recordsPerSecond() / free.recordsPerSecond();
            print(
                    "  %.2f of the %,.0f records/s with interval 0%s",
                    share, free.recordsPerSecond(), share < MIN_SHARE ? ": TOO SLOW" : "");
            hasFailed |= share < MIN_SHARE && !isBrief;
        }
    }

    private static void compareBills(CompletableFuture<Result> run, Result lowest) {
        if (!run.isCompletedExceptionally()) {
            double dollars = lowest.dollars().onDemand();
            print(
                    "  %.2f times the $%,.0f of producers that are never probed (acks=0)",
                    run.join().dollars().onDemand() / dollars, dollars);
        }
    }

    private static void printBill(Result result) {
        print("%n%s: $%,.0f a month", title(result.setup()), result.dollars().onDemand());
        result.bill().forEach((cause, dollars) -> {
            if (dollars.onDemand() >= SMALLEST_LINE) {
                print("  %,9.2f  %s", dollars.onDemand(), cause.text());
            }
        });
        print(
                "  $%,.0f a month with a fixed capacity that is used to %.0f %% (counted)",
                result.dollars().fixedCapacity(), 100 * ListPrices.ADVISED_USE);
        print(
                "  %,.0f records/s, median acknowledgement %,.0f ms, longest %,.0f ms",
                result.recordsPerSecond(),
                result.waits().medianMs(),
                result.waits().longestMs());
        print("  %,.0f write units/s, %.1f prompt requests/s", result.writeUnits(), result.promptRequests());
        print("  slow motion by factor %d, timers %.2f ms late", result.setup().slowMotion(), result.latenessMs());
    }

    private static String title(Setup setup) {
        String limit = setup.writeUnits().isPresent()
                ? String.format(
                        Locale.ROOT,
                        ", table with %.0f write units",
                        setup.writeUnits().getAsDouble())
                : "";
        return "workload " + setup.workload().name() + ", " + setup.workload().library() + ", " + setup.servers()
                + (setup.servers() == 1 ? " server" : " servers") + ", interval "
                + setup.interval().toMillis() + " ms"
                + limit;
    }

    @SuppressWarnings("AnnotateFormatMethod") // That annotation would need another library.
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
