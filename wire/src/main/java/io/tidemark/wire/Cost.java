package io.tidemark.wire;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the servers' requests to S3 and DynamoDB cost at list prices.
 *
 * @param isBilled False if the data is stored on the server's own machine. The amounts are then not a forecast.
 * @param dollarsPerMonth Based on each server's mean rate since it started, or over the last week.
 * @param recentDollarsPerMonth Based on each server's rate in its last full minute.
 * @param causes Sorted by cost, with the most expensive first.
 * @param missingServers The addresses of live servers that have only just started, and are not included.
 * @param capacity The recommended provisioned capacity. Null if the data is not billed, or if a server's peak is not
 *     known yet.
 * @param clients The Kafka clients with the most requests that did not wait for the commit interval.
 */
@ResourceKind("Cost")
public record Cost(
        Metadata metadata,
        boolean isBilled,
        BigDecimal dollarsPerMonth,
        BigDecimal recentDollarsPerMonth,
        List<Cause> causes,
        List<Server> servers,
        List<String> missingServers,
        @Nullable Capacity capacity,
        Cap ceiling,
        @MaxItems(10) List<Client> clients)
        implements Resource {
    /**
     * One part of the bill.
     *
     * @param cause A stable name, such as {@code uploads} or {@code appends}. Later releases can add names.
     */
    public record Cause(
            String cause, String description, BigDecimal dollarsPerMonth, BigDecimal recentDollarsPerMonth) {}

    /**
     * One server's share of the bill.
     *
     * @param address The host and port for Kafka clients.
     * @param seconds The period that the server's mean and peak cover.
     * @param peakWriteUnits Units per second in the busiest minute. Absent during the first minute.
     */
    public record Server(
            String address,
            long seconds,
            BigDecimal dollarsPerMonth,
            BigDecimal recentDollarsPerMonth,
            Optional<BigDecimal> peakWriteUnits,
            Optional<BigDecimal> peakReadUnits) {}

    /**
     * A provisioned capacity for the DynamoDB table.
     *
     * @param peakWriteUnits The sum of the servers' peaks.
     * @param onDemandDollarsPerMonth The DynamoDB table's share of the bill.
     * @param savedDollarsPerMonth Negative if on-demand capacity is cheaper.
     */
    public record Capacity(
            BigDecimal peakWriteUnits,
            BigDecimal peakReadUnits,
            long writeUnits,
            long readUnits,
            BigDecimal onDemandDollarsPerMonth,
            BigDecimal fixedDollarsPerMonth,
            BigDecimal savedDollarsPerMonth) {}

    /**
     * The effect of a cap on early flushes.
     *
     * @param savedDollarsPerMonth An estimate of what {@code --max-early-flushes 0} would save.
     */
    public record Cap(BigDecimal savedDollarsPerMonth) {}

    /**
     * A Kafka client that causes early flushes.
     *
     * @param clientId The beginning of an arbitrary string that the client has chosen. Escape it before you display it.
     * @param cause {@code prompt}, {@code bulk}, {@code narrow}, {@code probe} or {@code immediate}. Later releases can
     *     add names.
     * @param slowedByCeiling {@code yes}, {@code no} or {@code maybe}. A client with the cause {@code probe} is slowed
     *     down if it waits for its responses.
     */
    public record Client(
            @Schema("maxLength: 100") String clientId,
            String address,
            String cause,
            String slowedByCeiling,
            long requests,
            @Schema("format: date-time") String lastRequest) {}
}
