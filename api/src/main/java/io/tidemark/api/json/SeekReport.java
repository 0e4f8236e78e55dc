package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.Change;
import io.tidemark.delivery.SeekEffect;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Judges the seek of a group, a subscription or a queue by its effect, and keeps that for the answer. For one request. */
public final class SeekReport {
    private final boolean validatesOnly;
    private final boolean maySkip;
    private List<SeekEffect> effects = List.of();
    private long skippedWithoutConsent;

    /** Whoever names an offset has chosen what is skipped. A time does not show that. */
    public SeekReport(JsonFieldReader body) {
        this.validatesOnly = body.flag("validate_only").orElse(false);
        this.maySkip = Consent.allowedIn(body).orElse(Set.of()).contains(Consent.SKIP_RECORDS)
                || body.value("timestamp").isEmpty();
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
    public List<ObjectNode> rows(String topic) {
        if (skippedWithoutConsent > 0) {
            String reason = skippedWithoutConsent == 1
                    ? "This seek skips 1 record that waits."
                    : String.format(Locale.ROOT, "This seek skips %,d records that wait.", skippedWithoutConsent);
            throw Consent.refusal(List.of(new Consent.Need(Consent.SKIP_RECORDS, reason)));
        }
        return effects.stream()
                .map(effect -> StrictJsonMapper.object()
                        .put("topic_name", topic)
                        .put("partition_id", effect.partition())
                        .put("offset", effect.offset())
                        .put("previous_offset", effect.previous().orElse(null))
                        .put("skipped", effect.skipped())
                        .put("read_again", effect.readAgain()))
                .toList();
    }

    /** Adds the report, if there is one, to the JSON of a subscription or a queue. */
    public ObjectNode addTo(ObjectNode reader) {
        if (!effects.isEmpty()) {
            reader.putArray("moves").addAll(rows(reader.path("topic_name").asText()));
        }
        return reader;
    }
}
