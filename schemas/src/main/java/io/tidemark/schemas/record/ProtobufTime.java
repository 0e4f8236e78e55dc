package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.regex.Pattern;

/** The fields of Protobuf's Timestamp and Duration. Converts them to and from their texts in JSON. */
record ProtobufTime(long seconds, long nanos) {
    private static final long FIRST_SECOND =
            Instant.parse("0001-01-01T00:00:00Z").getEpochSecond();
    private static final long LAST_SECOND =
            Instant.parse("9999-12-31T23:59:59Z").getEpochSecond();

    /** Ten thousand years. */
    private static final long LONGEST_SECONDS = 315_576_000_000L;

    private static final long MAX_NANOS = 999_999_999;
    private static final int NANO_DIGITS = 9;
    private static final Pattern DURATION = Pattern.compile("-?[0-9]{1,12}(\\.[0-9]{1,9})?s");

    static ProtobufTime ofTimestamp(JsonNode text) {
        try {
            Instant instant = OffsetDateTime.parse(text.asText()).toInstant();
            return new ProtobufTime(instant.getEpochSecond(), instant.getNano()).requireTimestamp();
        } catch (DateTimeException _) {
            throw MisfitException.expected("a time with a time zone, such as 2026-05-20T14:30:00Z", text);
        }
    }

    static ProtobufTime ofDuration(JsonNode text) {
        if (!DURATION.matcher(text.asText()).matches()) {
            throw MisfitException.expected("a duration such as 1.5s", text);
        }
        BigDecimal seconds = new BigDecimal(text.asText().replace("s", ""));
        long nanos =
                seconds.remainder(BigDecimal.ONE).movePointRight(NANO_DIGITS).longValue();
        return new ProtobufTime(seconds.longValue(), nanos).requireDuration();
    }

    String asTimestamp() {
        requireTimestamp();
        return Instant.ofEpochSecond(seconds, nanos).toString();
    }

    String asDuration() {
        requireDuration();
        BigDecimal exact = BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, NANO_DIGITS));
        int digits = Math.max(0, exact.stripTrailingZeros().scale());
        return exact.setScale((digits + 2) / 3 * 3, RoundingMode.UNNECESSARY).toPlainString() + "s";
    }

    private ProtobufTime requireTimestamp() {
        if (seconds < FIRST_SECOND || seconds > LAST_SECOND || nanos < 0 || nanos > MAX_NANOS) {
            throw new MisfitException("the timestamp is not a time in the years 1 to 9999");
        }
        return this;
    }

    private ProtobufTime requireDuration() {
        if (seconds < -LONGEST_SECONDS
                || seconds > LONGEST_SECONDS
                || Math.abs(nanos) > MAX_NANOS
                || Long.signum(seconds) * Long.signum(nanos) < 0) {
            throw new MisfitException("the duration is invalid, or longer than 10,000 years");
        }
        return this;
    }
}
