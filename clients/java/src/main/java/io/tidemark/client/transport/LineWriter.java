package io.tidemark.client.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.wire.EndOffset;
import io.tidemark.wire.ProblemData;
import io.tidemark.wire.WireJson;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stores records that are encoded for the API: one request at a time, so that keys keep their order, and each with its
 * own idempotency key. A call stops at the first record that is not stored. It returns all that are not known to be
 * stored, with the cause first. One thread stores at a time.
 */
public class LineWriter {
    public static final int MAX_RECORDS = 5000;

    /** Kafka's default for a batch. A topic that allows less makes the requests smaller. */
    public static final int BATCH_BYTES = 1 << 20;

    public static final String KEY_HEADER = "Idempotency-Key";

    protected static final int UNFINISHED_CHECK = 40901;

    protected static final Problem UNSENT = new Problem("It was not sent, because an earlier record has failed.");

    private static final String NOT_ATTEMPTED = "OPERATION_NOT_ATTEMPTED";

    protected final Cluster api;
    protected int batchBytes = BATCH_BYTES;

    private final String path;
    private final Consumer<String> onFirstWarning;
    private boolean hasWarned;
    private String lastReport = "";

    /** An encoded record. Each has a JSON form, because one record that needs JSON decides for its whole request. */
    public interface Content {
        String json();
    }

    /** @param size the approximate size of the record in a batch */
    public record Line(long number, Content content, int size) {
        public String json() {
            return content.json();
        }
    }

    /** @param thrown present if the whole request has failed */
    public record Failure(Line line, Problem problem, Optional<RuntimeException> thrown) {
        /** Returns whether the record has only failed because of another one. */
        public boolean isInnocent() {
            return problem.equals(UNSENT) || problem.kafkaError().equals(NOT_ATTEMPTED);
        }

        /**
         * Returns whether a record caused the failure. A 400 with a Kafka error is about the request, such as a reused
         * idempotency key.
         */
        public boolean blamesARecord() {
            int status = problem.status();
            return status == 413
                    || status == 422
                    || (status == 400 && problem.kafkaError().isEmpty());
        }
    }

    public LineWriter(Cluster api, String topicPath, Consumer<String> onFirstWarning) {
        this.api = api;
        this.path = topicPath + "/records";
        this.onFirstWarning = onFirstWarning;
    }

    public static long sizeOf(Collection<Line> lines) {
        return lines.stream().mapToLong(Line::size).sum();
    }

    /** Returns the partition and the offset of the record that was stored last, or of the run that contains it. */
    public JsonNode lastReport() {
        return api.parse(lastReport.getBytes(UTF_8));
    }

    /** Takes the records of one request. */
    public List<Line> take(Deque<Line> waiting) {
        List<Line> batch = new ArrayList<>();
        long size = 0;
        do {
            size += waiting.getFirst().size();
            batch.add(waiting.removeFirst());
        } while (!waiting.isEmpty()
                && batch.size() < MAX_RECORDS
                && size + waiting.getFirst().size() <= batchBytes);
        return batch;
    }

    public List<Failure> storeAll(Collection<Line> lines) {
        Deque<Line> waiting = new ArrayDeque<>(lines);
        List<Failure> failures = new ArrayList<>();
        while (!waiting.isEmpty() && failures.isEmpty()) {
            failures.addAll(storeBatch(take(waiting)));
        }
        failures.addAll(failed(waiting, UNSENT, Optional.empty()));
        return failures;
    }

    private List<Failure> storeBatch(List<Line> lines) {
        long endNanos = System.nanoTime() + api.timeout().toNanos();
        List<Line> batch = lines;
        for (int attempt = 1; ; attempt++) {
            List<Failure> failures = send(batch, Duration.ofNanos(endNanos - System.nanoTime()));
            batch = failures.stream()
                    .map(Failure::line)
                    .sorted(Comparator.comparingLong(Line::number))
                    .toList();
            boolean isKnown =
                    failures.stream().noneMatch(failure -> failure.problem().mayHaveApplied());
            if (isKnown
                    && failures.stream().anyMatch(Failure::isInnocent)
                    && failures.stream().anyMatch(this::maySkip)
                    && failures.stream().allMatch(failure -> failure.isInnocent() || maySkip(failure))) {
                return skipRefused(failures);
            }
            if (isKnown && batch.size() > 1 && mayHalve(failures)) {
                return halve(batch, failures);
            }
            long pauseNanos = api.pause(attempt).toNanos();
            if (batch.isEmpty()
                    || !isKnown
                    || !failures.stream()
                            .allMatch(failure -> failure.thrown().isEmpty()
                                    && failure.problem().isTemporary())
                    || !Retrier.hasTimeToRetry(pauseNanos, endNanos)
                    || Thread.currentThread().isInterrupted()) {
                return failures;
            }
            LockSupport.parkNanos(pauseNanos);
        }
    }

    /** Returns whether the other records of a request are still stored if this one is refused. */
    protected boolean maySkip(Failure failure) {
        return false;
    }

    /** The API stores nothing of a request with a refused record, so the others are sent again without it. */
    private List<Failure> skipRefused(List<Failure> failures) {
        List<Failure> refused = new ArrayList<>(
                failures.stream().filter(failure -> !failure.isInnocent()).toList());
        refused.addAll(storeAll(
                failures.stream().filter(Failure::isInnocent).map(Failure::line).toList()));
        return refused;
    }

    protected boolean mayHalve(List<Failure> failures) {
        return failures.stream().anyMatch(Failure::blamesARecord);
    }

    /** One bad record fails its whole batch. Halving finds it, and also finds the size that the topic allows. */
    private List<Failure> halve(List<Line> batch, List<Failure> refusals) {
        if (refusals.stream().anyMatch(failure -> failure.problem().status() == 413)) {
            batchBytes = (int) Math.min(batchBytes, sizeOf(batch) / 2);
        }
        List<Failure> failures = storeAll(batch.subList(0, batch.size() / 2));
        List<Line> rest = batch.subList(batch.size() / 2, batch.size());
        failures.addAll(failures.isEmpty() ? storeAll(rest) : failed(rest, UNSENT, Optional.empty()));
        return failures;
    }

    private List<Failure> send(List<Line> batch, Duration time) {
        List<BinaryRecord> binary = new ArrayList<>(batch.size());
        for (Line line : batch) {
            if (line.content() instanceof BinaryRecord record) {
                binary.add(record);
            }
        }
        Map<String, String> headers = new HashMap<>(nextHeaders());
        byte[] body;
        if (binary.size() == batch.size()) {
            headers.put("Content-Type", "application/octet-stream");
            body = BinaryRecord.body(binary);
        } else {
            body = batch.stream().map(Line::json).collect(Collectors.joining()).getBytes(UTF_8);
        }
        try {
            byte[] response = api.write(path, headers, body, batch.size(), time);
            String text = new String(response, UTF_8);
            if (text.contains("\"runs\":")) {
                noteRuns(api.parse(response).path("runs"), batch.size());
                return List.of();
            }
            return failuresIn(batch, text.lines().toList());
        } catch (RuntimeException e) {
            return failed(batch, problemOf(e), Optional.of(e));
        }
    }

    /** A binary request gets runs of offsets instead of reports if all its records are stored. */
    private void noteRuns(JsonNode runs, int recordCount) {
        int stored = 0;
        for (JsonNode run : runs) {
            stored += run.path("record_count").asInt();
            noteReport(run.toString());
            warnOnce(run);
        }
        if (stored != recordCount) {
            throw api.strangeAnswer();
        }
    }

    /**
     * Stores all records or none, on a condition. If the API could not finish checking the condition, the request is
     * repeated from where the check stopped.
     *
     * @param entries the JSON of the lines, each with an id
     */
    public List<Failure> storeTogether(List<Line> batch, List<String> entries, ObjectNode condition) {
        Map<String, String> headers = nextHeaders();
        while (true) {
            String body = "{\"entries\":[" + String.join(",", entries) + "],\"condition\":" + condition + "}";
            try {
                JsonNode response =
                        api.parse(api.write(path + ":batch", headers, body.getBytes(UTF_8), 0, api.timeout()));
                JsonNode stored = response.path("successes");
                stored.forEach(report -> ((ObjectNode) report).put("error_code", 200));
                JsonNode reports = stored.isEmpty() ? response.path("failures") : stored;
                return failuresIn(
                        batch, reports.valueStream().map(JsonNode::toString).toList());
            } catch (RuntimeException e) {
                Problem problem = problemOf(e);
                if (problem.code() != UNFINISHED_CHECK) {
                    return failed(batch, problem, Optional.of(e));
                }
                condition.remove("end_offset");
                EndOffset checked = new EndOffset(
                        problem.body().partitionId().orElseThrow(api::strangeAnswer),
                        problem.body().offset().orElseThrow(api::strangeAnswer));
                condition.putArray("end_offsets").add(WireJson.tree(checked));
            }
        }
    }

    /** Returns the idempotency key of the next request. With it, a request stores all of its records or none. */
    protected Map<String, String> nextHeaders() {
        return Map.of(KEY_HEADER, UUID.randomUUID().toString());
    }

    protected Problem problemOf(RuntimeException failure) {
        return api.problemOf(failure);
    }

    private static List<Failure> failed(Collection<Line> lines, Problem problem, Optional<RuntimeException> thrown) {
        return lines.stream().map(line -> new Failure(line, problem, thrown)).toList();
    }

    private List<Failure> failuresIn(List<Line> batch, List<String> reports) {
        if (reports.size() != batch.size()) {
            throw api.strangeAnswer();
        }
        List<Failure> failures = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Line line = batch.get(i);
            noteReport(reports.get(i));
            if (!isPlainSuccess(lastReport)) {
                problemIn(lastReport())
                        .ifPresent(problem -> failures.add(new Failure(line, problem, Optional.empty())));
            }
        }
        failures.sort(Comparator.comparing(Failure::isInnocent));
        return failures;
    }

    /** Receives the report of each record, or of each run of records. */
    protected void noteReport(String report) {
        lastReport = report;
    }

    private void warnOnce(JsonNode report) {
        if (report.has("warning") && !hasWarned) {
            hasWarned = true;
            onFirstWarning.accept(report.path("warning").asText());
        }
    }

    /** A fast path that avoids parsing most reports. */
    private static boolean isPlainSuccess(String report) {
        return report.startsWith("{\"error_code\":200,") && !report.contains("\"warning\":");
    }

    protected Optional<Problem> problemIn(JsonNode report) {
        int code = report.path("error_code").asInt();
        if (code == 0) {
            throw api.strangeAnswer();
        }
        warnOnce(report);
        String kafkaError = report.path("kafka_error").asText();
        return code == 200
                ? Optional.empty()
                : Optional.of(new Problem(
                        report.path("message").asText(),
                        code / 100,
                        ProblemData.in(report),
                        code / 100 == 503 || kafkaError.equals(NOT_ATTEMPTED),
                        code / 100 == 500 || kafkaError.equals("REQUEST_TIMED_OUT")));
    }
}
