package io.tidemark.cli.manage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.wire.Cost;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code tidemark cost}. */
@Command(
        name = "cost",
        description = "estimate the cost of the servers' S3 and DynamoDB requests, and show how to pay less",
        footer = {
            "Shows the cost by cause, the recommended provisioned capacity, the clients that make"
                    + " a server write before its commit interval ends (early"
                    + " flushes), and how much the server option --max-early-flushes would save."
                    + " Any server reports the cost of all servers. In a pipe, the output is one JSON object.",
            "",
            "  tidemark cost --url https://kafka.orders.internal:8080 --user admin --ca ca.pem",
            "  tidemark cost | jq .capacity"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class CostCommand implements Runnable {
    /** A smaller saving in a month is not worth a table that throttles at the first larger load. */
    private static final double MIN_SAVED_DOLLARS = 5;

    private static final Map<String, String> EARLY_CAUSES = Map.of(
            "prompt", "the client waits for each response before it sends the next request",
            "bulk", "the client's batches are full. A larger batch.size helps",
            "narrow", "the client sends only one partition per request, as librdkafka does with idempotence",
            "probe", "the server is testing whether waiting slows down the client, or has found that it does",
            "immediate", "the topic has tidemark.commit.immediate");

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        Cost cost = ask();
        if (!listing.isTable()) {
            listing.print(List.of(cost));
            return;
        }
        printCauses(cost);
        if (!cost.isBilled()) {
            listing.note("");
            listing.note("This server stores its data locally, so you pay nothing."
                    + " These prices do not predict the cost on AWS,");
            listing.note("where a server batches records into fewer writes, and serves reads from a cache.");
        } else {
            listing.note("These are on-demand list prices. They exclude servers, storage, traffic and"
                    + " the functions' requests.");
            printServers(cost);
            printCapacity(cost);
        }
        printClients(cost.clients());
        printCap(cost);
    }

    private Cost ask() {
        try {
            return connection.connect().get("/cost", Cost.class);
        } catch (ApiRefusal e) {
            if (e.status() != 404) {
                throw e;
            }
            throw new CommandFailure(e.getMessage() + " Only a server reports its cost. An API Gateway does not.");
        }
    }

    private void printCauses(Cost cost) {
        List<JsonNode> rows = new ArrayList<>();
        for (Cost.Cause cause : cost.causes()) {
            if (cause.dollarsPerMonth().add(cause.recentDollarsPerMonth()).signum() > 0) {
                rows.add(prices(cause.dollarsPerMonth(), cause.recentDollarsPerMonth())
                        .put("cause", cause.description()));
            }
        }
        rows.add(prices(cost.dollarsPerMonth(), cost.recentDollarsPerMonth()).put("cause", "total"));
        listing.printTrees(rows, "cause", "dollars_a_month", "at_the_latest_rate");
    }

    private void printServers(Cost cost) {
        listing.note("");
        listing.printTrees(
                cost.servers().stream()
                        .map(server -> prices(server.dollarsPerMonth(), server.recentDollarsPerMonth())
                                .put("server", server.address())
                                .put("measured_for", words(Duration.ofSeconds(server.seconds())))
                                .put("peak_write_units", server.peakWriteUnits().orElse(null))
                                .put("peak_read_units", server.peakReadUnits().orElse(null)))
                        .toList(),
                "server",
                "dollars_a_month",
                "measured_for",
                "peak_write_units",
                "peak_read_units");
        for (String address : cost.missingServers()) {
            listing.note("The total excludes " + address + ", which has only just started.");
        }
    }

    private void printCapacity(Cost cost) {
        Cost.Capacity capacity = cost.capacity();
        listing.note("");
        if (capacity == null) {
            listing.note("Provisioned capacity can be recommended only after every server has reported for a"
                    + " full minute.");
            return;
        }
        String onDemand = dollars(capacity.onDemandDollarsPerMonth());
        String fixed = dollars(capacity.fixedDollarsPerMonth());
        if (capacity.savedDollarsPerMonth().doubleValue() < MIN_SAVED_DOLLARS) {
            listing.note("Keep on-demand capacity: DynamoDB requests cost $" + onDemand
                    + " a month, and provisioned capacity for the peak would cost $" + fixed + ".");
        } else {
            listing.note("Provisioned capacity saves $" + dollars(capacity.savedDollarsPerMonth())
                    + " a month: it costs $" + fixed + " instead of $" + onDemand + ". In the Terraform module:");
            listing.note("  table_capacity = { write_units = "
                    + capacity.writeUnits() + ", read_units = "
                    + capacity.readUnits() + " }");
            listing.note(
                    "If the functions serve HTTP requests or subscriptions, add the capacity units that they use.");
        }
        if (cost.servers().stream()
                .anyMatch(server -> server.seconds() < Duration.ofDays(1).toSeconds())) {
            listing.note("A server has measured for less than a day, so it may have missed your peak.");
        }
    }

    private void printClients(List<Cost.Client> clients) {
        listing.note("");
        if (clients.isEmpty()) {
            listing.note("No client has caused an early flush.");
            return;
        }
        listing.note("These clients cause the most early flushes. Each early flush adds writes.");
        listing.print(clients, "client_id", "address", "cause", "requests", "last_request", "slowed_by_ceiling");
        clients.stream()
                .map(Cost.Client::cause)
                .distinct()
                .filter(EARLY_CAUSES::containsKey)
                .forEach(cause -> listing.note(cause + ": " + EARLY_CAUSES.get(cause) + "."));
    }

    private void printCap(Cost cost) {
        Cost.Cap cap = cost.ceiling();
        if (cap.savedDollarsPerMonth().doubleValue() > 0) {
            listing.note("");
            listing.note("A cap on early flushes would save about $" + dollars(cap.savedDollarsPerMonth())
                    + " a month: set --max-early-flushes 0, or server.max_early_flushes in the module.");
            listing.note("The slowed clients would then get responses only once per commit interval.");
        }
    }

    /** Returns a row with the two prices, each as wide as the heading of its column. */
    private static ObjectNode prices(BigDecimal mean, BigDecimal recent) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("dollars_a_month", "%15s".formatted(dollars(mean)))
                .put("at_the_latest_rate", "%18s".formatted(dollars(recent)));
    }

    private static String dollars(BigDecimal amount) {
        return String.format(Locale.ROOT, "%,.2f", amount);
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
}
