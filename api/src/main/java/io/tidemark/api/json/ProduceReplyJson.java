package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.record.Bytes;
import io.tidemark.record.ResultOrError;
import io.tidemark.topic.TopicName;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;

/** Writes the response to a produce request. It has a result for each record, in the order of the request. */
public final class ProduceReplyJson {
    private final String clusterId;
    private final TopicName topic;
    private final LongFunction<Optional<String>> retentionWarning;

    /** @param retentionWarning gives the warning for a stored timestamp that is too old for the topic */
    public ProduceReplyJson(String clusterId, TopicName topic, LongFunction<Optional<String>> retentionWarning) {
        this.retentionWarning = retentionWarning;
        this.clusterId = clusterId;
        this.topic = topic;
    }

    /**
     * Returns the response to a request whose records are concatenated JSON objects. The response has one line of JSON
     * for each record, with the result of that record.
     */
    public Bytes stream(List<NewRecordJson> records, List<ResultOrError<RecordAppendResult>> answers) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < records.size(); i++) {
            ObjectNode report = StrictJsonMapper.object();
            if (answers.get(i) instanceof ResultOrError.Success<RecordAppendResult> success) {
                report.put("error_code", 200);
                put(report, records.get(i), success.value());
            } else {
                putProblem(report, records.get(i), answers.get(i));
            }
            out.writeBytes(StrictJsonMapper.bytes(report));
            out.write('\n');
        }
        return Bytes.wrap(out.toByteArray());
    }

    /**
     * Returns the response to a request of the form {@code {"entries": [...]}}. The response has two lists: the stored
     * records and the failed records.
     */
    public ObjectNode batch(ProduceRequestJson body, List<ResultOrError<RecordAppendResult>> answers) {
        ObjectNode reports = StrictJsonMapper.object();
        ArrayNode successes = reports.putArray("successes");
        ArrayNode failures = reports.putArray("failures");
        for (int i = 0; i < answers.size(); i++) {
            String id = body.ids().get(i);
            if (answers.get(i) instanceof ResultOrError.Success<RecordAppendResult> success) {
                put(successes.addObject().put("id", id), body.records().get(i), success.value());
            } else {
                putProblem(failures.addObject().put("id", id), body.records().get(i), answers.get(i));
            }
        }
        return reports;
    }

    private void put(ObjectNode report, NewRecordJson record, RecordAppendResult produced) {
        report.put("cluster_id", clusterId)
                .put("topic_name", topic.value())
                .put("partition_id", produced.partition())
                .put("offset", produced.offset())
                .put("timestamp", produced.timestampMs());
        record.key().ifPresent(key -> key.putInto(report.putObject("key")));
        record.value().ifPresent(value -> value.putInto(report.putObject("value")));
        List<String> warnings = new ArrayList<>(record.warnings());
        retentionWarning.apply(produced.timestampMs()).ifPresent(warnings::add);
        putWarnings(report, warnings);
    }

    private static void putWarnings(ObjectNode report, List<String> warnings) {
        if (!warnings.isEmpty()) {
            report.put("warning", String.join(" ", warnings));
        }
    }

    private static void putProblem(ObjectNode report, NewRecordJson record, ResultOrError<RecordAppendResult> answer) {
        ResultOrError.Failure<RecordAppendResult> refused = (ResultOrError.Failure<RecordAppendResult>) answer;
        report.setAll(HttpErrorConverter.problem(refused.details()).toJson());
        putWarnings(report, record.warnings());
    }
}
