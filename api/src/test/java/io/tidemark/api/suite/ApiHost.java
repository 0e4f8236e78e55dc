package io.tidemark.api.suite;

import io.tidemark.api.HandlerDependencies;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** A host of the API under test. {@link java.util.ServiceLoader} finds the host of the module whose tests run. */
public interface ApiHost extends AutoCloseable {
    void start(HandlerDependencies service);

    /** @param target the path and query of the URL */
    InMemoryApiClient.ApiResponse send(String method, String target, Map<String, String> headers, byte[] body);

    default InMemoryApiClient.ApiResponse send(String method, String target, Map<String, String> headers, String body) {
        return send(method, target, headers, body.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    void close();
}
