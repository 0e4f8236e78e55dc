package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.queue.group.QueueFunction.Calls;
import io.tidemark.queue.group.QueueFunction.Failure;
import io.tidemark.queue.group.QueueFunction.Pause;
import io.tidemark.queue.group.QueueFunction.Redrive;
import io.tidemark.queue.group.QueueFunction.Runs;
import io.tidemark.queue.group.QueueFunction.Settings;
import io.tidemark.queue.group.QueueFunction.Stop;
import io.tidemark.store.Item;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class QueueFunctionItemTest {
    @Test
    void encodingMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("queue-function.txt");
        QueueFunction function = new QueueFunction(
                -9,
                new Settings("arn:aws:lambda:eu-central-1:1:function:bill", 20, 5, true),
                new Runs(41, 1_700_000_340_000L, List.of(new Calls(-8, 3, 1_700_000_100_000L))),
                new Pause(2, 1_700_000_002_000L, 4),
                Optional.of(new Failure("throttled", 1_700_000_000_000L)),
                Optional.of(new Redrive(
                        new TopicName("dlq.billing"), TopicId.parse("00000000-0000-4000-8000-000000000002"), 6, 9, 0)),
                Stop.NONE);
        QueueFunctionItem item = new QueueFunctionItem(
                TopicId.parse("00000000-0000-4000-8000-000000000001"),
                new TopicName("orders"),
                new GroupId("bill#ing"),
                function,
                77);

        assertThat(new StoredItemExample(item.key(), item.encode())).isEqualTo(golden);
        assertThat(QueueFunctionItem.decode(golden.key(), golden.item())).isEqualTo(item);
        QueueFunctionItem stopped = item.next(
                function.with(Stop.ALL_BUT_REDRIVE)
                        .with(function.redrive().orElseThrow().inBatchesOf(3)),
                77);
        Map<String, ItemValue> attributes = new HashMap<>(golden.item().attributes());
        attributes.putAll(Map.of("stopped", ItemValue.of(2), "narrowed", ItemValue.of(3)));
        assertThat(stopped.encode()).isEqualTo(new Item(attributes));
        assertThat(QueueFunctionItem.decode(golden.key(), new Item(attributes))).isEqualTo(stopped);
    }
}
