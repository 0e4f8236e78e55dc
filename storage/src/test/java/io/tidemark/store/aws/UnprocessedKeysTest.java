package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;

/** Tests batch reads from a table that leaves keys unprocessed. No emulator does that. */
final class UnprocessedKeysTest {
    private static final String TABLE = "busy";
    private static final int KEYS_PER_REPLY = 3;

    private final List<Integer> keysAsked = new ArrayList<>();
    private final List<Long> pausesMs = new ArrayList<>();
    private int keysPerReply = KEYS_PER_REPLY;

    @Test
    void onlyUnprocessedKeysAreReadAgainAfterGrowingPauses() {
        Map<ItemKey, Item> found = read(10, 1);

        assertThat(found).hasSize(10);
        assertThat(keysAsked).containsExactly(10, 7, 4, 1);
        assertThat(pausesMs).hasSize(3);
        assertThat(pausesMs.get(0)).isBetween(13L, 25L);
        assertThat(pausesMs.get(1)).isBetween(25L, 50L);
        assertThat(pausesMs.get(2)).isBetween(50L, 100L);
    }

    @Test
    void completeReplyNeedsNoPause() {
        assertThat(read(KEYS_PER_REPLY, 1)).hasSize(KEYS_PER_REPLY);
        assertThat(pausesMs).isEmpty();
    }

    @Test
    void twoProcessesPauseForDifferentTimes() {
        read(15, 1);
        read(15, 2);

        assertThat(pausesMs.subList(0, 4)).isNotEqualTo(pausesMs.subList(4, 8));
    }

    @Test
    void readGoesOnWhileEachReplyHasAnItem() {
        assertThat(read(100, 1)).hasSize(100);
    }

    @Test
    void readThatStaysIncompleteIsThrottled() {
        keysPerReply = 0;

        LossyAwsConnection.assertUnavailable(() -> read(100, 1), Effect.NONE, Kind.THROTTLED);

        assertThat(keysAsked).hasSize(10);
        assertThat(pausesMs).hasSize(9).allMatch(pause -> pause <= 400);
    }

    private Map<ItemKey, Item> read(int count, long seed) {
        Set<ItemKey> keys = IntStream.range(0, count)
                .mapToObj(i -> new ItemKey("D#0", "key" + i))
                .collect(Collectors.toSet());
        BusyTable table = new BusyTable();
        AwsRequestSender calls = new AwsRequestSender(1, Duration.ofMinutes(1));
        return new DynamoItemStore(
                        table, table, TABLE, calls, pause -> pausesMs.add(pause.toMillis()), new Random(seed))
                .getAll(keys);
    }

    private final class BusyTable implements DynamoDbClient {
        @Override
        public BatchGetItemResponse batchGetItem(BatchGetItemRequest request) {
            List<Map<String, AttributeValue>> keys = request.requestItems()
                    .getOrDefault(TABLE, KeysAndAttributes.builder().build())
                    .keys();
            keysAsked.add(keys.size());
            int processed = Math.min(keysPerReply, keys.size());
            KeysAndAttributes rest = KeysAndAttributes.builder()
                    .keys(keys.subList(processed, keys.size()))
                    .build();
            return BatchGetItemResponse.builder()
                    .responses(Map.of(TABLE, keys.subList(0, processed)))
                    .unprocessedKeys(processed == keys.size() ? Map.of() : Map.of(TABLE, rest))
                    .build();
        }

        @Override
        public String serviceName() {
            return SERVICE_NAME;
        }

        @Override
        public void close() {}
    }
}
