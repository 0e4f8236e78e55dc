package io.tidemark.server.cost;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cluster.cost.CostCause;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The requests of one server, as rates a second. Servers store this as JSON for each other. A reader ignores the fields
 * that it does not know.
 *
 * @param address where Kafka clients reach the server
 * @param seconds the time that {@code mean} and {@code peak} cover
 * @param recent the rates of the last whole minute
 * @param peak the highest rates of a minute; empty in the server's first minute
 * @param avoidable the part of {@code mean} that a cap of 0 early flushes would save
 */
record ServerUsage(
        String address,
        long seconds,
        RequestsByCause mean,
        RequestsByCause recent,
        Optional<Requests> peak,
        List<EarlyClient> clients,
        Requests avoidable) {
    /** With so many decimals of a rate, the price of a month is right to the cent. */
    private static final int DECIMALS = 4;

    String encode() {
        ObjectNode json = StrictJsonMapper.object().put("address", address).put("seconds", seconds);
        encode(mean, json.putObject("mean"));
        encode(recent, json.putObject("recent"));
        peak.ifPresent(rates -> encode(rates, json.putArray("peak")));
        if (!avoidable.equals(Requests.NONE)) {
            encode(avoidable, json.putArray("avoidable"));
        }
        ArrayNode entries = json.putArray("clients");
        clients.forEach(client -> entries.addArray()
                .add(client.key().clientId())
                .add(client.key().address())
                .add(client.key().cause())
                .add(client.requests())
                .add(client.last().toEpochMilli()));
        return json.toString();
    }

    private static void encode(RequestsByCause rates, ObjectNode json) {
        for (CostCause cause : CostCause.values()) {
            if (!rates.of(cause).equals(Requests.NONE)) {
                encode(rates.of(cause), json.putArray(cause.name()));
            }
        }
    }

    private static void encode(Requests rates, ArrayNode json) {
        for (double rate : List.of(rates.writeUnits(), rates.readUnits(), rates.puts(), rates.gets())) {
            json.add(rounded(rate, DECIMALS));
        }
    }

    /** Returns the number without an exponent and without zeros at the end of its fraction. */
    static BigDecimal rounded(double number, int decimals) {
        BigDecimal shortest = BigDecimal.valueOf(number)
                .setScale(decimals, RoundingMode.HALF_UP)
                .stripTrailingZeros();
        return shortest.setScale(Math.max(0, shortest.scale()), RoundingMode.UNNECESSARY);
    }

    static ServerUsage decode(String text) {
        JsonNode json = StrictJsonMapper.read(text);
        List<EarlyClient> clients = new ArrayList<>();
        for (JsonNode client : json.path("clients")) {
            clients.add(new EarlyClient(
                    new EarlyClient.Key(
                            client.path(0).asText(),
                            client.path(1).asText(),
                            client.path(2).asText()),
                    client.path(3).asLong(),
                    Instant.ofEpochMilli(client.path(4).asLong())));
        }
        return new ServerUsage(
                json.path("address").asText(),
                json.path("seconds").asLong(),
                RequestsByCause.from(cause -> rates(json.path("mean").path(cause.name()))),
                RequestsByCause.from(cause -> rates(json.path("recent").path(cause.name()))),
                Optional.ofNullable(json.get("peak")).map(ServerUsage::rates),
                clients,
                rates(json.path("avoidable")));
    }

    private static Requests rates(JsonNode json) {
        return new Requests(
                json.path(0).asDouble(),
                json.path(1).asDouble(),
                json.path(2).asDouble(),
                json.path(3).asDouble());
    }
}
