package io.tidemark.server.kafka;

import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import java.time.Duration;
import java.util.function.Supplier;

/** Server for {@code benchmarks/slow-stores.sh}. Its in-memory stores simulate the latency of AWS. */
public final class SlowStoreServer implements StoreInterceptor {
    private static final Duration OBJECT_DELAY = Duration.ofMillis(25);
    private static final Duration ITEM_DELAY = Duration.ofMillis(5);

    private SlowStoreServer() {}

    /** Prints the address of the server, and serves until the process is killed. */
    public static void main(String[] arguments) throws InterruptedException {
        try (TestServer server = new TestServer(NetworkLimits.DEFAULT, new SlowStoreServer())) {
            System.out.println(server.bootstrapServers());
            Thread.sleep(Long.MAX_VALUE);
        }
    }

    @Override
    public <T> T intercept(StoreCall call, Supplier<T> action) {
        Duration delay = call.isForObjects() ? OBJECT_DELAY : ITEM_DELAY;
        try {
            Thread.sleep(delay.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return action.get();
    }
}
