package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.NewRecord.Encoded;
import io.tidemark.client.NewRecord.Encoding;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sends the requests of one call or producer: one at a time, so that keys keep their order, and each with its own
 * idempotency key. Stops for good at the first record that is not stored. One thread stores at a time.
 *
 * <p>With the caller's key, the key of a request has its number. So a repeated call must send the same requests.
 */
sealed class Writer permits ConditionalWriter {
    static final int MAX_RECORDS = 5000;

    /** Kafka's default for a batch. A topic that allows less makes the requests smaller. */
    static final int BATCH_BYTES = 1 << 20;

    /** At most what a batch needs beside its records. */
    private static final int BATCH_FRAME_BYTES = 64;

    private static final String OTHER_VERSION = "An earlier call with this idempotency key has stored other bytes. They"
            + " may be this record, in an earlier version of its schema.";
    private static final String OTHER_RECORD =
            "A record was not stored, because an earlier call with this idempotency key has stored another in its place.";
    private static final String SAME_EVENT =
            " If it is the same event again, it is stored already. Only a new event needs a new key.";
    private static final String OTHER_NUMBER =
            "An earlier call with this idempotency key had another number of records.";

    private final Api api;
    private final String path;
    private final Requests settings;
    final Map<Long, String> refused = new HashMap<>();
    final Map<Long, NewRecord> failed = new HashMap<>();
    private volatile Optional<TidemarkException> cause = Optional.empty();
    private int batchBytes;
    private long requests;
    private boolean hasWarned;
    private Optional<String> keyOfCall;
    boolean mayRepeatACall;
    private boolean hasMetEarlierCall;
    private boolean isKeyReused;
    private boolean hasKeyOtherRecords;
    private OptionalLong culprit = OptionalLong.empty();
    private boolean isOtherRecord;
    private String firstReport = "";

    /** @param batchBytes fixes the size of the requests */
    record Requests(boolean sendsKeys, Optional<String> ownKey, OptionalInt batchBytes) {}

    record Entry(long number, Encoded encoded) {
        NewRecord record() {
            return NewRecord.decode(encoded);
        }
    }

    private record Failure(Entry entry, TidemarkException error, boolean isWorthAnotherRequest) {}

    Writer(Api api, String topicPath, Requests settings) {
        this.api = api;
        this.path = topicPath + "/records";
        this.settings = settings;
        this.keyOfCall = settings.ownKey();
        this.mayRepeatACall = keyOfCall.isPresent();
        this.batchBytes = settings.batchBytes().orElse(BATCH_BYTES + BATCH_FRAME_BYTES) - BATCH_FRAME_BYTES;
    }

    static long sizeOf(Collection<Entry> entries) {
        return entries.stream().mapToLong(entry -> entry.encoded().size()).sum();
    }

    Api api() {
        return api;
    }

    String path() {
        return path;
    }

    Optional<TidemarkException> cause() {
        return cause;
    }

    /** Returns the number of records. */
    long writeAll(Iterator<?> records, Encoding encoding) {
        Deque<Entry> waiting = new ArrayDeque<>();
        long taken = 0;
        long size = 0;
        try {
            while (cause.isEmpty() && records.hasNext()) {
                NewRecord record = NewRecord.of(records.next());
                try {
                    waiting.add(new Entry(taken, record.encode(encoding)));
                    size += waiting.getLast().encoded().size();
                } catch (IllegalArgumentException e) {
                    // A request that ends before the bad record would use up the caller's key.
                    if (settings.ownKey().isEmpty()) {
                        storeAll(waiting);
                    }
                    refuse(taken, record, e, waiting);
                    waiting.clear();
                }
                taken++;
                if (!waiting.isEmpty() && (waiting.size() >= MAX_RECORDS || size >= batchBytes)) {
                    store(take(waiting));
                    size = sizeOf(waiting);
                }
            }
        } finally {
            // If the iterator has failed, the caller can rely on what it has given, unless this throws.
            storeAll(waiting);
            throwFailure(taken);
        }
        return taken;
    }

    Position position() {
        JsonNode report = api.parse(firstReport.getBytes(StandardCharsets.UTF_8));
        return new Position(
                report.path("partition_id").asInt(),
                report.path("offset").asLong(),
                mayRepeatACall && hasMetEarlierCall);
    }

    /** Takes the records of one request. */
    List<Entry> take(Deque<Entry> waiting) {
        List<Entry> batch = new ArrayList<>();
        long size = 0;
        do {
            size += waiting.getFirst().encoded().size();
            batch.add(waiting.removeFirst());
        } while (!waiting.isEmpty()
                && batch.size() < MAX_RECORDS
                && size + waiting.getFirst().encoded().size() <= batchBytes);
        return batch;
    }

    private void storeAll(Deque<Entry> waiting) {
        while (!waiting.isEmpty()) {
            store(take(waiting));
        }
    }

    /** Returns when each record is stored, or has failed. */
    void store(List<Entry> entries) {
        long endNanos = System.nanoTime() + api.timeout().toNanos();
        List<Entry> batch = entries;
        for (int attempt = 1; cause.isEmpty(); attempt++) {
            List<Failure> failures = send(batch, Duration.ofNanos(endNanos - System.nanoTime()));
            batch = failures.stream().map(Failure::entry).toList();
            boolean isKnown =
                    failures.stream().noneMatch(failure -> failure.error().mayHaveApplied());
            if (isKnown && batch.size() > 1 && mayHalve(failures)) {
                halve(batch, failures);
                return;
            }
            Duration pause = api.pause(attempt);
            if (batch.isEmpty()
                    || !isKnown
                    || !failures.stream().allMatch(Failure::isWorthAnotherRequest)
                    || pause.toNanos() >= endNanos - System.nanoTime()
                    || Thread.currentThread().isInterrupted()) {
                failAll(failures);
                return;
            }
            Api.sleep(pause);
        }
        giveUp(batch, "an earlier record");
    }

    /** The cause is the first error of a record that has not only failed because of another one. */
    private void failAll(List<Failure> failures) {
        List<Failure> blamed = failures.stream()
                .filter(failure -> !failure.error().is("OPERATION_NOT_ATTEMPTED"))
                .toList();
        if (blamed.size() == 1 && blamesARecord(blamed.get(0))) {
            culprit = OptionalLong.of(blamed.get(0).entry().number());
        }
        Stream.concat(blamed.stream().limit(1), failures.stream())
                .forEach(failure ->
                        fail(failure.entry().number(), failure.entry().record(), failure.error()));
    }

    /** Fails a record that cannot be encoded, and the others of its request. */
    void refuse(long number, NewRecord record, IllegalArgumentException problem, Collection<Entry> others) {
        culprit = cause.isEmpty() ? OptionalLong.of(number) : culprit;
        fail(number, record, new TidemarkException("The record cannot be written: " + problem.getMessage()));
        giveUp(others, "a record of its request");
    }

    private void giveUp(Collection<Entry> entries, String other) {
        TidemarkException unsent = new TidemarkException("It was not sent, because " + other + " has failed.");
        entries.forEach(entry -> fail(entry.number(), entry.record(), unsent));
    }

    void throwFailure(long taken) {
        if (cause.isPresent()) {
            throw failure(cause.get(), taken).withKey(keyOfCall);
        }
    }

    WriteException failure(TidemarkException first, long taken) {
        if (taken == 1 && isOtherRecord) {
            return failure(first, taken, refused, SAME_EVENT);
        }
        // An earlier call may have stored what this one could not.
        Map<Long, String> certain = hasMetEarlierCall ? Map.of() : refused;
        boolean hasOwnKey = settings.ownKey().isPresent();
        String doubt = mayRepeatACall ? ", but an earlier one with its key may have" : "";
        String nothing = hasOwnKey && certain.size() == taken ? " This call stored nothing" + doubt + "." : "";
        return failure(first, taken, certain, nothing + wayOn(first, taken, certain.size() == failed.size()));
    }

    /** Names one way on, which stores no record twice. */
    private String wayOn(TidemarkException first, long taken, boolean isCertain) {
        if (hasKeyOtherRecords) {
            return " Read the topic, and write only the records that it lacks, with a new key.";
        }
        String cure = culprit.isPresent() ? " Mend or leave out record " + culprit.getAsLong() : " Remove the cause";
        boolean isPartial = isCertain && failed.size() < taken;
        if (settings.ownKey().isEmpty() || taken == 1) {
            return isPartial ? cure + ", and write only the records that are not stored." : "";
        }
        // Without the bad record, a repeated call may cut the stored records into other requests.
        return isPartial && Set.of(400, 404, 413, 422).contains(first.status())
                ? cure + ", and write only the records that are not stored, with a new key."
                : cure + ", and repeat the whole call with the same key.";
    }

    private WriteException failure(TidemarkException first, long taken, Map<Long, String> certain, String advice) {
        return isKeyReused
                ? new IdempotencyKeyReusedException(first, taken, certain, failed, advice)
                : new WriteException(first, taken, certain, failed, advice);
    }

    private boolean mayHalve(List<Failure> failures) {
        // When a bad record is mended, a repeated call needs no halves. It would store their records again.
        return settings.ownKey().isPresent()
                ? settings.batchBytes().isEmpty() && failures.stream().allMatch(Writer::isOnlyTooMany)
                : failures.stream().anyMatch(Writer::blamesARecord);
    }

    /** Returns whether only the request is too large. A gateway says that with a bare status. */
    private static boolean isOnlyTooMany(Failure failure) {
        JsonNode name = failure.error().field("error_name");
        return name.isTextual()
                ? name.asText().equals("TOO_MANY_RECORDS")
                : failure.error().status() == 413;
    }

    /** A 400 with Kafka's error is about the request, such as a key that was used for other records. */
    private static boolean blamesARecord(Failure failure) {
        int status = failure.error().status();
        return status == 413
                || status == 422
                || (status == 400 && failure.error().kafkaError().isEmpty());
    }

    /** One bad record fails its whole batch. Halving finds it, and also finds the size that the topic allows. */
    private void halve(List<Entry> batch, List<Failure> failures) {
        if (failures.stream().anyMatch(failure -> failure.error().status() == 413)) {
            batchBytes = (int) Math.min(batchBytes, sizeOf(batch) / 2);
        }
        storeAll(new ArrayDeque<>(batch.subList(0, batch.size() / 2)));
        storeAll(new ArrayDeque<>(batch.subList(batch.size() / 2, batch.size())));
    }

    /** Returns the records that are not known to be stored. */
    private List<Failure> send(List<Entry> batch, Duration time) {
        Map<String, String> headers = settings.sendsKeys() ? Map.of("Idempotency-Key", nextKey()) : Map.of();
        byte[] body = batch.stream()
                .map(entry -> entry.encoded().line())
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
        try {
            byte[] answer = api.write(path, headers, body, batch.size(), settings.sendsKeys(), time);
            List<String> reports =
                    new String(answer, StandardCharsets.UTF_8).lines().toList();
            if (reports.size() != batch.size()) {
                throw api.strangeAnswer();
            }
            List<Failure> failures = new ArrayList<>();
            for (int i = 0; i < batch.size(); i++) {
                Entry entry = batch.get(i);
                problemIn(reports.get(i), i == 0)
                        .ifPresent(error -> failures.add(new Failure(entry, error, error.isTemporary())));
            }
            return failures;
        } catch (TidemarkException | IllegalStateException e) {
            // The second comes from connections that are closed. It would end a producer's thread, and its flush would
            // never return.
            TidemarkException error = e instanceof TidemarkException own
                    ? own
                    : new TidemarkException("The client is closed: " + e.getMessage(), 0, "", false, true);
            return batch.stream().map(entry -> new Failure(entry, error, false)).toList();
        }
    }

    String nextKey() {
        requests++;
        if (settings.ownKey().isPresent()) {
            return settings.ownKey().get() + "-" + requests;
        }
        // Copies of a process that resume from one snapshot share all that was chosen before.
        String key = UUID.randomUUID().toString();
        keyOfCall = requests == 1 ? Optional.of(key) : Optional.empty();
        return key + "-1";
    }

    Optional<TidemarkException> problemIn(String line, boolean isFirst) {
        firstReport = isFirst ? line : firstReport;
        hasMetEarlierCall |= settings.ownKey().isPresent() && line.contains("\"repeated\":true");
        if (line.startsWith("{\"error_code\":200,") && !line.contains("\"warning\":")) {
            return Optional.empty();
        }
        JsonNode report = api.parse(line.getBytes(StandardCharsets.UTF_8));
        int code = report.path("error_code").asInt();
        if (code == 0) {
            throw api.strangeAnswer();
        }
        if (report.path("content_differs").asBoolean()) {
            isKeyReused = hasKeyOtherRecords = true;
            isOtherRecord = report.findValue("schema_id") == null;
            String message = isOtherRecord ? OTHER_RECORD : OTHER_VERSION;
            return Optional.of(new TidemarkException(message, 409, "", false, false));
        }
        if (report.has("warning") && !hasWarned) {
            hasWarned = true;
            Api.LOG.log(Level.WARNING, report.path("warning").asText());
        }
        String name = report.path("error_name").asText();
        boolean isOtherNumber = name.equals("IDEMPOTENCY_KEY_REUSED");
        isKeyReused |= isOtherNumber;
        hasKeyOtherRecords |= isOtherNumber || name.equals("IDEMPOTENCY_KEY_HAS_RECORDS");
        hasMetEarlierCall |= hasKeyOtherRecords;
        String kafkaError = report.path("kafka_error").asText();
        return code == 200
                ? Optional.empty()
                : Optional.of(new TidemarkException(
                        isOtherNumber ? OTHER_NUMBER : report.path("message").asText(),
                        code / 100,
                        kafkaError,
                        code / 100 == 503 || kafkaError.equals("OPERATION_NOT_ATTEMPTED"),
                        code / 100 == 500 || kafkaError.equals("REQUEST_TIMED_OUT"),
                        report));
    }

    void fail(long number, NewRecord record, TidemarkException error) {
        failed.put(number, record);
        if (!error.mayHaveApplied()) {
            refused.put(number, error.reason());
        }
        if (cause.isEmpty()) {
            cause = Optional.of(error);
        }
    }
}
