package io.tidemark.server.http;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.common.Bytes;
import java.util.Map;

/** Serves the web page with its files, {@code /healthz} and {@code /metrics}. Thread-safe. */
final class UiAndMonitoringEndpoints {
    private final RequestMetrics metrics;

    UiAndMonitoringEndpoints(RequestMetrics metrics) {
        this.metrics = metrics;
    }

    Map<String, RouteHandler> byId() {
        return Map.of(
                "getHealth", _ -> ApiReply.json(200, Bytes.utf8("{\"status\":\"ready\"}")),
                "getMetrics", _ -> metrics.report(),
                "getPage", _ -> PageFiles.start(),
                "getPageFile", request -> PageFiles.file(request.variable("file")));
    }
}
