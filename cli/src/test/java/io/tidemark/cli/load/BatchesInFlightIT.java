package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.cli.input.InputRecord;
import io.tidemark.cli.load.PartitionWriter.Receipt;
import io.tidemark.common.Bytes;
import io.tidemark.record.NewRecord;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BatchesInFlightIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private LoadRig rig;
    private Part.Producer producer;
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    @BeforeEach
    void createTopicAndProducer(@TempDir Path directory) {
        rig = new LoadRig(SERVER.url(), directory, 1);
        JsonNode answer = rig.api().json(ApiCall.json("POST", "/producers", JsonNodeFactory.instance.objectNode()));
        producer = new Part.Producer(
                answer.path("producer_id").asLong(), (short) 0, List.of(0L), false, false, OptionalInt.empty());
    }

    @Test
    void overtakenBatchCostsAFewRequestsAndKeepsItsPlace() throws IOException {
        // Each line fills a batch.
        List<String> lines = IntStream.range(0, 30)
                .mapToObj(i -> "2024-03-09 08:15:00 line " + i + " " + "x".repeat(1_000))
                .toList();
        rig.append("app.log", String.join("\n", lines) + "\n");
        AtomicInteger overtakers = new AtomicInteger();
        AtomicInteger batches = new AtomicInteger();
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            proxy.rewriteAnswers(answer -> {
                overtakers.addAndGet(answer.contains("OUT_OF_ORDER_SEQUENCE_NUMBER") ? 1 : 0);
                return answer;
            });
            // The second batch passes only after the partition has refused a later one.
            proxy.refuse(503, request -> {
                boolean isHeldUp = request.contains(" line 1 x") && overtakers.get() == 0;
                batches.addAndGet(!isHeldUp && request.contains("x".repeat(1_000)) ? 1 : 0);
                return isHeldUp;
            });

            CommandResult result =
                    CommandResult.of("load", rig.topic(), rig.path("app.log").toString(), "--url", proxy.url());

            assertThat(result.out()).as(result.err()).contains("Wrote 30 records");
        }
        assertThat(rig.values()).isEqualTo(lines);
        assertThat(overtakers.get()).isBetween(1, 4);
        assertThat(batches).hasValue(30 + overtakers.get());
    }

    @Test
    void batchesThatOvertakeTheSameOneCauseOnePauseOfSendingAhead() {
        PartitionWriter writer = writer();
        writer.write(0, batch(0));
        List<Optional<Receipt>> receipts = IntStream.of(4, 3, 2, 1)
                .mapToObj(number -> writer.sendAhead(number, batch(number)))
                .toList();
        IntStream.rangeClosed(1, 4)
                .forEach(number -> writer.finishAhead(number, batch(number), receipts.get(4 - number)));

        int next = 5;
        for (; !writer.maySendAhead(); next++) {
            writer.write(next, batch(next));
        }

        assertThat(next).isEqualTo(4 + 32);
    }

    @Test
    void loadIntoATopicThatIsReplacedMeanwhileDoesNotPromiseToContinue() throws IOException {
        rig.append(
                "app.log",
                "2024-03-09 08:15:00 %s\n".formatted("x".repeat(1_000)).repeat(9));
        AtomicInteger batches = new AtomicInteger();
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            // The proxy refuses batches as the new topic does once a later one has reached it first.
            proxy.refuse(409, request -> {
                int batch = request.contains("x".repeat(1_000)) ? batches.incrementAndGet() : 0;
                if (batch == 1) {
                    rig.api().json(ApiCall.delete(ApiCall.topicPath(rig.topic())));
                    rig.api().createTopic(rig.topic(), Optional.of(1), Map.of());
                }
                return batch > 1;
            });

            CommandResult result =
                    CommandResult.of("load", rig.topic(), rig.path("app.log").toString(), "--url", proxy.url());

            assertThat(result.err()).contains("was deleted during this load").doesNotContain("resume");
        }
    }

    @Test
    void nothingIsSentAheadToAPartitionThatMayNotKnowTheProducer() {
        PartitionWriter writer = writer();
        assertThat(writer.maySendAhead()).as("at the start").isFalse();
        writer.write(0, batch(0));
        assertThat(writer.maySendAhead()).isTrue();

        now = now.plus(Duration.ofDays(2));
        assertThat(writer.maySendAhead()).as("after a pause").isFalse();

        PartitionWriter nextRun = writer();
        nextRun.write(0, batch(0));
        assertThat(nextRun.maySendAhead()).as("after finding stored records").isFalse();
        nextRun.write(1, batch(1));
        assertThat(nextRun.maySendAhead()).isTrue();
    }

    @Test
    void rivalBetweenTheBatchesCausesNoDuplicates() {
        PartitionWriter writer = writer();
        writer.write(0, batch(0));
        Optional<Receipt> refused = writer.sendAhead(2, batch(2));
        Optional<Receipt> first = writer.sendAhead(1, batch(1));
        PartitionWriter rival = writer();
        rival.write(2, batch(2));
        Optional<Receipt> late = writer.sendAhead(3, batch(3));
        IntStream.range(3, 10).forEach(number -> rival.write(number, batch(number)));

        writer.finishAhead(1, batch(1), first);
        writer.finishAhead(2, batch(2), refused);
        writer.finishAhead(3, batch(3), late);
        IntStream.range(4, 11).forEach(number -> writer.write(number, batch(number)));

        assertThat(refused).isEmpty();
        assertThat(writer.written()).isEqualTo(4);
        assertThat(rig.values())
                .isEqualTo(IntStream.range(0, 11).mapToObj(Integer::toString).toList());
    }

    private PartitionWriter writer() {
        InstantSource time = () -> now;
        TargetTopic topic = TargetTopic.find(rig.api(), rig.topic()).orElseThrow();
        return new PartitionWriter(rig.api(), topic, 0, producer, time.withZone(ZoneOffset.UTC));
    }

    private static List<InputRecord> batch(int number) {
        Optional<Bytes> value = Optional.of(Bytes.utf8(Integer.toString(number)));
        return List.of(new InputRecord(number + 1L, new NewRecord(1, Optional.empty(), value, List.of()), true));
    }
}
