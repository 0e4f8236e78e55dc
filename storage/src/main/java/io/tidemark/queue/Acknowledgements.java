package io.tidemark.queue;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupConfigKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The acknowledgements of one request. Those of a partition apply together, in their order.
 *
 * @param lockTime how long renewed and new locks last; empty for the group's {@code share.record.lock.duration.ms}
 */
public record Acknowledgements(List<Acknowledgement> all, Optional<Duration> lockTime) {
    public static final Acknowledgements NONE = new Acknowledgements(List.of(), Optional.empty());

    /** Keeps an update within the limits of DynamoDB's expressions, and the partitions of a request few. */
    public static final int MAX_LOCKS = 20;

    public static final int MAX_ACKNOWLEDGEMENTS = 500;
    public static final Duration MIN_LOCK_TIME = Duration.ofSeconds(1);
    public static final Duration MAX_LOCK_TIME = Duration.ofHours(1);

    public Acknowledgements {
        all = List.copyOf(all);
    }

    /** Returns the partitions of the locks, in the order in which they first appear. */
    List<Integer> partitions() {
        return all.stream().map(each -> each.lock().partition()).distinct().toList();
    }

    List<Acknowledgement> in(int partition) {
        return all.stream().filter(each -> each.lock().partition() == partition).toList();
    }

    /** Returns INVALID_REQUEST if the request breaks a rule. Call it before anything is written. */
    ResultOrError<Acknowledgements> checked(GroupConfig config) {
        if (all.size() > MAX_ACKNOWLEDGEMENTS
                || all.stream().map(Acknowledgement::lock).distinct().count() > MAX_LOCKS) {
            return invalid("A request can have at most " + MAX_ACKNOWLEDGEMENTS + " acknowledgements and " + MAX_LOCKS
                    + " locks. Split it into several requests.");
        }
        if (lockTime.filter(time -> time.compareTo(MIN_LOCK_TIME) < 0 || time.compareTo(MAX_LOCK_TIME) > 0)
                .isPresent()) {
            return invalid("The lock duration must be between one second and one hour.");
        }
        for (Acknowledgement each : all) {
            RecordLock lock = each.lock();
            if (each.offsets()
                    .filter(named -> named.isEmpty() || !named.stream().allMatch(lock::covers))
                    .isPresent()) {
                return invalid("The lock covers offsets " + lock.first() + " to " + lock.last() + " of partition "
                        + lock.partition()
                        + ". Specify one or more of these offsets, or omit the offsets to select all of them.");
            }
            if (each.type() == Acknowledgement.Type.RENEW && !config.allowsRenewal()) {
                return invalid("Locks cannot be renewed, because the group has "
                        + GroupConfigKey.SHARE_RENEW_ENABLE.configName() + "=false.");
            }
        }
        return ResultOrError.of(this);
    }

    private static ResultOrError<Acknowledgements> invalid(String message) {
        return ResultOrError.failure(KafkaError.INVALID_REQUEST, message + " Nothing was acknowledged.");
    }
}
