package io.tidemark.benchmarks.bill;

import io.tidemark.benchmarks.bill.Workload.Backlog;
import io.tidemark.benchmarks.bill.Workload.Callers;
import io.tidemark.benchmarks.bill.Workload.Commits;
import io.tidemark.benchmarks.bill.Workload.Habit;
import io.tidemark.benchmarks.bill.Workload.Library;
import io.tidemark.benchmarks.bill.Workload.Lists;
import io.tidemark.benchmarks.bill.Workload.Paced;
import io.tidemark.server.kafka.cluster.Lanes;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Runs the producers of librdkafka or KafkaJS in a process, and counts the events that it prints. */
final class ScriptProducers {
    private static final int PARTITIONS_PER_LANE = 4;

    private final Setup setup;
    private final SlowMotion time;
    private final Tally tally;

    ScriptProducers(Setup setup, SlowMotion time, Tally tally) {
        this.setup = setup;
        this.time = time;
        this.tally = tally;
    }

    void run(String address, BooleanSupplier isProducing) throws IOException, InterruptedException {
        List<String> command = command(address);
        Process script = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader lines = script.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                count(line.split(" ", 2));
                if (!isProducing.getAsBoolean()) {
                    script.getOutputStream().close();
                }
            }
            if (script.waitFor() != 0) {
                throw new IOException(command.get(1) + " has failed. Its first lines say what it needs.");
            }
        } finally {
            script.destroy();
        }
    }

    private List<String> command(String address) {
        Workload workload = setup.workload();
        List<String> command = new ArrayList<>(
                workload.library() == Library.KAFKAJS
                        ? List.of("node", "benchmarks/kafkajs-producers.js")
                        : List.of(
                                System.getenv().getOrDefault("TIDEMARK_PYTHON", "/usr/bin/python3"),
                                "benchmarks/librdkafka-producers.py"));
        command.addAll(List.of(
                "--address=" + address,
                "--topic=" + Clients.TOPIC,
                "--producers=" + workload.producers(),
                "--record-bytes=" + workload.recordBytes(),
                "--slow-motion=" + time.factor(),
                "--earlier-ms=" + setup.earlierStream().toMillis(),
                "--earlier-rate=" + setup.earlierRate()));
        command.addAll(options(workload.habit()));
        if (workload.library() == Library.LIBRDKAFKA_WITH_LANES) {
            int lanes = Math.min(Lanes.MAX, Math.ceilDiv(workload.partitions(), PARTITIONS_PER_LANE));
            command.addAll(List.of("--idempotent", "--client-id=lanes=" + lanes));
        } else if (workload.library() == Library.IDEMPOTENT_LIBRDKAFKA) {
            command.add("--idempotent");
        }
        return command;
    }

    private static List<String> options(Habit habit) {
        return switch (habit) {
            case Paced paced -> List.of("--habit=steady", "--rate=" + paced.rate());
            case Callers callers ->
                List.of("--habit=callers", "--threads=" + callers.threads(), "--work-every=" + callers.workEvery());
            case Backlog backlog ->
                List.of("--habit=backlog", "--codec=" + backlog.codec(), "--in-flight=" + backlog.requestsInFlight());
            case Lists _ -> List.of("--habit=lists");
            case Commits _ -> List.of("--habit=commits");
        };
    }

    private void count(String[] event) throws IOException {
        switch (event[0]) {
            case "sent" -> tally.sent();
            case "late" -> time.wokeLate(Long.parseLong(event[1]));
            case "acknowledged" -> tally.acknowledged(Long.parseLong(event[1]));
            default -> throw new IOException(String.join(" ", event));
        }
    }
}
