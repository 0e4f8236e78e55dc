package io.tidemark.server.cost;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cluster.cost.CostCause;
import java.math.BigDecimal;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The bill of all servers that share the stores.
 *
 * @param isBilled false if the data is on this machine, where requests cost nothing
 * @param missing the addresses of the live servers whose usage is not known
 */
record CostReport(boolean isBilled, List<ServerUsage> servers, List<String> missing) {

    /** Adds the fields of the route's answer. */
    ObjectNode writeTo(ObjectNode json) {
        RequestsByCause mean =
                servers.stream().map(ServerUsage::mean).reduce(RequestsByCause.NONE, RequestsByCause::plus);
        RequestsByCause recent =
                servers.stream().map(ServerUsage::recent).reduce(RequestsByCause.NONE, RequestsByCause::plus);
        putPrices(json.put("is_billed", isBilled), mean.sum(), recent.sum());
        addCauses(json.putArray("causes"), mean, recent);
        addServers(json.putArray("servers"));
        missing.forEach(json.putArray("missing_servers")::add);
        json.putNull("capacity");
        peak().ifPresent(peak -> putCapacity(json.putObject("capacity"), peak, mean));
        json.putObject("ceiling").put("saved_dollars_per_month", cents(savedByCeiling()));
        addClients(json.putArray("clients"));
        return json;
    }

    /**
     * Returns the sum of the servers' peaks, which is at least the peak of their sum. Without all of them there is none,
     * because too small a capacity would throttle the table.
     */
    private Optional<Requests> peak() {
        List<Requests> peaks =
                servers.stream().flatMap(server -> server.peak().stream()).toList();
        boolean isKnown = isBilled && missing.isEmpty() && peaks.size() == servers.size();
        return isKnown ? peaks.stream().reduce(Requests::plus) : Optional.empty();
    }

    /** A few small uploads cost less than the one large upload that a ceiling would make of them. */
    private double savedByCeiling() {
        return Math.max(
                0,
                servers.stream()
                        .mapToDouble(server -> server.avoidable().dollarsPerMonth())
                        .sum());
    }

    private static void addCauses(ArrayNode json, RequestsByCause mean, RequestsByCause recent) {
        Arrays.stream(CostCause.values())
                .sorted(Comparator.comparingDouble(
                                (CostCause cause) -> mean.of(cause).dollarsPerMonth())
                        .reversed())
                .forEach(cause -> putPrices(
                        json.addObject()
                                .put("cause", cause.name().toLowerCase(Locale.ROOT))
                                .put("description", cause.description()),
                        mean.of(cause),
                        recent.of(cause)));
    }

    private void addServers(ArrayNode json) {
        servers.stream().sorted(Comparator.comparing(ServerUsage::address)).forEach(server -> {
            ObjectNode entry = json.addObject().put("address", server.address()).put("seconds", server.seconds());
            putPrices(entry, server.mean().sum(), server.recent().sum());
            server.peak().ifPresent(peak -> putPeak(entry, peak));
        });
    }

    private static void putCapacity(ObjectNode json, Requests peak, RequestsByCause mean) {
        FixedCapacity advised = FixedCapacity.advisedFor(peak, mean);
        BigDecimal onDemand = cents(mean.sum().tableDollarsPerMonth());
        BigDecimal fixed = cents(advised.dollarsPerMonth());
        putPeak(json, peak);
        json.put("write_units", advised.writeUnits())
                .put("read_units", advised.readUnits())
                .put("on_demand_dollars_per_month", onDemand)
                .put("fixed_dollars_per_month", fixed)
                .put("saved_dollars_per_month", onDemand.subtract(fixed));
    }

    private void addClients(ArrayNode json) {
        List<EarlyClient> all =
                servers.stream().flatMap(server -> server.clients().stream()).toList();
        EarlyClient.top(all)
                .forEach(client -> json.addObject()
                        .put("client_id", client.key().clientId())
                        .put("address", client.key().address())
                        .put("cause", client.key().cause())
                        .put("slowed_by_ceiling", client.slowedByCeiling())
                        .put("requests", client.requests())
                        .put(
                                "last_request",
                                client.last().truncatedTo(ChronoUnit.SECONDS).toString()));
    }

    private static void putPrices(ObjectNode json, Requests mean, Requests recent) {
        json.put("dollars_per_month", cents(mean.dollarsPerMonth()))
                .put("recent_dollars_per_month", cents(recent.dollarsPerMonth()));
    }

    private static void putPeak(ObjectNode json, Requests peak) {
        json.put("peak_write_units", ServerUsage.rounded(peak.writeUnits(), 1))
                .put("peak_read_units", ServerUsage.rounded(peak.readUnits(), 1));
    }

    private static BigDecimal cents(double dollars) {
        return ServerUsage.rounded(dollars, 2);
    }
}
