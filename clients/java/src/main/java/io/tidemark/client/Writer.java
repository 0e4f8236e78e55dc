package io.tidemark.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.NewRecord.Encoding;
import io.tidemark.client.transport.Cluster;
import io.tidemark.client.transport.LineWriter;
import io.tidemark.client.transport.Problem;
import io.tidemark.wire.ProblemData;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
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

/**
 * Writes the records of one call or producer, and says how to go on after a failure. Stops for good at the first record
 * that is not stored.
 *
 * <p>With the caller's key, the key of a request has its number. So a repeated call must send the same requests.
 */
sealed class Writer extends LineWriter permits ConditionalWriter {
    /** At most what a batch needs beside its records. */
    private static final int BATCH_FRAME_BYTES = 64;

    private static final String OTHER_VERSION = "An earlier call with this idempotency key stored different bytes."
            + " They may be this record, encoded with an earlier version of its schema.";
    private static final String OTHER_RECORD =
            "A record was not stored, because an earlier call with this idempotency key stored a"
                    + " different record in its place.";
    private static final String SAME_EVENT =
            " If it is the same event again, it is stored already. Only a new event needs a new key.";
    private static final String OTHER_NUMBER =
            "An earlier call with this idempotency key had a different number of records.";

    private final Requests settings;
    final Map<Long, String> refused = new HashMap<>();
    final Map<Long, NewRecord> failed = new HashMap<>();
    private volatile Optional<Problem> cause = Optional.empty();
    private long requests;
    private Optional<String> keyOfCall;
    boolean mayRepeatACall;
    private boolean hasMetEarlierCall;
    private boolean isKeyReused;
    private boolean hasKeyOtherRecords;
    private OptionalLong culprit = OptionalLong.empty();
    private boolean isOtherRecord;
    private String untaken = "";

    /** @param batchBytes fixes the size of the requests */
    record Requests(boolean sendsKeys, Optional<String> ownKey, OptionalInt batchBytes) {}

    Writer(Api api, String topicPath, Requests settings) {
        super(api, topicPath, warning -> Api.LOG.log(Level.WARNING, warning));
        this.settings = settings;
        this.keyOfCall = settings.ownKey();
        this.mayRepeatACall = keyOfCall.isPresent();
        this.batchBytes = settings.batchBytes().orElse(BATCH_BYTES + BATCH_FRAME_BYTES) - BATCH_FRAME_BYTES;
    }

    Cluster api() {
        return api;
    }

    Optional<Problem> cause() {
        return cause;
    }

    /** Returns the number of records. */
    long writeAll(Iterator<?> records, boolean isCollection, Encoding encoding) {
        Deque<Line> waiting = new ArrayDeque<>();
        long taken = 0;
        long size = 0;
        try {
            while (cause.isEmpty() && records.hasNext()) {
                NewRecord record = NewRecord.of(records.next());
                try {
                    waiting.add(record.encode(encoding).numbered(taken));
                    size += waiting.getLast().size();
                } catch (IllegalArgumentException e) {
                    // A request that ends before the bad record would use up the caller's key.
                    if (settings.ownKey().isEmpty()) {
                        store(waiting);
                        waiting.clear();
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
            if (cause.isPresent()) {
                taken = giveUp(records, isCollection, taken);
            }
        } finally {
            // If the iterator has failed, the caller can rely on what it has given, unless this throws.
            store(waiting);
            throwFailure(taken);
        }
        return taken;
    }

    /** Fails the rest of a collection, and returns the number of its records. A stream may have no end. */
    long giveUp(Iterator<?> rest, boolean isCollection, long taken) {
        untaken = isCollection ? "" : " Any records after the first " + taken + " were not taken from their source.";
        long number = taken;
        while (isCollection && rest.hasNext()) {
            fail(number++, NewRecord.of(rest.next()), UNSENT);
        }
        return number;
    }

    Position position() {
        JsonNode report = lastReport();
        return new Position(
                report.path("partition_id").asInt(),
                report.path("offset").asLong(),
                mayRepeatACall && hasMetEarlierCall);
    }

    /** Returns when each record is stored, or has failed. */
    void store(Collection<Line> lines) {
        if (cause.isEmpty()) {
            failAll(storeAll(lines));
        } else {
            lines.forEach(line -> fail(line, UNSENT));
        }
    }

    void failAll(List<Failure> failures) {
        List<Failure> blamed =
                failures.stream().filter(failure -> !failure.isInnocent()).toList();
        if (blamed.size() == 1 && blamed.get(0).blamesARecord()) {
            culprit = OptionalLong.of(blamed.get(0).line().number());
        }
        failures.forEach(failure -> fail(failure.line(), failure.problem()));
    }

    /** Fails a record that cannot be encoded, and the others of its request. */
    void refuse(long number, NewRecord record, IllegalArgumentException problem, Collection<Line> others) {
        if (cause.isEmpty()) {
            culprit = OptionalLong.of(number);
        }
        fail(number, record, new Problem("The record cannot be written: " + problem.getMessage()));
        others.forEach(
                line -> fail(line, new Problem("It was not sent, because another record in its request has failed.")));
    }

    void throwFailure(long taken) {
        if (cause.isPresent()) {
            throw failure(cause.get(), taken).withKey(keyOfCall);
        }
    }

    WriteException failure(Problem first, long taken) {
        if (taken == 1 && isOtherRecord) {
            return failure(first, taken, refused, SAME_EVENT);
        }
        // An earlier call may have stored what this one could not.
        Map<Long, String> certain = hasMetEarlierCall ? Map.of() : refused;
        boolean hasOwnKey = settings.ownKey().isPresent();
        String doubt = mayRepeatACall ? ", but an earlier one with its key may have" : "";
        String nothing = hasOwnKey && certain.size() == taken ? " This call stored nothing" + doubt + "." : "";
        return failure(first, taken, certain, nothing + untaken + wayOn(first, taken, certain.size() == failed.size()));
    }

    /** Names one way on, which stores no record twice. */
    private String wayOn(Problem first, long taken, boolean isCertain) {
        if (hasKeyOtherRecords) {
            return " Read the topic, and write only the missing records, with a new key.";
        }
        String cure = culprit.isPresent() ? " Fix or omit record " + culprit.getAsLong() : " Fix the cause";
        boolean isPartial = isCertain && failed.size() < taken;
        if (settings.ownKey().isEmpty() || taken == 1) {
            return isPartial ? cure + ", and write only the records that are not stored." : "";
        }
        // Without the bad record, a repeated call may cut the stored records into other requests.
        return isPartial && Set.of(400, 404, 413, 422).contains(first.status())
                ? cure + ", and write only the records that are not stored, with a new key."
                : cure + ", and repeat the whole call with the same key.";
    }

    private WriteException failure(Problem first, long taken, Map<Long, String> certain, String advice) {
        return isKeyReused
                ? new IdempotencyKeyReusedException(first, taken, certain, failed, advice)
                : new WriteException(first, taken, certain, failed, advice);
    }

    @Override
    protected boolean maySkip(Failure failure) {
        int status = failure.problem().status();
        // With the caller's key, a repeated call with the corrected record would store the others again.
        return settings.ownKey().isEmpty() && (status == 404 || (status == 422 && !settings.sendsKeys()));
    }

    @Override
    protected boolean mayHalve(List<Failure> failures) {
        // When a bad record is mended, a repeated call needs no halves. It would store their records again.
        return settings.ownKey().isPresent()
                ? settings.batchBytes().isEmpty() && failures.stream().allMatch(Writer::isOnlyTooMany)
                : super.mayHalve(failures);
    }

    /** Returns whether only the request is too large. A gateway says that with a bare status. */
    private static boolean isOnlyTooMany(Failure failure) {
        Problem problem = failure.problem();
        return problem.name().isEmpty()
                ? problem.status() == 413
                : problem.name().equals("TOO_MANY_RECORDS");
    }

    @Override
    protected Map<String, String> nextHeaders() {
        if (!settings.sendsKeys()) {
            return Map.of();
        }
        requests++;
        if (settings.ownKey().isPresent()) {
            return Map.of(KEY_HEADER, settings.ownKey().get() + "-" + requests);
        }
        // Copies of a process that resume from one snapshot share all that was chosen before.
        String key = UUID.randomUUID().toString();
        keyOfCall = requests == 1 ? Optional.of(key) : Optional.empty();
        return Map.of(KEY_HEADER, key + "-1");
    }

    @Override
    protected void noteReport(String report) {
        hasMetEarlierCall |= settings.ownKey().isPresent() && report.contains("\"repeated\":true");
        super.noteReport(report);
    }

    @Override
    protected Optional<Problem> problemIn(JsonNode report) {
        if (report.path("content_differs").asBoolean()) {
            isKeyReused = hasKeyOtherRecords = true;
            isOtherRecord = report.findValue("schema_id") == null;
            return Optional.of(
                    new Problem(isOtherRecord ? OTHER_RECORD : OTHER_VERSION, 409, ProblemData.NONE, false, false));
        }
        String name = report.path("error_name").asText();
        boolean isOtherNumber = name.equals("IDEMPOTENCY_KEY_REUSED");
        isKeyReused |= isOtherNumber;
        hasKeyOtherRecords |= isOtherNumber || name.equals("IDEMPOTENCY_KEY_HAS_RECORDS");
        hasMetEarlierCall |= hasKeyOtherRecords;
        if (isOtherNumber) {
            ((ObjectNode) report).put("message", OTHER_NUMBER);
        }
        return super.problemIn(report);
    }

    private void fail(Line line, Problem problem) {
        fail(line.number(), NewRecord.decode(line.json()), problem);
    }

    private void fail(long number, NewRecord record, Problem problem) {
        failed.put(number, record);
        if (!problem.mayHaveApplied()) {
            refused.put(number, problem.message());
        }
        cause = cause.or(() -> Optional.of(problem));
    }
}
