package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The dates, times and decimals of Kafka Connect and Debezium. A schema only names them, beside a plain type. */
final class ConnectTypes {
    /** For a decimal whose schema has no scale. A column then has 20 digits before the point. */
    private static final Shape.Decimal ANY_DECIMAL = new Shape.Decimal(Integer.MAX_VALUE, 18);

    /** No time and no decimal that a table can hold has a longer JSON. */
    private static final int MAX_JSON_CHARS = 1_000;

    private static final ObjectMapper JSON =
            new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private ConnectTypes() {}

    /**
     * Returns the plain shape, with its meaning if the name is known and the format itself has not given it.
     *
     * @param parameters gives a parameter of the type, such as the scale; a text that is no number if it is missing
     * @param bytes how the format spells bytes
     */
    static Shape of(Shape plain, String name, UnaryOperator<String> parameters, Shape.Scalar bytes) {
        return meaningOf(name, parameters, bytes)
                .filter(meaning -> !meaning.result().equals(plain)
                        && plain != Shape.Scalar.JSON
                        && !(plain instanceof Shape.Decimal))
                .<Shape>map(meaning -> new Shape.Encoded(plain, meaning))
                .orElse(plain);
    }

    private static Optional<Shape.Converted> meaningOf(
            String name, UnaryOperator<String> parameters, Shape.Scalar bytes) {
        return switch (name) {
            case "org.apache.kafka.connect.data.Date", "io.debezium.time.Date" ->
                count(Shape.Scalar.DATE, ChronoUnit.DAYS);
            case "org.apache.kafka.connect.data.Time", "io.debezium.time.Time" ->
                count(Shape.Scalar.TIME, ChronoUnit.MILLIS);
            case "io.debezium.time.MicroTime" -> count(Shape.Scalar.TIME, ChronoUnit.MICROS);
            case "io.debezium.time.NanoTime" -> count(Shape.Scalar.TIME, ChronoUnit.NANOS);
            case "org.apache.kafka.connect.data.Timestamp" -> count(Shape.Scalar.TIMESTAMP, ChronoUnit.MILLIS);
            case "io.debezium.time.Timestamp" -> count(Shape.Scalar.LOCAL_TIMESTAMP, ChronoUnit.MILLIS);
            case "io.debezium.time.MicroTimestamp" -> count(Shape.Scalar.LOCAL_TIMESTAMP, ChronoUnit.MICROS);
            case "io.debezium.time.NanoTimestamp" -> count(Shape.Scalar.LOCAL_TIMESTAMP, ChronoUnit.NANOS);
            case "io.debezium.time.ZonedTimestamp" -> converted(Shape.Scalar.TIMESTAMP, ConnectTypes::text);
            case "io.debezium.time.IsoDate" -> converted(Shape.Scalar.DATE, ConnectTypes::withoutZone);
            case "io.debezium.time.IsoTime" -> converted(Shape.Scalar.TIME, ConnectTypes::withoutZone);
            case "io.debezium.time.IsoTimestamp" -> converted(Shape.Scalar.LOCAL_TIMESTAMP, ConnectTypes::withoutZone);
            case "google.type.Date" -> converted(Shape.Scalar.DATE, ConnectTypes::dateOfFields);
            case "google.type.TimeOfDay" -> converted(Shape.Scalar.TIME, ConnectTypes::timeOfFields);
            case "org.apache.kafka.connect.data.Decimal" ->
                decimalOf(parameters)
                        .flatMap(type -> converted(
                                type, value -> value.isNumber() ? text(value) : decimal(value, type.scale(), bytes)));
            case "io.debezium.data.VariableScaleDecimal", "confluent.type.Decimal" ->
                converted(
                        decimalOf(parameters).orElse(ANY_DECIMAL),
                        value ->
                                decimal(value.path("value"), value.path("scale").asInt(), bytes));
            default -> Optional.empty();
        };
    }

    private static Optional<Shape.Decimal> decimalOf(UnaryOperator<String> parameters) {
        int precision = numberOf(parameters.apply("connect.decimal.precision"))
                .or(() -> numberOf(parameters.apply("precision")))
                .orElse(0);
        return numberOf(parameters.apply("scale")).map(scale -> new Shape.Decimal(precision, scale));
    }

    private static Optional<Integer> numberOf(String text) {
        return text.matches("\\d{1,4}") ? Optional.of(Integer.valueOf(text)) : Optional.empty();
    }

    private static Optional<Shape.Converted> count(Shape.Scalar result, ChronoUnit unit) {
        AvroTime time = new AvroTime(
                switch (result) {
                    case DATE -> AvroTime.Kind.DATE;
                    case TIME -> AvroTime.Kind.TIME;
                    case TIMESTAMP -> AvroTime.Kind.INSTANT;
                    default -> AvroTime.Kind.LOCAL;
                },
                unit);
        // With a logical type of Avro, the count is decoded already.
        return converted(
                result,
                value -> value.asText().contains(":") ? text(value) : time.format(Long.parseLong(value.asText())));
    }

    private static Optional<Shape.Converted> converted(Shape result, Function<JsonNode, Optional<String>> convert) {
        return Optional.of(new Shape.Converted(result, json -> {
            try {
                return json.length() > MAX_JSON_CHARS ? Optional.empty() : convert.apply(JSON.readTree(json));
            } catch (JsonProcessingException | IllegalArgumentException | DateTimeException | ArithmeticException _) {
                return Optional.empty();
            }
        }));
    }

    private static Optional<String> text(JsonNode value) {
        return Optional.of(value.asText());
    }

    /** Debezium appends a Z to these, although they have no zone. */
    private static Optional<String> withoutZone(JsonNode value) {
        return Optional.of(value.asText().replace("Z", ""));
    }

    private static Optional<String> dateOfFields(JsonNode date) {
        return Optional.of(LocalDate.of(
                        date.path("year").asInt(),
                        date.path("month").asInt(),
                        date.path("day").asInt())
                .toString());
    }

    private static Optional<String> timeOfFields(JsonNode time) {
        return Optional.of(LocalTime.of(
                        time.path("hours").asInt(),
                        time.path("minutes").asInt(),
                        time.path("seconds").asInt(),
                        time.path("nanos").asInt())
                .toString());
    }

    private static Optional<String> decimal(JsonNode unscaled, int scale, Shape.Scalar spelling) {
        byte[] bytes = spelling == Shape.Scalar.LATIN1_BYTES
                ? unscaled.asText().getBytes(ISO_8859_1)
                : Base64.getDecoder().decode(unscaled.asText());
        return Optional.of(new BigDecimal(new BigInteger(bytes), scale).toString());
    }
}
