package io.tidemark.server;

import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A process that takes the place of the function {@code deliver}, because a server on AWS delivers nothing. It appends
 * each delivered value to a file, after its own name. The tests of the next release run this file from its source.
 *
 * <p>Arguments: endpoint, table, bucket, the file, and the name. It ends when a file with its name exists beside that file.
 */
public final class SubscriptionDeliverer {
    /** After this time, another process gets its chance with the partition. */
    private static final Duration TURN = Duration.ofSeconds(1);

    private SubscriptionDeliverer() {}

    public static void main(String[] arguments) throws InterruptedException {
        Duration patience = Duration.ofMinutes(1);
        AwsSettings settings = AwsSettings.of(arguments[1], arguments[2])
                .withEndpoint(URI.create(arguments[0]))
                .withRegion("us-east-1")
                .withLimits(new AwsSettings.AwsCallLimits(patience, patience, patience, 3, 10));
        Path file = Path.of(arguments[3]);
        String name = arguments[4];
        try (AwsStores stores = AwsStores.open(settings, new SecureRandom())) {
            SubscriptionService subscriptions = new TestProcess(
                            stores.objects(), stores.items(), ProductionRuntimeEnvironment.create())
                    .subscriptions();
            SubscriberInvoker subscriber = (_, records) -> append(file, name, records);
            while (!Files.exists(file.resolveSibling(name))) {
                subscriptions.wakeAll(partition -> {
                    long end = System.nanoTime() + TURN.toNanos();
                    subscriptions.deliver(
                            partition, subscriber, RequestDeadline.whileWanted(() -> System.nanoTime() < end), _ -> {});
                });
                Thread.sleep(TURN.toMillis());
            }
        }
    }

    private static SubscriberInvoker.Response append(Path file, String name, List<DeliveredRecord> records) {
        String lines = records.stream()
                .map(delivered ->
                        name + " " + delivered.record().value().orElseThrow().utf8() + "\n")
                .collect(Collectors.joining());
        try {
            Files.writeString(file, lines, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new SubscriberInvoker.Response.Handled();
    }
}
