package io.tidemark.api.json;

import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.invocation.Change;
import io.tidemark.delivery.SeekEffect;
import io.tidemark.wire.Move;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.ProblemData;
import io.tidemark.wire.RiskyChange;
import java.util.List;
import java.util.Locale;

/**
 * Decides whether the seek of a group, a subscription or a queue needs confirmation, and keeps its effects for the
 * response. Each request has its own instance.
 */
public final class SeekReport {
    private final boolean validatesOnly;
    private final boolean maySkip;
    private List<SeekEffect> effects = List.of();
    private long skippedWithoutConfirmation;

    /**
     * @param isToTime only a seek to a time needs confirmation, because a caller who specifies an offset knows what it
     *     skips
     */
    public SeekReport(boolean isToTime, boolean validatesOnly, List<RiskyChange> allowed) {
        this.validatesOnly = validatesOnly;
        this.maySkip = !isToTime || allowed.contains(RiskyChange.SKIP_RECORDS);
    }

    public void log(ApiRequest request, Change change) {
        if (validatesOnly) {
            request.changesNothing();
        } else {
            request.describeChange(change);
        }
    }

    public boolean approves(List<SeekEffect> planned) {
        return approves(planned, /* isNewReader= */ false);
    }

    /** Returns whether to perform the seek. A new reader has no unprocessed records, so it needs no confirmation. */
    public boolean approves(List<SeekEffect> planned, boolean isNewReader) {
        effects = planned;
        skippedWithoutConfirmation = maySkip || validatesOnly || isNewReader
                ? 0
                : planned.stream().mapToLong(SeekEffect::skipped).sum();
        return skippedWithoutConfirmation == 0 && !validatesOnly;
    }

    /** Returns the report, or throws CONSENT_NEEDED if the seek was not made for that reason. */
    public List<Move> moves(String topic) {
        if (skippedWithoutConfirmation > 0) {
            String reason = skippedWithoutConfirmation == 1
                    ? "This seek skips 1 unprocessed record."
                    : String.format(
                            Locale.ROOT, "This seek skips %,d unprocessed records.", skippedWithoutConfirmation);
            throw Confirmations.refusal(
                    List.of(new ProblemData.RequiredConfirmation(OpenEnum.of(RiskyChange.SKIP_RECORDS), reason)));
        }
        return effects.stream()
                .map(effect -> new Move(
                        topic,
                        effect.partition(),
                        effect.offset(),
                        effect.previous().orElse(null),
                        effect.skipped(),
                        effect.readAgain()))
                .toList();
    }
}
