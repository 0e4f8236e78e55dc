package io.tidemark.api.json;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.util.Optional;

/** Kafka's error for one partition of a request, which is NONE for a success. */
record PartitionError(String name, int code, Optional<String> message) {
    static PartitionError of(ResultOrError<?> result) {
        if (result instanceof ResultOrError.Failure<?> failure) {
            KafkaError error = failure.details().error();
            return new PartitionError(
                    error.name(), error.code(), Optional.of(failure.details().message()));
        }
        return new PartitionError(KafkaError.NONE.name(), KafkaError.NONE.code(), Optional.empty());
    }
}
