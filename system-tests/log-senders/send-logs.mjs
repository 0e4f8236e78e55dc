// Exports the logs that sdk_exports.py expects. The environment configures the SDK.
import { DiagConsoleLogger, DiagLogLevel, ROOT_CONTEXT, SeverityNumber, diag, trace } from "@opentelemetry/api";
import { OTLPLogExporter as JsonExporter } from "@opentelemetry/exporter-logs-otlp-http";
import { OTLPLogExporter as ProtobufExporter } from "@opentelemetry/exporter-logs-otlp-proto";
import { detectResources, envDetector } from "@opentelemetry/resources";
import { BatchLogRecordProcessor, LoggerProvider } from "@opentelemetry/sdk-logs";

diag.setLogger(new DiagConsoleLogger(), DiagLogLevel.WARN);
const isJson = process.env.OTEL_EXPORTER_OTLP_LOGS_PROTOCOL === "http/json";
const provider = new LoggerProvider({
  resource: detectResources({ detectors: [envDetector] }),
  processors: [new BatchLogRecordProcessor({ exporter: isJson ? new JsonExporter() : new ProtobufExporter() })],
});
const logger = provider.getLogger("orders", "1.2");
const span = { traceId: "5b8efff798038103d269b633813fc60c", spanId: "eee19b7ec3c1b174", traceFlags: 1 };
logger.emit({
  timestamp: [Date.parse("2026-05-20T16:00:00Z") / 1000, 123456789],
  context: trace.setSpanContext(ROOT_CONTEXT, span),
  severityNumber: SeverityNumber.ERROR,
  severityText: "severe",
  eventName: "order.failed",
  body: "Zürich 🚲\n\tat line 7",
  attributes: {
    "http.response.status_code": 504,
    "order.id": Number.MIN_SAFE_INTEGER,
    ratio: 0.25,
    retried: false,
    tags: ["a", ""],
  },
});
logger.emit({ body: "x".repeat(1_100_000) });
logger.emit({ timestamp: new Date("2062-01-01T00:00:00Z"), body: { raw: new Uint8Array([0, 255]) } });
for (let n = 0; n < 1500; n++) {
  logger.emit({ severityNumber: SeverityNumber.INFO, body: `line ${n}` });
}
await provider.shutdown();
