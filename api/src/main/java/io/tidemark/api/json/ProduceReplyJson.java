package io.tidemark.api.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.tidemark.api.http.GatewayResponse;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.ReportShortener;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Writes the response to a produce request. It has a result for each record, in the order of the request. */
public final class ProduceReplyJson {
    private static final Bytes LINE_END = Bytes.utf8("\n");

    /** The bytes reserved for the names of the two lists. */
    private static final int FRAME_BYTES = 100;

    private final String clusterId;
    private final TopicName topic;
    private final ProduceResults results;
    private final LongFunction<Optional<String>> retentionWarning;

    /** @param retentionWarning gives the warning for a stored timestamp that is too old for the topic */
    public ProduceReplyJson(
            String clusterId,
            TopicName topic,
            ProduceResults results,
            LongFunction<Optional<String>> retentionWarning) {
        this.retentionWarning = retentionWarning;
        this.clusterId = clusterId;
        this.topic = topic;
        this.results = results;
    }

    /**
     * Returns the response to a request whose records are concatenated JSON objects. The response has one line of JSON
     * for each record, with the result of that record.
     */
    public Bytes stream(List<NewRecordJson> records) {
        List<Bytes> reports = reports(records.size(), i -> report(Optional.empty(), records.get(i), i));
        return Bytes.concat(
                reports.stream().flatMap(report -> Stream.of(report, LINE_END)).toList());
    }

    /**
     * Returns the response to a request of the form {@code {"entries": [...]}}. The response has two lists: the stored
     * records and the failed records.
     */
    public Bytes batch(ProduceRequestJson body) {
        List<Bytes> reports = reports(
                body.records().size(),
                i -> report(Optional.of(body.ids().get(i)), body.records().get(i), i));
        ObjectNode json = StrictJsonMapper.object();
        ArrayNode successes = json.putArray("successes");
        ArrayNode failures = json.putArray("failures");
        for (int i = 0; i < reports.size(); i++) {
            (results.isStored(i) ? successes : failures)
                    .addRawValue(new RawValue(reports.get(i).utf8()));
        }
        return Bytes.wrap(StrictJsonMapper.bytes(json));
    }

    /**
     * Writes the result of each record. If they are too large together, each gets an equal share of the response. An
     * error in place of the results would make the client send stored records again.
     */
    private static List<Bytes> reports(int count, IntFunction<Bytes> report) {
        long freeBytes = HttpLimits.MAX_CARRIED_BYTES - FRAME_BYTES - count * GatewayResponse.sizeOf(LINE_END);
        List<Bytes> whole = new ArrayList<>(count);
        long sizeBytes = 0;
        for (int i = 0; i < count && sizeBytes <= freeBytes; i++) {
            whole.add(report.apply(i));
            sizeBytes += GatewayResponse.sizeOf(whole.get(i));
        }
        return sizeBytes <= freeBytes
                ? whole
                : IntStream.range(0, count)
                        .mapToObj(i -> ReportShortener.within(
                                (ObjectNode)
                                        StrictJsonMapper.read(report.apply(i).utf8()),
                                freeBytes / count))
                        .toList();
    }

    /** A request has thousands of records, so the result of a stored one builds no tree. */
    private Bytes report(Optional<String> id, NewRecordJson record, int index) {
        ResultOrError<RecordAppendResult> result = results.all().get(index);
        Optional<HttpError> error = results.errorOf(index);
        if (error.isEmpty()) {
            return StrictJsonMapper.writeObject(json -> {
                if (id.isPresent()) {
                    json.writeStringField("id", id.get());
                } else {
                    json.writeNumberField("error_code", 200);
                }
                writeStored(json, record, HttpErrorConverter.valueOf(result));
            });
        }
        ObjectNode report = StrictJsonMapper.object();
        id.ifPresent(text -> report.put("id", text));
        report.setAll(error.get().toJson());
        if (result instanceof ResultOrError.Success<RecordAppendResult> earlier) {
            // The sender can look up the other record that its key has stored.
            Bytes position = StrictJsonMapper.writeObject(json -> writeStored(json, record, earlier.value()));
            report.setAll((ObjectNode) StrictJsonMapper.read(position.utf8()));
        } else if (!record.warnings().isEmpty()) {
            report.put("warning", String.join(" ", record.warnings()));
        }
        return Bytes.wrap(StrictJsonMapper.bytes(report));
    }

    private void writeStored(JsonGenerator json, NewRecordJson record, RecordAppendResult produced) throws IOException {
        json.writeStringField("cluster_id", clusterId);
        json.writeStringField("topic_name", topic.value());
        json.writeNumberField("partition_id", produced.partition());
        json.writeNumberField("offset", produced.offset());
        json.writeNumberField("timestamp", produced.timestampMs());
        if (record.key().isPresent()) {
            record.key().get().write(json, "key");
        }
        if (record.value().isPresent()) {
            record.value().get().write(json, "value");
        }
        if (produced.repeated()) {
            json.writeBooleanField("repeated", true);
        }
        if (produced.differs()) {
            json.writeBooleanField("content_differs", true);
        }
        List<String> warnings = new ArrayList<>(record.warnings());
        retentionWarning.apply(produced.timestampMs()).ifPresent(warnings::add);
        if (!warnings.isEmpty()) {
            json.writeStringField("warning", String.join(" ", warnings));
        }
    }
}
