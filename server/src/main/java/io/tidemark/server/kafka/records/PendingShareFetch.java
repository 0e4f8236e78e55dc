package io.tidemark.server.kafka.records;

import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;

import io.tidemark.admin.GroupStore;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.BatchDelivery;
import io.tidemark.queue.BatchDemand;
import io.tidemark.queue.BatchService;
import io.tidemark.queue.BatchService.Backlog;
import io.tidemark.queue.BatchService.Exchange;
import io.tidemark.queue.QueuePartition;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.kafka.records.FetchMemoryLimiter.Reservation;
import io.tidemark.server.kafka.records.ShareRequest.OffsetBatch;
import io.tidemark.server.runtime.ServerEnvironment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;

/**
 * A {@link ShareRequest} that is not answered yet. It works in rounds: the first one also writes the acknowledgements, and
 * the first one that acquires records is the last. Between rounds it waits, and holds no thread and no memory for records.
 */
final class PendingShareFetch {
    /** A response has this much of one partition, or one batch. It is Kafka's default for other consumers. */
    private static final int PARTITION_BYTES = 1 << 20;

    private static final int MAX_PARTITIONS_WITH_RECORDS = 25;

    /** Nothing wakes a fetch when a lock expires, so it looks again after this time. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** Work can look ready and give no record, again and again. After so many such rounds, a fetch pauses before each. */
    private static final int MAX_ROUNDS_IN_VAIN = 3;

    /** How long a fetch pauses if it must not try again at once. */
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private static final ApiError NOT_HELD = new ApiError(
            Errors.INVALID_RECORD_STATE,
            "The consumer does not hold one of these records."
                    + " Its lock may have expired, in which case the record is redelivered.");

    private final ShareServices services;
    private final BatchService queues;
    private final ShareRequest request;
    private final ShareSession session;
    private final ClientRequestContext source;
    private final Function<ShareResponse, AbstractResponse> form;
    private final ShareResponse response;
    private final long endNanos;
    private final CompletableFuture<KafkaReply> reply = new CompletableFuture<>();

    /** The partitions that may give records, in the order of their turn. One that fails is not tried again. */
    private final Set<QueuePartition> wanted = new LinkedHashSet<>();

    private final Map<QueuePartition, List<Acknowledgement>> unsent = new LinkedHashMap<>();
    private Duration lockTime = Duration.ZERO;
    private boolean hasRecords;
    private int roundsInVain;

    /** The objects that all requests share. */
    record ShareServices(
            TopicAdmin topics,
            GroupStore groups,
            QueueService queues,
            FetchMemoryLimiter memory,
            TrafficMetrics traffic,
            Scheduler workers,
            ServerEnvironment environment) {}

    private record Candidate(QueuePartition partition, int records) {}

    PendingShareFetch(
            ShareServices services,
            ShareRequest request,
            ShareSession session,
            ClientRequestContext source,
            Function<ShareResponse, AbstractResponse> form) {
        this.services = services;
        this.queues = services.queues().batches();
        this.request = request;
        this.session = session;
        this.source = source;
        this.form = form;
        this.response = new ShareResponse(request.named().keySet());
        this.endNanos =
                services.environment().nanoTime() + request.limits().maxWait().toNanos();
    }

    CompletableFuture<KafkaReply> start() {
        guarded(() -> {
            prepare();
            round(!wanted.isEmpty());
        });
        return reply;
    }

    private void guarded(Runnable step) {
        try {
            synchronized (session) {
                step.run();
            }
        } catch (RuntimeException | Error e) {
            reply.completeExceptionally(e);
        }
    }

    private void prepare() {
        GroupConfig config = services.groups().recent(request.group()).config();
        lockTime = config.lockDuration();
        response.setLockTime(lockTime);
        List<SessionPartition> fetched =
                request.limits().maxRecords() > 0 ? List.copyOf(session.partitions()) : List.of();
        SharePartitionFinder finder = new SharePartitionFinder(
                services.topics(),
                request.group(),
                source.entries(),
                Stream.concat(fetched.stream(), request.named().keySet().stream()));
        request.named().forEach((partition, batches) -> {
            if (request.opensSession()) {
                finder.find(partition, _ -> {}).ifPresent(queues::forget);
            } else if (!batches.isEmpty()) {
                finder.find(partition, details -> response.failAcknowledgements(partition, error(details)))
                        .flatMap(found -> prepare(found, batches, config))
                        .ifPresent(error -> response.failAcknowledgements(partition, error));
            }
        });
        fetched.forEach(partition -> finder.find(partition, details -> response.failFetch(partition, error(details)))
                .ifPresent(wanted::add));
    }

    /** Returns the error if none of the partition's acknowledgements may apply. */
    private Optional<ApiError> prepare(QueuePartition partition, List<OffsetBatch> batches, GroupConfig config) {
        if (!request.isValid(batches)) {
            return Optional.of(new ApiError(
                    Errors.INVALID_REQUEST,
                    "Acknowledged offsets must be in ascending order, with one valid acknowledge"
                            + " type for each batch or for each offset. A renewal requires IsRenewAck."));
        }
        if (!config.allowsRenewal() && batches.stream().anyMatch(OffsetBatch::renews)) {
            return Optional.of(new ApiError(
                    Errors.INVALID_RECORD_STATE,
                    "Locks cannot be renewed, because the group has share.renew.acknowledge.enable=false."));
        }
        Optional<List<Acknowledgement>> known = session.locks(partition).translate(batches);
        known.ifPresent(acknowledgements -> unsent.put(partition, acknowledgements));
        return known.isPresent() ? Optional.empty() : Optional.of(NOT_HELD);
    }

    /** @param mayWait also after all partitions have failed, so that the client does not ask a failing store at once */
    private void round(boolean mayWait) {
        // The user may have lost a permission while the fetch waited.
        boolean mayAcquire = isAwaited()
                && session.mayAcquire()
                && source.permissions()
                        .allowsQuietly(READ, GROUP, request.group().value());
        List<Candidate> candidates = mayAcquire ? candidates() : List.of();
        Reservation reserved = services.memory()
                .reserve(Math.min(request.limits().maxBytes(), (long) candidates.size() * PARTITION_BYTES));
        try {
            boolean hasPassedOffsets = exchange(demands(candidates, reserved), reserved);
            long leftNanos = endNanos - services.environment().nanoTime();
            if (hasRecords || !mayWait || leftNanos <= 0 || !isAwaited()) {
                reserved.fitToBuffers();
                reply.complete(new KafkaReply(Optional.of(form.apply(response)), reserved::release));
                return;
            }
            reserved.release();
            roundsInVain = candidates.isEmpty() || hasPassedOffsets ? 0 : roundsInVain + 1;
            await(leftNanos, !mayAcquire || reserved.lacksCapacity() || roundsInVain >= MAX_ROUNDS_IN_VAIN);
        } catch (RuntimeException | Error e) {
            reserved.release();
            throw e;
        }
    }

    private boolean isAwaited() {
        return source.isOpen().getAsBoolean() && !session.isEnded();
    }

    private void await(long leftNanos, boolean isHeldBack) {
        Runnable next = () -> guarded(() -> round(true));
        if (isHeldBack) {
            services.workers().schedule(Duration.ofNanos(Math.min(leftNanos, RETRY_PAUSE.toNanos())), next);
            return;
        }
        CompletableFuture<?> _ = services.environment()
                .completeOnTimeout(
                        queues.nextWork(wanted), false, Duration.ofNanos(Math.min(leftNanos, MAX_PAUSE.toNanos())))
                .thenRunAsync(next, services.workers())
                .exceptionally(stopping -> {
                    reply.completeExceptionally(stopping);
                    return null;
                });
    }

    /**
     * Returns the first partitions with work, until they have as many records as the consumer wants. A partition whose
     * record goes alone is the only one, unless the last round has been in vain.
     */
    private List<Candidate> candidates() {
        Map<QueuePartition, ResultOrError<Backlog>> backlogs = queues.look(wanted);
        List<QueuePartition> order = new ArrayList<>(wanted);
        if (session.stays()) {
            order.sort(Comparator.comparing(partition -> !unsent.containsKey(partition)));
        }
        List<Candidate> candidates = new ArrayList<>();
        int left = request.limits().maxRecords();
        for (QueuePartition partition : order) {
            ResultOrError<Backlog> backlog = Objects.requireNonNull(backlogs.get(partition))
                    .then(found -> expected(partition, found) == 0
                                    || source.entries()
                                            .allows(
                                                    TOPIC,
                                                    partition.queue().topic().value())
                            ? ResultOrError.of(found)
                            : source.entries().deniedTopic());
            if (backlog instanceof ResultOrError.Failure<Backlog> failure) {
                failFetch(partition, failure.details());
            } else if (backlog instanceof ResultOrError.Success<Backlog> found) {
                if (found.value().needsWholeAnswer() && roundsInVain == 0) {
                    return List.of(new Candidate(partition, request.limits().maxRecords()));
                }
                int records = (int) Math.min(left, expected(partition, found.value()));
                if (records > 0 && candidates.size() < MAX_PARTITIONS_WITH_RECORDS) {
                    candidates.add(new Candidate(partition, records));
                    left -= records;
                }
            }
        }
        return candidates;
    }

    /** Acknowledgements make room for a claim in the same write, and a release frees at least one record. */
    private long expected(QueuePartition partition, Backlog backlog) {
        List<Acknowledgement> acknowledgements = unsent.getOrDefault(partition, List.of());
        return acknowledgements.isEmpty()
                ? backlog.ready()
                : Math.max(backlog.ready(), backlog.unclaimed())
                        + acknowledgements.stream()
                                .filter(each -> each.type() == Acknowledgement.Type.RELEASE)
                                .count();
    }

    /** Keeps the candidates that the memory suffices for. The last one may give all records that the others leave. */
    private Map<QueuePartition, BatchDemand> demands(List<Candidate> candidates, Reservation reserved) {
        int count = (int) Math.min(candidates.size(), Math.max(1, reserved.sizeBytes() / PARTITION_BYTES));
        int bytes = (int) Math.min(PARTITION_BYTES, reserved.sizeBytes());
        Map<QueuePartition, BatchDemand> demands = new LinkedHashMap<>();
        int left = request.limits().maxRecords();
        for (Candidate candidate : candidates.subList(0, count)) {
            int records = demands.size() == count - 1 ? left : candidate.records();
            demands.put(
                    candidate.partition(),
                    new BatchDemand(records, bytes, request.limits().roundsUp(), reserved::allocateOnHeap));
            left -= records;
        }
        return demands;
    }

    /** Returns whether a queue has passed offsets without a record. */
    private boolean exchange(Map<QueuePartition, BatchDemand> demands, Reservation reserved) {
        List<Exchange> exchanges = Stream.concat(demands.keySet().stream(), unsent.keySet().stream())
                .distinct()
                .map(partition -> new Exchange(
                        partition,
                        unsent.getOrDefault(partition, List.of()),
                        Optional.ofNullable(demands.get(partition))))
                .toList();
        unsent.clear();
        long lockEndNanos = services.environment().nanoTime() + lockTime.toNanos();
        List<ResultOrError<BatchDelivery>> results = queues.exchange(exchanges, lockTime);
        boolean hasPassedOffsets = false;
        for (int i = 0; i < exchanges.size(); i++) {
            Exchange exchange = exchanges.get(i);
            if (results.get(i) instanceof ResultOrError.Success<BatchDelivery> success) {
                take(exchange, success.value(), lockEndNanos, reserved);
                hasPassedOffsets |= success.value().hasPassedOffsets();
            } else if (results.get(i) instanceof ResultOrError.Failure<BatchDelivery> failure) {
                fail(exchange, failure.details());
            }
        }
        session.count();
        return hasPassedOffsets;
    }

    private void take(Exchange exchange, BatchDelivery delivery, long lockEndNanos, Reservation reserved) {
        QueuePartition partition = exchange.partition();
        SessionPartition named = SessionPartition.of(partition);
        if (delivery.isAcknowledged()) {
            session.locks(partition).settle(exchange.acknowledgements(), lockEndNanos);
        } else {
            response.failAcknowledgements(named, NOT_HELD);
        }
        if (delivery.ranges().isEmpty()) {
            delivery.failure().ifPresent(details -> failFetch(partition, details));
            return;
        }
        session.locks(partition).add(delivery.ranges(), lockEndNanos);
        session.moveToEnd(named);
        ByteBuffer batches = reserved.allocate(
                delivery.batches().stream().mapToInt(ByteBuffer::remaining).sum());
        delivery.batches().forEach(batches::put);
        response.addRecords(named, batches.flip(), delivery.ranges());
        services.traffic().addRead(source.user(), partition.queue().topic(), batches.limit());
        hasRecords = true;
    }

    private void fail(Exchange exchange, KafkaErrorDetails details) {
        // The queue was deleted, and its locks with it. The next round creates it again.
        boolean isGone = details.error() == KafkaError.RESOURCE_NOT_FOUND;
        if (!exchange.acknowledgements().isEmpty()) {
            response.failAcknowledgements(
                    SessionPartition.of(exchange.partition()), isGone ? NOT_HELD : error(details));
        }
        if (exchange.demand().isPresent() && !isGone) {
            failFetch(exchange.partition(), details);
        }
    }

    private void failFetch(QueuePartition partition, KafkaErrorDetails details) {
        wanted.remove(partition);
        response.failFetch(SessionPartition.of(partition), error(details));
    }

    private static ApiError error(KafkaErrorDetails details) {
        return new ApiError(Errors.forCode(details.error().code()), details.message());
    }
}
