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

    private static final String TABLE = "the table";
    private static final String BUCKET = "the bucket";

    private static final String CHANGED =
            "A proxy or gateway on the way probably changes or refuses this request. Let it pass as it is.";
    private static final String SIZE_LIMIT =
            "A firewall or gateway on the way probably allows less than 6 MB. Raise its"
                    + " limit, or keep requests and answers smaller. If the function ran out of memory, raise its memory_mb.";

    private Checks() {}

    static Check connection(Runnable connect) {
        return new Check(
                CONNECTION,
                ADMIN,
                List.of(),
                connect,
                TABLE,
                "If the URL may be wrong: it is the module's output api_url, or the address of a server.");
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
                        "A proxy or gateway on the way probably drops the header Idempotency-Key. Let it pass:"
                                + " without it, a repeated write is stored twice."),
                new Check(READ, FETCH, List.of(LARGE_WRITE), probes::readLarge, BUCKET, CHANGED),
                new Check(
                        BINARY_BODY,
                        PRODUCE,
                        List.of(READ),
                        probes::writeAndReadBatch,
                        TABLE,
                        "A proxy or gateway on the way probably treats bodies as text. Let it pass"
                                + " application/octet-stream in both directions: the commands load and read need it."),
                new Check("lookup", LOOKUP, List.of(SMALL_WRITE), probes::lookUp, TABLE, CHANGED),
                new Check(
                        "time range",
                        FETCH,
                        List.of(SMALL_WRITE),
                        probes::readRange,
                        TABLE,
                        "A proxy or gateway on the way probably changes the query. Let it pass as it is, or give times"
                                + " as milliseconds."),
                new Check(
                        "colon in a route",
                        FETCH,
                        List.of(SMALL_WRITE),
                        probes::callRouteWithColon,
                        TABLE,
                        "Either a proxy or gateway on the way changes or refuses a \":\" in a path, or your credentials"
                                + " may not call such routes. Let paths pass as they are, and allow POST on records:read."
                                + " Queues, transactions and each read of the clients need these paths."),
                new Check(
                        "transaction",
                        TRANSACTIONS,
                        List.of(SMALL_WRITE),
                        probes::commitTransaction,
                        TABLE,
                        "A proxy on the way probably drops the headers that begin with Tidemark-. Let them pass."),
                new Check(
                        "encoded path",
                        TRANSACTIONS,
                        List.of(),
                        probes::encodePath,
                        TABLE,
                        "The gateway decodes paths in another way than the functions expect. Use only letters, digits,"
                                + " \".\", \"_\" and \"-\" in subjects and transactional ids."),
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
                        "A proxy or gateway on the way probably changes the query, Content-Encoding or the status of a"
                                + " POST. Let them pass as they are: a sender to values takes status 200 for stored."),
                new Check("registry", SCHEMAS, List.of(), probes::readRegistry, TABLE, CHANGED));
    }

    static Check subscription(Probes probes, String function, Duration wait) {
        return new Check(
                SUBSCRIPTION,
                ADMIN,
                List.of(SMALL_WRITE),
                () -> probes.awaitDelivery(function, wait),
                TABLE,
                "The function must be among the module's subscriber_functions, and accept a record with the value "
                        + Probes.DELIVERED_VALUE + ". If it was not called, wake or deliver fails, or does not run. "
                        + Check.readTheLog("wake") + ", or NAME-deliver");
    }

    static Check maintenance(Probes probes, Duration wait) {
        return new Check(
                MAINTENANCE,
                ADMIN,
                List.of(SMALL_WRITE),
                () -> probes.awaitRetention(wait),
                TABLE,
                "Maintenance is off, fails, or runs less often. Check the module's maintenance_enabled and"
                        + " maintenance_schedule, or a server's --maintenance-interval, and give a longer --wait. "
                        + Check.readTheLog("maintenance"));
    }
}
