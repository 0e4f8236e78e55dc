package io.tidemark.store.aws;

import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.apache.hc.client5.http.impl.ConnectionShutdownException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.dynamodb.model.GetItemRequest;

final class AwsRequestSenderTest {
    private final AwsRequestSender sender = new AwsRequestSender(1, Duration.ZERO);

    static List<RuntimeException> failuresOfTheHttpClient() {
        return List.of(
                new CancellationException(),
                new ConnectionShutdownException(),
                new IllegalStateException("Endpoint is not connected"),
                new UncheckedIOException(new IOException("reset")));
    }

    @ParameterizedTest
    @MethodSource("failuresOfTheHttpClient")
    void failureThatTheSdkDoesNotWrapIsAnOutage(RuntimeException failure) {
        LossyAwsConnection.assertUnavailable(() -> fail(false, failure), Effect.NONE, Kind.OUTAGE);
        LossyAwsConnection.assertUnavailable(() -> fail(true, failure), Effect.UNKNOWN, Kind.OUTAGE);
    }

    private void fail(boolean writes, RuntimeException failure) {
        sender.call(new AwsCall("dynamodb:Any", "table t", writes), GetItemRequest.builder(), () -> {
            throw failure;
        });
    }
}
