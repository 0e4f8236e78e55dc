package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.StreamSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code tidemark cost}. */
@Command(
        name = "cost",
        description = "show what the servers' requests cost on AWS, and how to pay less",
        footer = {
            "It shows the bill by cause, the fixed capacity to buy, the clients that cause early flushes, and"
                    + " what a ceiling for these would save. Any"
                    + " server answers for all. In a pipe, the answer is one JSON object.",
            "",
            "  tidemark cost --url https://kafka.orders.internal:8080 --user admin --ca ca.pem",
            "  tidemark cost | jq .capacity"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CostCommand implements Runnable {
    /** A smaller saving in a month is not worth a table that throttles at the first larger load. */
    private static final double MIN_SAVED_DOLLARS = 5;

    private static final Map<String, String> EARLY_CAUSES = Map.of(
            "prompt", "the client waits for each answer before it sends again",
            "bulk", "the client's batches are full. A larger batch.size helps",
            "narrow", "the client sends one partition in a request, as librdkafka with idempotence does",
            "probe", "the server tests whether waiting slows the client, or has found that it does",
            "immediate", "the topic has tidemark.commit.immediate");

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        JsonNode cost = ask();
        if (!listing.isTable()) {
            listing.print(List.of(cost));
            return;
        }
        printCauses(cost);
        if (!cost.path("is_billed").asBoolean()) {
            listing.note("");
            listing.note(
                    "This server keeps its data on its own machine, so you pay nothing. The prices are no forecast:");
            listing.note("on AWS, a server collects records for fewer writes, and reads from a cache.");
        } else {
            listing.note(
                    "These are list prices on demand. Servers, storage, traffic and the functions' requests come on top.");
            printServers(cost);
            printCapacity(cost);
        }
        printClients(entries(cost, "clients"));
        printCeiling(cost);
    }

    private JsonNode ask() {
        try {
            return connection.connect().json(ApiCall.get("/cost"));
        } catch (ApiRefusal e) {
            if (e.status() != 404) {
                throw e;
            }
            throw new CommandFailure(e.getMessage() + " Only a server reports its cost. An API Gateway does not.");
        }
    }

    private void printCauses(JsonNode cost) {
        List<JsonNode> rows = new ArrayList<>();
        for (JsonNode cause : cost.path("causes")) {
            if (cause.path("dollars_per_month").asDouble()
                            + cause.path("recent_dollars_per_month").asDouble()
                    > 0) {
                rows.add(prices(cause).put("cause", cause.path("description").asText()));
            }
        }
        rows.add(prices(cost).put("cause", "total"));
        listing.print(rows, "cause", "dollars_a_month", "at_the_latest_rate");
    }

    private void printServers(JsonNode cost) {
        listing.note("");
        listing.print(
                entries(cost, "servers").stream()
                        .map(server -> prices(server)
                                .put("server", server.path("address").asText())
                                .put(
                                        "measured_for",
                                        words(Duration.ofSeconds(
                                                server.path("seconds").asLong())))
                                .put(
                                        "peak_write_units",
                                        server.path("peak_write_units").asText())
                                .put(
                                        "peak_read_units",
                                        server.path("peak_read_units").asText()))
                        .toList(),
                "server",
                "dollars_a_month",
                "measured_for",
                "peak_write_units",
                "peak_read_units");
        for (JsonNode address : cost.path("missing_servers")) {
            listing.note("The bill lacks " + address.asText() + ": it has just started.");
        }
    }

    private void printCapacity(JsonNode cost) {
        JsonNode capacity = cost.path("capacity");
        listing.note("");
        if (!capacity.isObject()) {
            listing.note("To advise a fixed capacity, each server must have reported a whole minute.");
            return;
        }
        String onDemand = dollars(capacity, "on_demand_dollars_per_month");
        String fixed = dollars(capacity, "fixed_dollars_per_month");
        if (capacity.path("saved_dollars_per_month").asDouble() < MIN_SAVED_DOLLARS) {
            listing.note("Stay on demand: the table's requests cost $" + onDemand
                    + " a month, and a fixed capacity for the peak $" + fixed + ".");
        } else {
            listing.note("A fixed capacity saves $" + dollars(capacity, "saved_dollars_per_month")
                    + " a month: it costs $" + fixed + " instead of $" + onDemand + ". In the Terraform module:");
            listing.note("  table_capacity = { write_units = "
                    + capacity.path("write_units").asLong() + ", read_units = "
                    + capacity.path("read_units").asLong() + " }");
            listing.note("Add the units of the functions, if they serve HTTP requests or subscriptions.");
        }
        if (entries(cost, "servers").stream()
                .anyMatch(server ->
                        server.path("seconds").asLong() < Duration.ofDays(1).toSeconds())) {
            listing.note("A server has measured for less than a day, so it may have missed your peak.");
        }
    }

    private void printClients(List<JsonNode> clients) {
        listing.note("");
        if (clients.isEmpty()) {
            listing.note("No client has caused an early flush.");
            return;
        }
        listing.note("These clients cause the most early flushes. Each early flush adds writes.");
        listing.print(clients, "client_id", "address", "cause", "requests", "last_request", "slowed_by_ceiling");
        clients.stream()
                .map(client -> client.path("cause").asText())
                .distinct()
                .filter(EARLY_CAUSES::containsKey)
                .forEach(cause -> listing.note(cause + ": " + EARLY_CAUSES.get(cause) + "."));
    }

    private void printCeiling(JsonNode cost) {
        JsonNode ceiling = cost.path("ceiling");
        if (ceiling.path("saved_dollars_per_month").asDouble() > 0) {
            listing.note("");
            listing.note("A ceiling would save about $" + dollars(ceiling, "saved_dollars_per_month")
                    + " a month: --max-early-flushes 0, or server.max_early_flushes in the module.");
            listing.note("The slowed clients would then get their answers only once in each commit interval.");
        }
    }

    /** Returns a row with the two prices, each as wide as the heading of its column. */
    private static ObjectNode prices(JsonNode entry) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("dollars_a_month", "%15s".formatted(dollars(entry, "dollars_per_month")))
                .put("at_the_latest_rate", "%18s".formatted(dollars(entry, "recent_dollars_per_month")));
    }

    private static String dollars(JsonNode entry, String field) {
        return String.format(Locale.ROOT, "%,.2f", entry.path(field).asDouble());
    }

    private static String words(Duration time) {
        if (time.toHours() >= 48) {
            return time.toDays() + " days";
        }
        if (time.toMinutes() >= 120) {
            return time.toHours() + " hours";
        }
        return time.toSeconds() >= 120 ? time.toMinutes() + " minutes" : time.toSeconds() + " s";
    }

    private static List<JsonNode> entries(JsonNode cost, String field) {
        return StreamSupport.stream(cost.path(field).spliterator(), false).toList();
    }
}
