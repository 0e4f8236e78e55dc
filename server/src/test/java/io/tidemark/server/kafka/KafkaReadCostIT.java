package io.tidemark.server.kafka;

import static io.tidemark.simulation.TimedLog.BATCH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.simulation.MeteredReader;
import io.tidemark.simulation.MeteredReader.Cost;
import io.tidemark.simulation.TimedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the Kafka port adds no read to those that the log needs for an answer. No object is in a cache. */
@SuppressWarnings("NullAway.Init") // each test starts with its own log
@Exhaustive
@Nightly
final class KafkaReadCostIT {
    /** A coordinator of groups would read in the background. */
    private static final BrokerSettings WITHOUT_GROUPS = new BrokerSettings(
            false, Duration.ofMinutes(15), Map.of(), false, Optional.empty(), Optional.empty(), Optional.empty());

    private static final int FETCH_VERSION_WITH_NAMES = 12;

    @AutoClose
    private KafkaServer server;

    private MeteredReader start(TimedLog log) throws IOException {
        MeteredReader reader = new MeteredReader(log);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = KafkaServer.start(
                address, reader.tidemark.services(), "test", WITHOUT_GROUPS, SystemEnvironment.create());
        return reader;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void lookupInSegmentsReadsTheTopicOnceAndThenOneBatchOfEachPartitionInThreeRoundTrips(int partitions)
            throws IOException {
        MeteredReader reader =
                start(new TimedLog(partitions).appendBatchesOf16Kb(3).merge());
        ListOffsetsTopic topic = new ListOffsetsTopic()
                .setName("timed")
                .setPartitions(IntStream.range(0, partitions)
                        .mapToObj(number -> new ListOffsetsPartition()
                                .setPartitionIndex(number)
                                .setTimestamp(TimedLog.timeOf(20)))
                        .toList());
        AbstractRequest request =
                RawClient.request(new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic)));

        Cost cost = reader.cost(
                List.of(1, 1, partitions, partitions + 1),
                () -> assertThat(((ListOffsetsResponse) call(request))
                                .topics()
                                .get(0)
                                .partitions())
                        .hasSize(partitions)
                        .allMatch(answer -> answer.offset() == 20));

        assertThat(cost).isEqualTo(new Cost(1 + 3 * partitions, partitions, (long) partitions * BATCH_BYTES));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    void fetchOfManyPartitionsDownloadsEachSharedObjectOnce(int maxWaitMs) throws IOException {
        MeteredReader reader = start(new TimedLog(24).append(2, 1, 100));
        FetchTopic topic = new FetchTopic()
                .setTopic("timed")
                .setPartitions(IntStream.range(0, 24)
                        .mapToObj(number ->
                                new FetchPartition().setPartition(number).setPartitionMaxBytes(1 << 20))
                        .toList());
        // The limits are the defaults of Kafka's consumer.
        FetchRequestData fetch = new FetchRequestData()
                .setMaxWaitMs(maxWaitMs)
                .setMinBytes(1)
                .setMaxBytes(50 << 20)
                .setTopics(List.of(topic));
        AbstractRequest request = RawClient.request(fetch, FETCH_VERSION_WITH_NAMES);

        Cost cost = reader.cost(() -> assertThat(((FetchResponse) call(request))
                        .data()
                        .responses()
                        .get(0)
                        .partitions())
                .hasSize(24)
                .allSatisfy(
                        answer -> assertThat(FetchResponse.recordsOrFail(answer).records())
                                .hasSize(2)));

        assertThat(cost.gets()).isEqualTo(2);
        assertThat(cost.bytes()).isBetween(8_001L, 8_200L);
    }

    private AbstractResponse call(AbstractRequest request) {
        try (RawClient client = new RawClient(TestServer.port(server))) {
            return client.call(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
