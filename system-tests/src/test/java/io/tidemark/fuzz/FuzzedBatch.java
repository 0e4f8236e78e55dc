package io.tidemark.fuzz;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.ProduceLimits;
import io.tidemark.record.BatchValidationSettings;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.server.search.ChangedBatches;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.CompressionType;

/** Checks a batch for several kinds of topics. Each batch that is accepted must be readable. */
public final class FuzzedBatch implements FuzzedParser {
    private final BatchValidator validator =
            new BatchValidator(ProduceLimits.MAX_APPENDED_INFLATED_BYTES, /* collectsTimeEntries= */ true);
    private final List<BatchValidationSettings> topics = Stream.of(
                    Map.of("cleanup.policy", "compact"),
                    Map.of("compression.type", "lz4", "message.timestamp.type", "LogAppendTime"))
            .map(configs -> TestEnvironment.value(TopicConfig.of(configs)).batchRules())
            .toList();

    @Override
    public List<byte[]> examples() {
        return Stream.of(CompressionType.values())
                .map(codec -> ChangedBatches.batch(codec, 2, ChangedBatches.records(2, 2, new byte[40], 0)))
                .toList();
    }

    @Override
    public boolean parse(byte[] input) {
        boolean isAccepted = false;
        for (BatchValidationSettings rules : topics) {
            Bytes batch = Bytes.wrap(ChangedBatches.withChecksum(input));
            if (validator.prepare(batch, rules, Optional.empty(), TestEnvironment.START)
                    instanceof ResultOrError.Success<ValidatedBatch> accepted) {
                StoredBatch stored = StoredBatch.at(0, accepted.value().bytes()).verified();
                isAccepted = !stored.records().isEmpty();
                stored.readTimestamps(_ -> {});
            }
        }
        return isAccepted;
    }
}
