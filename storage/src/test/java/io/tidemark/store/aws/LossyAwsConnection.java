package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.aws.AwsSettings.AwsCallLimits;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/** Two connections to the same S3 bucket and DynamoDB table: a direct one, and one through a {@link FaultProxy}. */
final class LossyAwsConnection implements AutoCloseable {
    /**
     * Timeouts of 2 seconds for AWS requests. Use them only in tests that expect a timeout. Other tests would become
     * flaky, because a normal request can take longer on a slow machine.
     */
    private static final AwsCallLimits SHORT_TIMEOUT =
            new AwsCallLimits(Duration.ofSeconds(2), Duration.ofSeconds(2), AwsTestEndpoint.LONG_TIMEOUT.call(), 3, 8);

    private final AwsSettings settings;
    private final FaultProxy proxy;
    private final AwsStores direct;
    private final AwsStores proxied;
    private final AwsStores proxiedWithShortTimeout;
    private final AwsStores proxiedForHeldRequests;

    LossyAwsConnection(AwsSettings settings) {
        this.settings = settings;
        this.proxy = new FaultProxy(settings.endpoint().orElseThrow());
        this.direct = AwsTestEndpoint.open(settings);
        this.proxied = AwsTestEndpoint.open(settings.withEndpoint(proxy.uri()));
        this.proxiedWithShortTimeout =
                AwsTestEndpoint.open(settings.withEndpoint(proxy.uri()).withLimits(SHORT_TIMEOUT));
        this.proxiedForHeldRequests = new AwsStores(
                settings.withEndpoint(proxy.uri()),
                new SecureRandom(),
                _ -> new HeldRequestTimeouts(proxy),
                Optional.empty());
    }

    FaultProxy proxy() {
        return proxy;
    }

    AwsSettings settings() {
        return settings;
    }

    /** Returns stores with a direct connection, so their requests never fail because of injected faults. */
    AwsStores direct() {
        return direct;
    }

    /** Returns stores whose requests go through the proxy, so that tests can make them fail. */
    AwsStores stores() {
        return proxied;
    }

    /** Returns stores for testing the given fault. If the fault is a delay, the delayed request has a short timeout. */
    AwsStores stores(AwsConnectionFault fault) {
        return fault.isLate() ? proxiedForHeldRequests : proxied;
    }

    /** Works like {@link #stores(AwsConnectionFault)}, but the timeout comes from the settings, so each request has it. */
    AwsStores storesForOneRequest(AwsConnectionFault fault) {
        return fault.isLate() ? proxiedWithShortTimeout : proxied;
    }

    @Override
    public void close() {
        proxied.close();
        proxiedForHeldRequests.close();
        proxiedWithShortTimeout.close();
        direct.close();
        proxy.close();
    }

    static void assertUnavailable(Runnable call, Effect effect, Kind kind) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(StoreUnavailableException.class, e -> {
            assertThat(e.effect()).isEqualTo(effect);
            assertThat(e.kind()).isEqualTo(kind);
        });
    }
}
