package io.tidemark.cli.check;

import static io.tidemark.api.route.HttpLambdaFunction.ADMIN;
import static io.tidemark.api.route.HttpLambdaFunction.FETCH;
import static io.tidemark.api.route.HttpLambdaFunction.LOOKUP;
import static io.tidemark.api.route.HttpLambdaFunction.PRODUCE;
import static io.tidemark.api.route.HttpLambdaFunction.QUEUES;
import static io.tidemark.api.route.HttpLambdaFunction.SCHEMAS;
import static io.tidemark.api.route.HttpLambdaFunction.TRANSACTIONS;

import java.time.Duration;
import java.util.List;

/** What {@code tidemark check} tries, in its order, and what a failure of each line most likely means. */
final class Checks {
    private static final String CONNECTION = "connection";
    private static final String TOPIC = "topic";
    private static final String SMALL_WRITE = "small write";
    private static final String SUBSCRIPTION = "subscription";
    private static final String MAINTENANCE = "maintenance";
    private static final String LARGE_WRITE = "large write";
    private static final String READ = "read";
    private static final String BINARY_BODY = "binary body";
    private static final String LARGEST_WRITE = "largest write";

    /** The command fails if it has skipped one of these: most lines need the first two, and the others run on request. */
    static final List<String> REQUIRED = List.of(TOPIC, SMALL_WRITE, SUBSCRIPTION, MAINTENANCE);

    private static final String TABLE = "the DynamoDB table";
    private static final String BUCKET = "the S3 bucket";

    private static final String CHANGED = "A proxy or gateway probably modifies or blocks this request."
            + " Configure it to forward the request unchanged.";
    private static final String SIZE_LIMIT = "A firewall or gateway probably has a size limit below 6 MB."
            + " Increase that limit, or keep requests and responses smaller."
            + " If the function ran out of memory, increase its memory_mb.";

    private Checks() {}

    static Check connection(Runnable connect) {
        return new Check(
                CONNECTION,
                ADMIN,
                List.of(),
                connect,
                TABLE,
                "Check the URL. It must be the module's api_url output, or the address of a server.");
    }

    static List<Check> of(Probes probes) {
        return List.of(
                new Check(TOPIC, ADMIN, List.of(), probes::createTopic, TABLE, CHANGED),
                new Check(SMALL_WRITE, PRODUCE, List.of(TOPIC), probes::writeSmall, TABLE, CHANGED),
                new Check(LARGE_WRITE, PRODUCE, List.of(SMALL_WRITE), probes::writeLarge, BUCKET, SIZE_LIMIT),
                new Check(
                        "repeated key",
                        PRODUCE,
                        List.of(SMALL_WRITE),
                        probes::repeatKey,
                        TABLE,
                        "A proxy or gateway probably drops the Idempotency-Key header."
                                + " Configure it to forward that header. Without it, a retried write is stored twice."),
                new Check(READ, FETCH, List.of(LARGE_WRITE), probes::readLarge, BUCKET, CHANGED),
                new Check(
                        BINARY_BODY,
                        PRODUCE,
                        List.of(READ),
                        probes::writeAndReadBatch,
                        TABLE,
                        "A proxy or gateway probably treats bodies as text."
                                + " Configure it to forward application/octet-stream in both directions,"
                                + " which the clients and the load and read commands require."),
                new Check("lookup", LOOKUP, List.of(SMALL_WRITE), probes::lookUp, TABLE, CHANGED),
                new Check(
                        "time range",
                        FETCH,
                        List.of(SMALL_WRITE),
                        probes::readRange,
                        TABLE,
                        "A proxy or gateway probably modifies the query string."
                                + " Configure it to forward the query string unchanged, or specify times in"
                                + " milliseconds."),
                new Check(
                        "colon in a route",
                        FETCH,
                        List.of(SMALL_WRITE),
                        probes::callRouteWithColon,
                        TABLE,
                        "Either a proxy or gateway modifies or blocks a \":\" in a path, or your"
                                + " credentials do not have permission to call such routes."
                                + " Forward paths unchanged, and allow POST on records:read."
                                + " Queues, transactions and all reads by the clients require these paths."),
                new Check(
                        "transaction",
                        TRANSACTIONS,
                        List.of(SMALL_WRITE),
                        probes::commitTransaction,
                        TABLE,
                        "A proxy probably drops the headers that begin with Tidemark-."
                                + " Configure it to forward them."),
                new Check(
                        "encoded path",
                        TRANSACTIONS,
                        List.of(),
                        probes::encodePath,
                        TABLE,
                        "The gateway decodes paths differently from what the functions expect."
                                + " Use only letters, digits, \".\", \"_\" and \"-\" in subjects and"
                                + " transactional ids."),
                new Check("queue", QUEUES, List.of(SMALL_WRITE), probes::workOnQueue, TABLE, CHANGED),
                new Check(LARGEST_WRITE, PRODUCE, List.of(LARGE_WRITE), probes::writeLargest, BUCKET, SIZE_LIMIT),
                new Check(
                        "largest answer", FETCH, List.of(LARGEST_WRITE, READ), probes::readLargest, BUCKET, SIZE_LIMIT),
                // Its key chooses the partition, so it follows the lines that expect certain offsets.
                new Check(
                        "value",
                        PRODUCE,
                        List.of(BINARY_BODY),
                        probes::writeValue,
                        TABLE,
                        "A proxy or gateway probably modifies the query string, the"
                                + " Content-Encoding header or the status of a POST."
                                + " Configure it to forward them unchanged, because clients of the values"
                                + " route treat status 200 as confirmation that the record was stored."),
                new Check("registry", SCHEMAS, List.of(), probes::readRegistry, TABLE, CHANGED));
    }

    static Check subscription(Probes probes, String function, Duration wait) {
        return new Check(
                SUBSCRIPTION,
                ADMIN,
                List.of(SMALL_WRITE),
                () -> probes.awaitDelivery(function, wait),
                TABLE,
                "The function must be listed in the module's subscriber_functions, and must accept"
                        + " a record with the value " + Probes.DELIVERED_VALUE
                        + ". If it was not invoked, the wake or deliver function is failing or not running. "
                        + Check.readTheLog("wake") + ", or NAME-deliver");
    }

    static Check maintenance(Probes probes, Duration wait) {
        return new Check(
                MAINTENANCE,
                ADMIN,
                List.of(SMALL_WRITE),
                () -> probes.awaitRetention(wait),
                TABLE,
                "Maintenance is disabled, is failing, or has not run yet."
                        + " Check the module's maintenance_enabled and maintenance_schedule, or a server's"
                        + " --maintenance-interval, and specify a longer --wait. " + Check.readTheLog("maintenance"));
    }
}
