package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that Tidemark reports errors while S3 and DynamoDB reject all requests, and works again afterwards. */
@NeedsAws
class UnusableAwsStoresIT {
    private static final LossyAwsConnection WIRE = new LossyAwsConnection(AwsTestEndpoint.newStores());
    private static final FaultProxy PROXY = WIRE.proxy();

    @AfterAll
    static void close() {
        WIRE.close();
    }

    @ParameterizedTest
    @CsvSource({
        "THROTTLED, THROTTLED",
        "ERROR_503, OUTAGE",
        "DENIED, DENIED",
        "MISSING, MISSING",
        "OTHER_REGION, MISSING",
    })
    void appendAndLookupErrorsSayWhyAwsRejectsTheRequests(AwsConnectionFault fault, Kind kind) {
        PROXY.reset();
        LogWithLostRequests log = new LogWithLostRequests("unusable-" + fault, WIRE.direct(), WIRE.stores(), 1);
        assertThat(log.produce("first", 10, Optional.empty())).isInstanceOf(ResultOrError.Success.class);

        PROXY.inject(_ -> fault);
        assertRejected(log.lookUp(10), kind);
        assertRejected(log.produce("second", 20, Optional.empty()), kind);
        assertThat(log.all()).hasSize(1);

        PROXY.reset();
        assertThat(log.lookUp(10)).isEqualTo(ResultOrError.of(Optional.of(0L)));
        assertThat(log.produce("second", 20, Optional.empty())).isInstanceOf(ResultOrError.Success.class);
        assertThat(log.all())
                .extracting(LogWithLostRequests.FetchedValue::value)
                .containsExactly("first", "second");
    }

    private static void assertRejected(ResultOrError<?> answer, Kind kind) {
        KafkaErrorDetails refusal = ((ResultOrError.Failure<?>) answer).details();
        assertThat(refusal.error()).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(refusal.message()).endsWith(kind.advice());
    }
}
