package io.tidemark.schemas.record;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.avro.Schema;

/** A logical type of Avro that counts units of time. Converts between that count and ISO 8601. */
record AvroTime(Kind kind, ChronoUnit unit) {
    private static final Map<String, AvroTime> BY_NAME = Map.of(
            "date", new AvroTime(Kind.DATE, ChronoUnit.DAYS),
            "time-millis", new AvroTime(Kind.TIME, ChronoUnit.MILLIS),
            "time-micros", new AvroTime(Kind.TIME, ChronoUnit.MICROS),
            "timestamp-millis", new AvroTime(Kind.INSTANT, ChronoUnit.MILLIS),
            "timestamp-micros", new AvroTime(Kind.INSTANT, ChronoUnit.MICROS),
            "timestamp-nanos", new AvroTime(Kind.INSTANT, ChronoUnit.NANOS),
            "local-timestamp-millis", new AvroTime(Kind.LOCAL, ChronoUnit.MILLIS),
            "local-timestamp-micros", new AvroTime(Kind.LOCAL, ChronoUnit.MICROS),
            "local-timestamp-nanos", new AvroTime(Kind.LOCAL, ChronoUnit.NANOS));

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** Also reads zones such as +0200 and +02, which Jackson and PostgreSQL write. */
    private static final DateTimeFormatter WITH_ZONE = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .parseLenient()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    enum Kind {
        DATE("a date such as 2026-05-20"),
        TIME("a time of day such as 14:30:00"),
        INSTANT("a time with a time zone, such as 2026-05-20T14:30:00Z"),
        LOCAL("a time without a time zone, such as 2026-05-20T14:30:00");

        private final String example;

        Kind(String example) {
            this.example = example;
        }
    }

    static Optional<AvroTime> of(Schema schema) {
        return Optional.ofNullable(schema.getLogicalType()).map(type -> BY_NAME.get(type.getName()));
    }

    /** Returns empty for a time of day that is outside the day. */
    Optional<String> format(long count) {
        Instant instant = Instant.EPOCH.plus(count, unit);
        if (kind == Kind.INSTANT) {
            return Optional.of(instant.toString());
        }
        LocalDateTime local = LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
        return switch (kind) {
            case DATE -> Optional.of(local.toLocalDate().toString());
            case TIME ->
                Optional.of(local)
                        .filter(time -> time.toLocalDate().equals(LocalDate.EPOCH))
                        .map(DateTimeFormatter.ISO_LOCAL_TIME::format);
            default -> Optional.of(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local));
        };
    }

    /** Returns the count for a text. It is a JSON number, so that the caller can check its range. */
    JsonNode parse(JsonNode text) {
        Instant instant;
        try {
            instant = instant(text.textValue().replace(' ', 'T'));
        } catch (DateTimeException _) {
            throw MisfitException.expected(kind.example, text);
        }
        BigInteger[] countAndRest = BigInteger.valueOf(instant.getEpochSecond())
                .multiply(BigInteger.valueOf(NANOS_PER_SECOND))
                .add(BigInteger.valueOf(instant.getNano()))
                .divideAndRemainder(BigInteger.valueOf(unit.getDuration().toNanos()));
        if (countAndRest[1].signum() != 0) {
            throw new MisfitException(
                    text + " would be rounded to " + unit.name().toLowerCase(Locale.ROOT));
        }
        return JsonNodeFactory.instance.numberNode(countAndRest[0]);
    }

    private Instant instant(String text) {
        return switch (kind) {
            case DATE -> LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
            case TIME -> LocalTime.parse(text).atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC);
            case INSTANT -> OffsetDateTime.parse(text, WITH_ZONE).toInstant();
            case LOCAL -> LocalDateTime.parse(text).toInstant(ZoneOffset.UTC);
        };
    }
}
