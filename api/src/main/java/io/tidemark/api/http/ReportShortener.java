package io.tidemark.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.common.Bytes;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * Writes an error, or the result for a record, into a limited number of bytes. A client cannot ask for a smaller one,
 * and must learn what was stored. So explanations give way, while codes and offsets stay.
 */
public final class ReportShortener {
    /** A text is not cut to fewer characters than this. */
    private static final int SHORTEST_TEXT = 8;

    private ReportShortener() {}

    /** Returns the report as JSON that needs at most so many bytes in a Lambda response. May change the report. */
    public static Bytes within(ObjectNode report, long maxBytes) {
        while (true) {
            Bytes json = Bytes.wrap(StrictJsonMapper.bytes(report));
            if (GatewayResponse.sizeOf(json) <= maxBytes || !shorten(report)) {
                return json;
            }
        }
    }

    /** Returns false if nothing more can be left out. */
    private static boolean shorten(ObjectNode report) {
        return halveRecordErrors(report)
                || removeSubject(report.path("key"))
                || removeSubject(report.path("value"))
                || halveLongerText(report);
    }

    private static boolean halveRecordErrors(ObjectNode report) {
        if (!(report.path("record_errors") instanceof ArrayNode errors) || errors.isEmpty()) {
            return false;
        }
        errors.valueStream().limit(errors.size() / 2).forEach(report.putArray("record_errors")::add);
        return true;
    }

    private static boolean removeSubject(JsonNode payload) {
        if (!(payload instanceof ObjectNode object) || !object.has("subject")) {
            return false;
        }
        object.remove("subject");
        return true;
    }

    private static boolean halveLongerText(ObjectNode report) {
        String field = Stream.of("message", "warning")
                .max(Comparator.comparingInt(name -> report.path(name).asText().length()))
                .orElseThrow();
        String text = report.path(field).asText();
        if (text.length() < 2 * SHORTEST_TEXT) {
            return false;
        }
        report.put(field, text.substring(0, text.length() / 2) + "…");
        return true;
    }
}
