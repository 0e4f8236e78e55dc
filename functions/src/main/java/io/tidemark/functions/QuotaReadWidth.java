package io.tidemark.functions;

import io.tidemark.api.ReadWidth;
import io.tidemark.store.aws.AwsSettings;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.LambdaClientBuilder;

/**
 * Limits the parallelism of one read to a tenth of the account's unreserved Lambda concurrency, so that several
 * concurrent reads still leave capacity for writes.
 */
final class QuotaReadWidth implements ReadWidth {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaReadWidth.class);
    private static final Duration VALID = Duration.ofHours(1);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int SHARE = 10;

    private final AwsSettings aws;
    private final int cap;
    private final Clock clock;
    private int unreserved;
    private Instant validUntil = Instant.MIN;

    QuotaReadWidth(AwsSettings aws, int cap, Clock clock) {
        this.aws = aws;
        this.cap = cap;
        this.clock = clock;
    }

    @Override
    public synchronized int known() {
        return Math.min(cap, Math.max(OF_A_NEW_ACCOUNT, unreserved / SHARE));
    }

    @Override
    public synchronized int refreshed() {
        if (clock.instant().isBefore(validUntil)) {
            return known();
        }
        OptionalInt quota = askLambda();
        if (quota.isPresent()) {
            unreserved = quota.getAsInt();
            validUntil = clock.instant().plus(VALID);
        } else {
            // The quota rarely changes, so the last known value is still the best guess.
            validUntil = clock.instant().plus(RETRY_DELAY);
        }
        return known();
    }

    /**
     * Returns the unreserved concurrency, or empty if the request fails. Closes its connection, which would be stale
     * after a SnapStart restore.
     */
    OptionalInt askLambda() {
        LambdaClientBuilder builder = LambdaClient.builder()
                .httpClientBuilder(Apache5HttpClient.builder())
                .overrideConfiguration(client -> client.apiCallTimeout(TIMEOUT));
        aws.endpoint().ifPresent(builder::endpointOverride);
        try (LambdaClient lambda = builder.build()) {
            return OptionalInt.of(lambda.getAccountSettings().accountLimit().unreservedConcurrentExecutions());
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot read the Lambda concurrency quota, so large reads keep their current"
                            + " parallelism, reason={}",
                    e.toString());
            return OptionalInt.empty();
        }
    }
}
