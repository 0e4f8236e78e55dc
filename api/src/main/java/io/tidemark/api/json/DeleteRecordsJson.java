package io.tidemark.api.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses the JSON of a DeleteRecords request, and writes the JSON of its response. */
public final class DeleteRecordsJson {
    private static final long HIGH_WATERMARK = -1;
    private static final long NO_OFFSET = -1;

    private DeleteRecordsJson() {}

    public static DeleteRecordsRequest read(TopicName topic, String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, List.of("partitions"));
        body.required("partitions", body.value("partitions"));
        List<DeleteRecordsRequest.PartitionDeletion> entries = new ArrayList<>();
        for (JsonNode node : body.list("partitions", HttpLimits.MAX_PARTITIONS)) {
            JsonFieldReader fields = JsonFieldReader.of(
                    "partitions[" + entries.size() + "]", node, List.of("partition_id", "before_offset"));
            int partition = fields.required(
                            "partition_id", fields.number("partition_id", Integer.MIN_VALUE, Integer.MAX_VALUE))
                    .intValue();
            long before =
                    fields.required("before_offset", fields.number("before_offset", HIGH_WATERMARK, Long.MAX_VALUE));
            entries.add(new DeleteRecordsRequest.PartitionDeletion(
                    partition, before == HIGH_WATERMARK ? Optional.empty() : Optional.of(before)));
        }
        return new DeleteRecordsRequest(topic, entries);
    }

    public static ObjectNode toJson(DeleteRecordsRequest request, List<ResultOrError<Long>> answers) {
        ObjectNode json = StrictJsonMapper.object();
        ArrayNode data = json.putArray("data");
        for (int i = 0; i < answers.size(); i++) {
            ObjectNode deleted = data.addObject()
                    .put("partition_id", request.partitions().get(i).partition());
            deleted.put("low_watermark", answers.get(i).orElseGet(refusal -> NO_OFFSET));
            ListOffsetsJson.putError(deleted, answers.get(i));
        }
        return json;
    }
}
