package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Partition 0 has records at the offsets 0 and 2, and ends at 4. kafka-python fetches with version 4, kafkajs with 11. */
final class FetchFromGapIT {
    /** The server shortens this wait to a minute. */
    private static final int LONG_WAIT_MS = 600_000;

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private final String topic = "t" + UUID.randomUUID();

    @AutoClose
    private final RawClient client =
            new RawClient(URI.create("//" + SERVER.bootstrapServers()).getPort());

    FetchFromGapIT() throws IOException {}

    @BeforeEach
    void eraseTheMiddleAndTheEnd() {
        run("topics create TOPIC -p 2 delete.retention.ms=0");
        List.of("a", "b", "c").forEach(key -> run("write TOPIC v -p 0 -k " + key));
        run("erase TOPIC -k b -y");
        SERVER.runMaintenance();
    }

    @ParameterizedTest
    @CsvSource({"4, ''", "5, 0 in 3..3", "11, 0 in 3..3"})
    void gapAtTheEndWaitsAndHasAnEmptyBatchFromVersion5On(int version, String batches) throws IOException {
        long startNanos = System.nanoTime();

        assertThat(batches(client.call(fetch(version, 300, 3)))).containsExactly(batches);
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(250));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 11})
    void newRecordEndsTheWaitInAGap(int version) throws IOException {
        RequestHeader waiting = client.send(fetch(version, LONG_WAIT_MS, 3));
        run("write TOPIC v -p 0");

        assertThat(batches(client.receive(waiting))).containsExactly("1 in 4..4");
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 11})
    void gapInTheMiddleGivesTheNextRecord(int version) throws IOException {
        assertThat(batches(client.call(fetch(version, LONG_WAIT_MS, 1)))).containsExactly("1 in 2..2");
    }

    @ParameterizedTest
    @CsvSource({"4, ''", "11, 0 in 3..3"})
    void recordOfAnotherPartitionEndsTheWaitInAGap(int version, String batches) throws IOException {
        RequestHeader waiting = client.send(fetch(version, LONG_WAIT_MS, 3, 0));
        run("write TOPIC v -p 1");

        assertThat(batches(client.receive(waiting))).containsExactly(batches, "1 in 0..0");
    }

    /** @param offsets one for each partition, from partition 0 on */
    private AbstractRequest fetch(int version, int maxWaitMs, long... offsets) {
        List<FetchPartition> partitions = IntStream.range(0, offsets.length)
                .mapToObj(number -> new FetchPartition()
                        .setPartition(number)
                        .setFetchOffset(offsets[number])
                        .setPartitionMaxBytes(1 << 20))
                .toList();
        return RawClient.request(
                new FetchRequestData()
                        .setMaxWaitMs(maxWaitMs)
                        .setMinBytes(1)
                        .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(partitions))),
                version);
    }

    /** Returns one text for each partition, with the number of records and the offsets of each batch. */
    private static List<String> batches(AbstractResponse response) {
        return ((FetchResponse) response)
                .data().responses().get(0).partitions().stream()
                        .map(FetchResponse::recordsOrFail)
                        .map(records -> String.join(
                                ", ",
                                Utils.toList(records.batches().iterator()).stream()
                                        .map(FetchFromGapIT::describe)
                                        .toList()))
                        .toList();
    }

    private static String describe(RecordBatch batch) {
        return batch.countOrNull() + " in " + batch.baseOffset() + ".." + batch.lastOffset();
    }

    private void run(String line) {
        String[] words = (line.replace("TOPIC", topic) + " --url " + SERVER.url()).split(" ", -1);
        CommandResult result = CommandResult.of(words[0], Arrays.copyOfRange(words, 1, words.length));
        assertThat(result.status()).as("%s: %s", line, result.err()).isZero();
    }
}
