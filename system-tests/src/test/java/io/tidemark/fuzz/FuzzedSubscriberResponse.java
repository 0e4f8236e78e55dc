package io.tidemark.fuzz;

import io.tidemark.api.delivery.LambdaKafkaEventCodec;
import io.tidemark.delivery.DeliveredRecord;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Instant;
import java.util.List;

/** Reads what the function of a subscription has answered. */
public final class FuzzedSubscriberResponse implements FuzzedParser {
    private static final List<DeliveredRecord> SENT = List.of(new DeliveredRecord(
            TopicEnvironment.partition(0), 7, TimestampType.CREATE_TIME, StoredRecord.withoutContent(7, 0)));

    @Override
    public List<byte[]> examples() {
        return FuzzedParser.utf8(
                "{\"statusCode\":429,\"headers\":{\"Retry-After\":\"3\"},\"body\":\"{}\"}",
                "{\"batchItemFailures\":[{\"itemIdentifier\":{\"partition\":\"orders-0\",\"offset\":7}}]}",
                "{\"errorMessage\":\"no such account\"}");
    }

    @Override
    public boolean parse(byte[] input) {
        LambdaKafkaEventCodec.error(input);
        LambdaKafkaEventCodec.pause("f", input, SENT, Instant.EPOCH);
        LambdaKafkaEventCodec.response(input, SENT);
        // An answer that cannot be read is a failed call.
        return true;
    }
}
