package io.tidemark.api.json;

import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.invocation.Change;
import io.tidemark.delivery.SeekEffect;
import io.tidemark.wire.Consent;
import io.tidemark.wire.Move;
import io.tidemark.wire.ProblemData;
import java.util.List;
import java.util.Locale;

/** Judges the seek of a group, a subscription or a queue by its effect, and keeps that for the answer. For one request. */
public final class SeekReport {
    private final boolean validatesOnly;
    private final boolean maySkip;
    private List<SeekEffect> effects = List.of();
    private long skippedWithoutConsent;

    /** @param isToTime whoever names an offset has chosen what is skipped, but a time does not show that */
    public SeekReport(boolean isToTime, boolean validatesOnly, List<Consent> allowed) {
        this.validatesOnly = validatesOnly;
        this.maySkip = !isToTime || allowed.contains(Consent.SKIP_RECORDS);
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

    /** Returns whether the seek shall be made. No record waits for a new reader. */
    public boolean approves(List<SeekEffect> planned, boolean isNewReader) {
        effects = planned;
        skippedWithoutConsent = maySkip || validatesOnly || isNewReader
                ? 0
                : planned.stream().mapToLong(SeekEffect::skipped).sum();
        return skippedWithoutConsent == 0 && !validatesOnly;
    }

    /** Returns the report, or throws CONSENT_NEEDED if the seek was not made for that reason. */
    public List<Move> moves(String topic) {
        if (skippedWithoutConsent > 0) {
            String reason = skippedWithoutConsent == 1
                    ? "This seek skips 1 unprocessed record."
                    : String.format(Locale.ROOT, "This seek skips %,d unprocessed records.", skippedWithoutConsent);
            throw Consents.refusal(List.of(new ProblemData.Need(Consent.SKIP_RECORDS, reason)));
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
