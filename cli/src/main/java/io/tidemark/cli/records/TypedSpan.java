package io.tidemark.cli.records;

import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.TypedTimes;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;

/** A span of time as users of rpk type it after {@code -o @}: a first time, and perhaps a colon and an end. */
record TypedSpan(Optional<Instant> first, Optional<Instant> end) {
    /** As in rpk, an end such as {@code 1h} counts from the first time, unless that is itself counted from now. */
    private static final String LENGTH = "(\\d+[a-z]+)+";

    private static final String DAY = "\\d{4}(-\\d\\d){0,2}";

    static TypedSpan of(Optional<ZonedDateTime> first, Optional<ZonedDateTime> end) {
        return new TypedSpan(first.map(ZonedDateTime::toInstant), end.map(ZonedDateTime::toInstant));
    }

    /**
     * Throws {@link InputException} if the text is no such span.
     *
     * @param daysAreUtc whether a date without a time is in UTC, as in rpk, and not in the zone of other times
     */
    static TypedSpan parse(String text, TypedTimes times, boolean daysAreUtc) {
        Reader reader = new Reader(times, daysAreUtc);
        try {
            return of(Optional.of(reader.time(text, times.now())), Optional.empty());
        } catch (InputException notOneTime) {
            // A time can have colons too.
            for (int colon = text.lastIndexOf(':'); colon >= 0; colon = text.lastIndexOf(':', colon - 1)) {
                Optional<TypedSpan> span = reader.span(text.substring(0, colon), text.substring(colon + 1));
                if (span.isPresent()) {
                    return span.get();
                }
            }
            throw notOneTime;
        }
    }

    private record Reader(TypedTimes times, boolean daysAreUtc) {
        Optional<TypedSpan> span(String from, String to) {
            try {
                ZonedDateTime now = times.now();
                Optional<ZonedDateTime> first = from.isEmpty() ? Optional.empty() : Optional.of(time(from, now));
                if (to.isEmpty() || to.equals("end")) {
                    return Optional.of(of(first, Optional.empty()));
                }
                ZonedDateTime base = from.startsWith("-") && to.matches(LENGTH) ? now : first.orElse(now);
                return Optional.of(of(first, Optional.of(time(to, base))));
            } catch (InputException _) {
                return Optional.empty();
            }
        }

        /** @param base gives a time of day its date and zone, and a length its start */
        ZonedDateTime time(String text, ZonedDateTime base) {
            if (text.matches(LENGTH)) {
                return base.plus(Duration.between(times.parse("-" + text), times.parse("now")));
            }
            return times.parse(daysAreUtc && text.matches(DAY) ? text + " UTC" : text, base);
        }
    }
}
