package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.produce.RecordAppendResult;
import io.tidemark.wire.StoredRun;
import io.tidemark.wire.WireJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;

/**
 * Builds the response to a binary produce request whose records are all stored. The records of different partitions
 * can alternate in a request, so runs are formed within each partition. That usually gives one run for each batch.
 */
public final class StoredRunsJson {
    private StoredRunsJson() {}

    /** @param retentionWarning gives the warning for a stored timestamp that is too old for the topic */
    public static ObjectNode of(ProduceResults results, LongFunction<Optional<String>> retentionWarning) {
        Map<Integer, List<RecordAppendResult>> byPartition = new TreeMap<>();
        ObjectNode json = StrictJsonMapper.object().put("error_code", 200);
        ArrayNode partitionIds = json.arrayNode();
        for (var result : results.all()) {
            RecordAppendResult stored = HttpErrorConverter.valueOf(result);
            partitionIds.add(stored.partition());
            byPartition
                    .computeIfAbsent(stored.partition(), _ -> new ArrayList<>())
                    .add(stored);
        }
        ArrayNode runs = json.putArray("runs");
        for (List<RecordAppendResult> records : byPartition.values()) {
            int start = 0;
            for (int end = 1; end <= records.size(); end++) {
                if (end == records.size() || !continues(records.get(end - 1), records.get(end))) {
                    runs.add(WireJson.tree(run(records.subList(start, end), retentionWarning)));
                    start = end;
                }
            }
        }
        if (byPartition.size() > 1) {
            json.set("partition_ids", partitionIds);
        }
        return json;
    }

    private static boolean continues(RecordAppendResult previous, RecordAppendResult next) {
        return next.offset() == previous.offset() + 1 && next.repeated() == previous.repeated();
    }

    private static StoredRun run(List<RecordAppendResult> records, LongFunction<Optional<String>> retentionWarning) {
        RecordAppendResult first = records.getFirst();
        long oldestMs = records.stream()
                .mapToLong(RecordAppendResult::timestampMs)
                .min()
                .orElseThrow();
        return new StoredRun(
                retentionWarning.apply(oldestMs), first.partition(), first.offset(), records.size(), first.repeated());
    }
}
