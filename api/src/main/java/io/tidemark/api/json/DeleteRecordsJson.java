package io.tidemark.api.json;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.topic.TopicName;
import io.tidemark.wire.Deletion;
import io.tidemark.wire.DeletionResults;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Parses the JSON of a DeleteRecords request, and writes the JSON of its response. */
public final class DeleteRecordsJson {
    private static final long HIGH_WATERMARK = -1;
    private static final long NO_OFFSET = -1;

    private DeleteRecordsJson() {}

    public static DeleteRecordsRequest read(TopicName topic, String text) {
        List<DeleteRecordsRequest.PartitionDeletion> entries = new ArrayList<>();
        for (Deletion.Partition partition :
                RequestBinder.read(text, Deletion.class).partitions()) {
            Optional<Long> before = Optional.of(partition.beforeOffset()).filter(offset -> offset != HIGH_WATERMARK);
            entries.add(new DeleteRecordsRequest.PartitionDeletion(partition.partitionId(), before));
        }
        return new DeleteRecordsRequest(topic, entries);
    }

    public static DeletionResults results(DeleteRecordsRequest request, List<ResultOrError<Long>> answers) {
        List<DeletionResults.Result> results = new ArrayList<>();
        for (int i = 0; i < answers.size(); i++) {
            ResultOrError<Long> answer = answers.get(i);
            PartitionError error = PartitionError.of(answer);
            results.add(new DeletionResults.Result(
                    request.partitions().get(i).partition(),
                    answer.orElseGet(_ -> NO_OFFSET),
                    error.name(),
                    error.code(),
                    error.message()));
        }
        return new DeletionResults(results);
    }
}
