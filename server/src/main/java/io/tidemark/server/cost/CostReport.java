package io.tidemark.server.cost;

import io.tidemark.cluster.cost.CostCause;
import io.tidemark.wire.Cost;
import io.tidemark.wire.Metadata;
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

    Cost response(Metadata metadata) {
        RequestsByCause mean =
                servers.stream().map(ServerUsage::mean).reduce(RequestsByCause.NONE, RequestsByCause::plus);
        RequestsByCause recent =
                servers.stream().map(ServerUsage::recent).reduce(RequestsByCause.NONE, RequestsByCause::plus);
        return new Cost(
                metadata,
                isBilled,
                monthly(mean.sum()),
                monthly(recent.sum()),
                causes(mean, recent),
                servers.stream()
                        .sorted(Comparator.comparing(ServerUsage::address))
                        .map(CostReport::server)
                        .toList(),
                missing,
                peak().map(peak -> capacity(peak, mean)).orElse(null),
                new Cost.Cap(cents(savedByCap())),
                clients());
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

    /** A few small uploads cost less than the one large upload that a cap would make of them. */
    private double savedByCap() {
        return Math.max(
                0,
                servers.stream()
                        .mapToDouble(server -> server.avoidable().dollarsPerMonth())
                        .sum());
    }

    private static List<Cost.Cause> causes(RequestsByCause mean, RequestsByCause recent) {
        return Arrays.stream(CostCause.values())
                .sorted(Comparator.comparingDouble(
                                (CostCause cause) -> mean.of(cause).dollarsPerMonth())
                        .reversed())
                .map(cause -> new Cost.Cause(
                        cause.name().toLowerCase(Locale.ROOT),
                        cause.description(),
                        monthly(mean.of(cause)),
                        monthly(recent.of(cause))))
                .toList();
    }

    private static Cost.Server server(ServerUsage server) {
        return new Cost.Server(
                server.address(),
                server.seconds(),
                monthly(server.mean().sum()),
                monthly(server.recent().sum()),
                server.peak().map(peak -> units(peak.writeUnits())),
                server.peak().map(peak -> units(peak.readUnits())));
    }

    private static Cost.Capacity capacity(Requests peak, RequestsByCause mean) {
        FixedCapacity advised = FixedCapacity.advisedFor(peak, mean);
        BigDecimal onDemand = cents(mean.sum().tableDollarsPerMonth());
        BigDecimal fixed = cents(advised.dollarsPerMonth());
        return new Cost.Capacity(
                units(peak.writeUnits()),
                units(peak.readUnits()),
                advised.writeUnits(),
                advised.readUnits(),
                onDemand,
                fixed,
                onDemand.subtract(fixed));
    }

    private List<Cost.Client> clients() {
        List<EarlyClient> all =
                servers.stream().flatMap(server -> server.clients().stream()).toList();
        return EarlyClient.top(all).stream()
                .map(client -> new Cost.Client(
                        client.key().clientId(),
                        client.key().address(),
                        client.key().cause(),
                        client.slowedByCap(),
                        client.requests(),
                        client.last().truncatedTo(ChronoUnit.SECONDS).toString()))
                .toList();
    }

    private static BigDecimal monthly(Requests requests) {
        return cents(requests.dollarsPerMonth());
    }

    private static BigDecimal units(double perSecond) {
        return ServerUsage.rounded(perSecond, 1);
    }

    private static BigDecimal cents(double dollars) {
        return ServerUsage.rounded(dollars, 2);
    }
}
