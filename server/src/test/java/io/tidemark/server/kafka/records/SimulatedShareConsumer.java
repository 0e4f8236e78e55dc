package io.tidemark.server.kafka.records;

import static io.tidemark.simulation.queue.QueueSimulation.LOCK_MS;
import static io.tidemark.simulation.queue.QueueSimulation.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.RecordLock;
import io.tidemark.simulation.queue.QueueModel;
import io.tidemark.simulation.queue.QueueSimulation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/**
 * Fetches in a share session, and acknowledges records by their value. Sometimes it is slow, misses a response, loses its
 * connection, or sends a request that must be refused. The model never hears of those, so it notices if one applies.
 */
final class SimulatedShareConsumer implements Runnable {
    private static final int MISHAP_ONE_IN = 15;
    private static final byte RECORD_LIMIT = 1;
    private static final Set<Errors> EXPECTED = Set.of(Errors.NONE, Errors.KAFKA_STORAGE_ERROR);

    private final QueueSimulation simulation;
    private final SimulatedShareServer server;
    private final int maxWaitMs;
    private final QueueModel model;
    private final Random random;
    private final Uuid topic;
    private final String member;

    /** All that the session has acquired. The server may still hold any of it. */
    private final List<Acquired> ofSession = new ArrayList<>();

    private SimulatedShareServer.Connection connection;
    private List<Acquired> held = List.of();
    private int epoch;

    /** One offset. The consumer never sees its lock, but the model needs it. */
    private record Acquired(RecordLock lock, String value) {
        Verdict as(Acknowledgement.Type type) {
            return new Verdict(new Acknowledgement(lock, type, Optional.of(Set.of(lock.first()))));
        }
    }

    private record Verdict(Acknowledgement acknowledgement) {
        int partition() {
            return acknowledgement.lock().partition();
        }

        long offset() {
            return acknowledgement.lock().first();
        }

        List<Byte> codes() {
            return List.of(AcknowledgeType.valueOf(acknowledgement.type().name()).id);
        }
    }

    SimulatedShareConsumer(QueueSimulation simulation, SimulatedShareServer server, int maxWaitMs) {
        this.simulation = simulation;
        this.server = server;
        this.maxWaitMs = maxWaitMs;
        this.model = simulation.model();
        this.random = simulation.random();
        this.topic = TopicNameResolver.uuid(simulation.env().topic().id());
        this.member = "member-" + maxWaitMs;
        this.connection = server.connect();
    }

    @Override
    public void run() {
        while (!simulation.isOver()) {
            if (!fetch() || !work()) {
                reconnect();
            }
        }
        giveUpSession();
        connection.close();
    }

    /** Returns false if the connection is lost. So do the other steps. */
    private boolean fetch() {
        List<Verdict> verdicts = decide();
        ShareFetchRequestData request = fetching(verdicts);
        long startMs = simulation.nowMs();
        verdicts.forEach(each -> model.sending(each.acknowledgement()));
        Optional<AbstractResponse> response = connection.send(request);
        if (response.isEmpty() || isMishap()) {
            model.count("lost response");
            return false;
        }
        ShareFetchResponse answer = (ShareFetchResponse) response.get();
        assertThat(answer.error()).isEqualTo(Errors.NONE);
        List<PartitionData> partitions = answer.data().responses().stream()
                .flatMap(each -> each.partitions().stream())
                .toList();
        Map<Integer, Short> errors = new HashMap<>();
        partitions.forEach(each -> errors.put(each.partitionIndex(), each.acknowledgeErrorCode()));
        answered(verdicts, errors, startMs);
        held = new ArrayList<>();
        for (PartitionData partition : partitions) {
            assertThat(Errors.forCode(partition.errorCode())).isIn(EXPECTED);
            if (!take(partition, startMs)) {
                return false;
            }
        }
        if (request.shareAcquireMode() == RECORD_LIMIT) {
            assertThat(held).hasSizeLessThanOrEqualTo(request.maxRecords());
        }
        return true;
    }

    private boolean take(PartitionData partition, long startMs) {
        Map<Long, String> values = new HashMap<>();
        for (RecordBatch batch : ShareFetchResponse.recordsOrFail(partition).batches()) {
            if (!batch.isControlBatch()) {
                batch.forEach(record -> values.put(
                        record.offset(),
                        StandardCharsets.UTF_8.decode(record.value()).toString()));
            }
        }
        long next = 0;
        for (AcquiredRecords range : partition.acquiredRecords()) {
            assertThat(range.firstOffset()).as("ranges ascend").isBetween(next, range.lastOffset());
            for (next = range.firstOffset(); next <= range.lastOffset(); next++) {
                Optional<RecordLock> lock =
                        model.lockOf(partition.partitionIndex(), next, range.deliveryCount(), startMs);
                if (lock.isEmpty()) {
                    return false;
                }
                assertThat(values).as("each acquired offset has a record").containsKey(next);
                Acquired acquired = new Acquired(lock.get(), values.getOrDefault(next, ""));
                assertThat(simulation.hides(acquired.value()))
                        .as("an aborted record was delivered")
                        .isFalse();
                model.received(acquired.lock(), next, range.deliveryCount(), startMs);
                model.count("share delivery");
                held.add(acquired);
                ofSession.add(acquired);
            }
        }
        return true;
    }

    private boolean work() {
        simulation.pause(held.isEmpty() ? 500 - maxWaitMs + random.nextInt(100) : random.nextInt(100));
        if (held.isEmpty() || random.nextInt(3) != 0) {
            return true;
        }
        return switch (random.nextInt(8)) {
            case 0 -> pause(2 * LOCK_MS);
            case 1 -> renew() && pause(LOCK_MS);
            case 2 -> acknowledge(decide(), epoch++);
            case 3 -> closeSession();
            case 4 -> isRefused(held, epoch + (random.nextBoolean() ? 1 : -1), Errors.INVALID_SHARE_SESSION_EPOCH);
            case 5 -> rejectForeignOffset();
            case 6 -> {
                server.restart();
                yield false;
            }
            default -> {
                model.count("closed connection");
                yield false;
            }
        };
    }

    private boolean pause(long maxMs) {
        simulation.pause(random.nextLong(maxMs));
        return true;
    }

    private boolean renew() {
        return acknowledge(
                held.stream().map(each -> each.as(Acknowledgement.Type.RENEW)).toList(), epoch++);
    }

    private boolean closeSession() {
        List<Verdict> verdicts = decide();
        giveUpSession();
        epoch = ShareRequestMetadata.INITIAL_EPOCH;
        model.count("closed session");
        return acknowledge(verdicts, ShareRequestMetadata.FINAL_EPOCH);
    }

    /** One offset that the session does not hold must stop the acknowledgements of its partition. */
    private boolean rejectForeignOffset() {
        Acquired own = held.getLast();
        RecordLock lock = own.lock();
        long offset = lock.first() + 1;
        if (ofSession.stream()
                .anyMatch(each -> each.lock().partition() == lock.partition()
                        && each.lock().covers(offset))) {
            return true;
        }
        RecordLock foreign = new RecordLock(lock.partition(), lock.epoch(), lock.token(), offset, offset);
        return isRefused(List.of(own, new Acquired(foreign, "")), epoch++, Errors.INVALID_RECORD_STATE);
    }

    private void reconnect() {
        List<Acquired> old = held;
        int oldEpoch = epoch;
        giveUpSession();
        do {
            connection.close();
            simulation.pause(random.nextInt(200));
            connection = server.connect();
        } while (oldEpoch > 0 && !isRefused(old, oldEpoch, Errors.SHARE_SESSION_NOT_FOUND));
        epoch = ShareRequestMetadata.INITIAL_EPOCH;
    }

    /** The end of a session releases what it holds. */
    private void giveUpSession() {
        ofSession.forEach(
                each -> model.sending(each.as(Acknowledgement.Type.RELEASE).acknowledgement()));
        ofSession.clear();
        held = List.of();
    }

    private boolean isRefused(List<Acquired> records, int sentEpoch, Errors error) {
        Optional<AbstractResponse> response = connection.send(acknowledging(
                records.stream()
                        .map(each -> each.as(Acknowledgement.Type.REJECT))
                        .toList(),
                sentEpoch));
        response.ifPresent(answer -> {
            assertThat(answer.errorCounts().keySet()).containsAnyOf(error, Errors.KAFKA_STORAGE_ERROR);
            model.count(error.name());
        });
        return response.isPresent();
    }

    private boolean acknowledge(List<Verdict> verdicts, int sentEpoch) {
        long startMs = simulation.nowMs();
        verdicts.forEach(each -> model.sending(each.acknowledgement()));
        // Some clients acknowledge on a second connection.
        SimulatedShareServer.Connection used = random.nextBoolean() ? connection : connection.second();
        Optional<AbstractResponse> response = used.send(acknowledging(verdicts, sentEpoch));
        response.map(ShareAcknowledgeResponse.class::cast).ifPresent(answer -> {
            assertThat(answer.error()).isEqualTo(Errors.NONE);
            Map<Integer, Short> errors = new HashMap<>();
            answer.data()
                    .responses()
                    .forEach(each -> each.partitions()
                            .forEach(partition -> errors.put(partition.partitionIndex(), partition.errorCode())));
            answered(verdicts, errors, startMs);
        });
        return response.isPresent();
    }

    private void answered(List<Verdict> verdicts, Map<Integer, Short> errors, long startMs) {
        for (Verdict each : verdicts) {
            Errors error = Errors.forCode(errors.getOrDefault(each.partition(), Errors.UNKNOWN_SERVER_ERROR.code()));
            if (error == Errors.NONE) {
                model.answered(each.acknowledgement(), Acknowledgement.Result.APPLIED, startMs);
            } else {
                assertThat(error).isIn(Errors.INVALID_RECORD_STATE, Errors.KAFKA_STORAGE_ERROR);
            }
        }
    }

    /** Returns the acknowledgements of the held records. A poisoned one gets none, so its lock expires. */
    private List<Verdict> decide() {
        List<Verdict> verdicts = held.stream()
                .filter(each -> !each.value().equals("poison"))
                .map(each -> each.as(QueueSimulation.verdict(each.value(), random)))
                .toList();
        held = List.of();
        return verdicts;
    }

    private ShareFetchRequestData fetching(List<Verdict> verdicts) {
        FetchTopic named = new FetchTopic().setTopicId(topic);
        int partitions = epoch == 0 ? simulation.env().partitionCount() : 0;
        for (int partition = 0; partition < partitions; partition++) {
            named.partitions().add(new FetchPartition().setPartitionIndex(partition));
        }
        for (Verdict each : verdicts) {
            if (named.partitions().find(each.partition()) == null) {
                named.partitions().add(new FetchPartition().setPartitionIndex(each.partition()));
            }
            named.partitions()
                    .find(each.partition())
                    .acknowledgementBatches()
                    .add(new ShareFetchRequestData.AcknowledgementBatch()
                            .setFirstOffset(each.offset())
                            .setLastOffset(each.offset())
                            .setAcknowledgeTypes(each.codes()));
        }
        ShareFetchRequestData request = new ShareFetchRequestData()
                .setGroupId(QUEUE.group().value())
                .setMemberId(member)
                .setShareSessionEpoch(epoch++)
                .setMaxWaitMs(maxWaitMs)
                .setMaxRecords(List.of(1, 5, 40).get(random.nextInt(3)))
                .setMaxBytes(random.nextInt(4) == 0 ? 300 : 1 << 20)
                .setShareAcquireMode(random.nextBoolean() ? RECORD_LIMIT : 0);
        request.topics().add(named);
        return request;
    }

    private ShareAcknowledgeRequestData acknowledging(List<Verdict> verdicts, int sentEpoch) {
        AcknowledgeTopic named = new AcknowledgeTopic().setTopicId(topic);
        for (Verdict each : verdicts) {
            if (named.partitions().find(each.partition()) == null) {
                named.partitions().add(new AcknowledgePartition().setPartitionIndex(each.partition()));
            }
            named.partitions()
                    .find(each.partition())
                    .acknowledgementBatches()
                    .add(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                            .setFirstOffset(each.offset())
                            .setLastOffset(each.offset())
                            .setAcknowledgeTypes(each.codes()));
        }
        ShareAcknowledgeRequestData request = new ShareAcknowledgeRequestData()
                .setGroupId(QUEUE.group().value())
                .setMemberId(member)
                .setShareSessionEpoch(sentEpoch)
                .setIsRenewAck(verdicts.stream()
                        .anyMatch(each -> each.acknowledgement().type() == Acknowledgement.Type.RENEW));
        request.topics().add(named);
        return request;
    }

    private boolean isMishap() {
        return random.nextInt(MISHAP_ONE_IN) == 0;
    }
}
