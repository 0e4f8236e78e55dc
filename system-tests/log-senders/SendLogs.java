import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Value;
import io.opentelemetry.api.logs.Logger;
import io.opentelemetry.api.logs.Severity;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Exports the logs that sdk_exports.py expects. The environment configures the SDK. */
public final class SendLogs {
    private SendLogs() {}

    public static void main(String[] arguments) {
        OpenTelemetrySdk sdk = AutoConfiguredOpenTelemetrySdk.initialize().getOpenTelemetrySdk();
        Logger logger = sdk.getLogsBridge()
                .loggerBuilder("orders")
                .setInstrumentationVersion("1.2")
                .build();
        SpanContext span = SpanContext.create(
                "5b8efff798038103d269b633813fc60c",
                "eee19b7ec3c1b174",
                TraceFlags.getSampled(),
                TraceState.getDefault());
        logger.logRecordBuilder()
                .setTimestamp(Instant.parse("2026-05-20T16:00:00.123456789Z"))
                .setContext(Context.root().with(Span.wrap(span)))
                .setSeverity(Severity.ERROR)
                .setSeverityText("severe")
                .setEventName("order.failed")
                .setBody("Zürich 🚲\n\tat line 7")
                .setAttribute(AttributeKey.longKey("http.response.status_code"), 504L)
                .setAttribute(AttributeKey.longKey("order.id"), Long.MIN_VALUE + 1)
                .setAttribute(AttributeKey.doubleKey("ratio"), 0.25)
                .setAttribute(AttributeKey.booleanKey("retried"), false)
                .setAttribute(AttributeKey.stringArrayKey("tags"), List.of("a", ""))
                .emit();
        logger.logRecordBuilder().setBody("x".repeat(1_100_000)).emit();
        logger.logRecordBuilder()
                .setTimestamp(Instant.parse("2062-01-01T00:00:00Z"))
                .setBody(Value.of(Map.of("raw", Value.of(new byte[] {0, -1}))))
                .emit();
        for (int n = 0; n < 1_500; n++) {
            logger.logRecordBuilder().setSeverity(Severity.INFO).setBody("line " + n).emit();
        }
        sdk.getSdkLoggerProvider().forceFlush().join(5, TimeUnit.MINUTES);
        sdk.close();
    }
}
