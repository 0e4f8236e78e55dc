package io.tidemark.api.json;

import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.RecordAppendResult;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The result of each record of a produce request, and the error that the request as a whole gets from them.
 *
 * <p>Many senders look only at the status. So status 503 says that nothing was stored, and that a retry is safe. Status
 * 504 says that some records are or may be stored.
 */
public final class ProduceResults {
    private static final int UNAVAILABLE = 503;

    private static final KafkaErrorDetails KEY_OF_OTHER_RECORD = new KafkaErrorDetails(
                    KafkaError.INVALID_RECORD,
                    "This record was not stored: an earlier request with the same Idempotency-Key"
                            + " or sequence number stored different content. Send it with a new key or number.")
            .named(ErrorName.IDEMPOTENCY_KEY_REUSED);

    private final List<ResultOrError<RecordAppendResult>> results;
    private final boolean isIdempotent;
    private final boolean mayHaveStored;

    /** @param isIdempotent whether the request has an idempotency key or a sequence number */
    public ProduceResults(List<ResultOrError<RecordAppendResult>> results, boolean isIdempotent) {
        this.results = List.copyOf(results);
        this.isIdempotent = isIdempotent;
        this.mayHaveStored = results.stream().anyMatch(result -> switch (result) {
            case ResultOrError.Success<RecordAppendResult> _ -> true;
            case ResultOrError.Failure<RecordAppendResult> failed ->
                failed.details().equals(BatchAppendResult.OUTCOME_UNKNOWN);
        });
    }

    /** Returns the results in the order of the request. */
    public List<ResultOrError<RecordAppendResult>> all() {
        return results;
    }

    public boolean isIdempotent() {
        return isIdempotent;
    }

    public long storedCount() {
        return IntStream.range(0, results.size()).filter(this::isStored).count();
    }

    public boolean isStored(int index) {
        return results.get(index) instanceof ResultOrError.Success<RecordAppendResult> stored
                && !stored.value().differs();
    }

    /** Returns the error of a record, unless it is stored. */
    public Optional<HttpError> errorOf(int index) {
        return switch (results.get(index)) {
            case ResultOrError.Success<RecordAppendResult> stored ->
                stored.value().differs()
                        ? Optional.of(HttpErrorConverter.problem(KEY_OF_OTHER_RECORD))
                        : Optional.empty();
            case ResultOrError.Failure<RecordAppendResult> failed -> Optional.of(errorOf(failed.details()));
        };
    }

    private HttpError errorOf(KafkaErrorDetails failure) {
        if (failure.equals(BatchAppendResult.OUTCOME_UNKNOWN)) {
            return HttpErrorConverter.outcomeUnknown(failure.message());
        }
        HttpError error = HttpErrorConverter.problem(failure);
        if (isIdempotent && mayHaveStored && error.status() == UNAVAILABLE) {
            // With status 503, a client would assume that the record was not stored, and resend it with a new key.
            return HttpErrorConverter.outcomeUnknown(
                    error.message() + " An earlier attempt may have stored the record, so repeat the same request.");
        }
        return error;
    }

    /** Returns the index of the record whose error explains the failure best, unless all records are stored. */
    public Optional<Integer> cause() {
        Optional<Integer> cause = Optional.empty();
        int highestRank = -1;
        for (int i = 0; i < results.size(); i++) {
            int rank = errorOf(i).map(ProduceResults::rank).orElse(-1);
            if (rank > highestRank) {
                highestRank = rank;
                cause = Optional.of(i);
            }
        }
        return cause;
    }

    /**
     * Ranks errors, from highest to lowest: an unknown outcome, other server errors, an invalid record, and a record
     * that was not attempted because of another one.
     */
    private static int rank(HttpError error) {
        if (error.status() >= 500) {
            return error.status();
        }
        return error.refusal().orElseThrow().error() == KafkaError.OPERATION_NOT_ATTEMPTED ? 0 : 1;
    }

    /** Returns the error of the whole request, unless all records are stored. */
    public Optional<HttpError> error() {
        Optional<HttpError> cause = cause().flatMap(this::errorOf);
        long stored = storedCount();
        // Any other status would invite the sender to store these records a second time.
        if (cause.isPresent() && stored > 0 && !isIdempotent) {
            return Optional.of(HttpErrorConverter.outcomeUnknown("The request failed after it stored " + stored
                    + " of its records, so a retry would store those twice. "
                    + cause.get().message()));
        }
        return cause;
    }

    /** Returns whether the error of a record is about that record, and not about its request or its topic. */
    public static boolean blamesItsRecord(HttpError error) {
        boolean isTooMany =
                error.refusal().flatMap(KafkaErrorDetails::name).equals(Optional.of(ErrorName.TOO_MANY_RECORDS));
        return (error.status() == 413 && !isTooMany) || error.status() == 422;
    }
}
