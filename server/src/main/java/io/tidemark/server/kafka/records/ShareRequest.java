package io.tidemark.server.kafka.records;

import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.group.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.internals.ShareAcquireMode;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidShareSessionEpochException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.jspecify.annotations.Nullable;

/**
 * A ShareFetch or a ShareAcknowledge request. The second is a fetch that wants no records, and leaves the partitions of
 * its session as they are.
 *
 * @param named the partitions in the request, each with its acknowledgements
 * @param added the partitions that join the session
 */
record ShareRequest(
        GroupId group,
        String memberId,
        int epoch,
        boolean isRenewal,
        Map<SessionPartition, List<OffsetBatch>> named,
        List<SessionPartition> added,
        List<SessionPartition> forgotten,
        Limits limits) {
    private static final int MAX_MEMBER_ID_CHARS = 36;

    /** A client that allows a longer wait gets an empty response earlier, and asks again. */
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** @param roundsUp whether the client also takes the records above {@code maxRecords} that complete a batch */
    record Limits(int maxRecords, int maxBytes, boolean roundsUp, Duration maxWait) {
        static final Limits NO_RECORDS = new Limits(0, 0, false, Duration.ZERO);
    }

    /** @param codes one for all offsets, or one for each */
    record OffsetBatch(long first, long last, List<Byte> codes) {
        /** The first code is for an offset without a record. */
        private static final List<Acknowledgement.Type> TYPE_BY_CODE = List.of(
                Acknowledgement.Type.ACCEPT,
                Acknowledgement.Type.ACCEPT,
                Acknowledgement.Type.RELEASE,
                Acknowledgement.Type.REJECT,
                Acknowledgement.Type.RENEW);

        Acknowledgement.Type type(long offset) {
            return TYPE_BY_CODE.get(codes.get(codes.size() == 1 ? 0 : (int) (offset - first)));
        }

        boolean isValid() {
            return first <= last
                    && !codes.isEmpty()
                    && (codes.size() == 1 || codes.size() - 1 == last - first)
                    && codes.stream().allMatch(code -> code >= 0 && code < TYPE_BY_CODE.size());
        }

        boolean renews() {
            return codes.contains((byte) TYPE_BY_CODE.indexOf(Acknowledgement.Type.RENEW));
        }
    }

    /** @throws InvalidRequestException if the request as a whole is invalid */
    static ShareRequest of(ShareFetchRequestData fetch) {
        Map<SessionPartition, List<OffsetBatch>> named = new LinkedHashMap<>();
        fetch.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    List<OffsetBatch> batches = named.computeIfAbsent(
                            new SessionPartition(topic.topicId(), partition.partitionIndex()), _ -> new ArrayList<>());
                    partition
                            .acknowledgementBatches()
                            .forEach(each -> batches.add(
                                    new OffsetBatch(each.firstOffset(), each.lastOffset(), each.acknowledgeTypes())));
                }));
        if (fetch.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH
                && !named.values().stream().allMatch(List::isEmpty)) {
            throw new InvalidRequestException("The first request of a share session must not acknowledge records.");
        }
        List<SessionPartition> forgotten = fetch.forgottenTopicsData().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(number -> new SessionPartition(topic.topicId(), number)))
                .toList();
        return new ShareRequest(
                group(fetch.groupId()),
                memberId(fetch.memberId()),
                fetch.shareSessionEpoch(),
                fetch.isRenewAck(),
                named,
                List.copyOf(named.keySet()),
                forgotten,
                limits(fetch));
    }

    private static Limits limits(ShareFetchRequestData fetch) {
        if (fetch.isRenewAck()
                && (fetch.maxRecords() != 0
                        || fetch.maxBytes() != 0
                        || fetch.minBytes() != 0
                        || fetch.maxWaitMs() != 0)) {
            throw new InvalidRequestException(
                    "A fetch that renews locks must have 0 for MaxRecords, MaxBytes, MinBytes and MaxWaitMs.");
        }
        if (fetch.maxRecords() <= 0 || fetch.shareSessionEpoch() == ShareRequestMetadata.FINAL_EPOCH) {
            return Limits.NO_RECORDS;
        }
        return new Limits(
                fetch.maxRecords(),
                Math.max(1, fetch.maxBytes()),
                fetch.shareAcquireMode() == ShareAcquireMode.BATCH_OPTIMIZED.id(),
                Duration.ofMillis(Math.min(Math.max(0, fetch.maxWaitMs()), MAX_WAIT.toMillis())));
    }

    /** @throws org.apache.kafka.common.errors.ApiException if the request as a whole is invalid */
    static ShareRequest of(ShareAcknowledgeRequestData acknowledge) {
        Map<SessionPartition, List<OffsetBatch>> named = new LinkedHashMap<>();
        acknowledge
                .topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    List<OffsetBatch> batches = named.computeIfAbsent(
                            new SessionPartition(topic.topicId(), partition.partitionIndex()), _ -> new ArrayList<>());
                    partition
                            .acknowledgementBatches()
                            .forEach(each -> batches.add(
                                    new OffsetBatch(each.firstOffset(), each.lastOffset(), each.acknowledgeTypes())));
                }));
        ShareRequest request = new ShareRequest(
                group(acknowledge.groupId()),
                memberId(acknowledge.memberId()),
                acknowledge.shareSessionEpoch(),
                acknowledge.isRenewAck(),
                named,
                List.of(),
                List.of(),
                Limits.NO_RECORDS);
        if (request.opensSession()) {
            throw new InvalidShareSessionEpochException("Only a ShareFetch can open a share session.");
        }
        return request;
    }

    private static GroupId group(@Nullable String id) {
        if (id == null || !GroupId.isValid(id)) {
            throw new InvalidRequestException(
                    "The id of a share group must have 1 to " + GroupId.MAX_SIZE_BYTES + " bytes of UTF-8.");
        }
        return new GroupId(id);
    }

    private static String memberId(@Nullable String id) {
        if (id == null || id.isEmpty() || id.length() > MAX_MEMBER_ID_CHARS) {
            throw new InvalidRequestException("A member id must have 1 to " + MAX_MEMBER_ID_CHARS + " characters.");
        }
        return id;
    }

    boolean opensSession() {
        return epoch == ShareRequestMetadata.INITIAL_EPOCH;
    }

    boolean closesSession() {
        return epoch == ShareRequestMetadata.FINAL_EPOCH;
    }

    /** Returns whether the acknowledgements of one partition are well-formed, ascend, and do not overlap. */
    boolean isValid(List<OffsetBatch> batches) {
        long last = -1;
        for (OffsetBatch batch : batches) {
            if (batch.first() <= last || !batch.isValid() || (batch.renews() && !isRenewal)) {
                return false;
            }
            last = batch.last();
        }
        return true;
    }
}
