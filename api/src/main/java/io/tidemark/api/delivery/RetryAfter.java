package io.tidemark.api.delivery;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import org.apache.hc.client5.http.utils.DateUtils;

/** Reads the header in which a function says how long it wants no calls. */
public final class RetryAfter {
    private RetryAfter() {}

    /**
     * Returns zero unless the status is 429 or 503, and the header has seconds or a date.
     *
     * @param headers gives the first header of a name
     * @param now counts only if the answer has no date of its own, because clocks differ
     */
    public static Duration of(int status, Function<String, Optional<String>> headers, Instant now) {
        String text = headers.apply("Retry-After").orElse("").strip();
        if (status != 429 && status != 503) {
            return Duration.ZERO;
        }
        if (text.matches("\\d++(\\.\\d++)?")) {
            return Duration.ofSeconds((int) Math.ceil(Double.parseDouble(text)));
        }
        Instant sentAt = headers.apply("Date").map(DateUtils::parseStandardDate).orElse(now);
        return Optional.ofNullable(DateUtils.parseStandardDate(text))
                .map(end -> Duration.between(sentAt, end))
                .orElse(Duration.ZERO);
    }
}
