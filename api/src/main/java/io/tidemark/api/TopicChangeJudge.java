package io.tidemark.api;

import io.tidemark.api.http.ErrorDetails;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.json.ConfigWords;
import io.tidemark.api.json.Confirmations;
import io.tidemark.common.ErrorName;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.log.PartitionOffsetsAndSizeReader;
import io.tidemark.table.TableAdmin;
import io.tidemark.topic.CleanupPolicy;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigKey;
import io.tidemark.topic.TopicConfigKeys;
import io.tidemark.wire.OpenEnum;
import io.tidemark.wire.ProblemData.RequiredConfirmation;
import io.tidemark.wire.RiskyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Rejects a topic change that can delete data or move keys, unless the request confirms it. The CLI and the web UI rely
 * on this check, and have none of their own.
 *
 * <p>An empty topic has nothing to lose, so it needs no confirmation. The check runs as part of the change, so it sees
 * every record that was acknowledged before the request arrived. A write that overlaps the request can be missed. It is
 * then treated like a write that comes just after the change.
 *
 * @param topic the state that the change is based on. If another request changes it first, the check is repeated.
 * @param allowed the request's list {@code allow}, which names the risks that the caller accepts
 */
record TopicChangeJudge(
        TableAdmin tables, PartitionOffsetsAndSizeReader offsets, Topic topic, List<RiskyChange> allowed) {
    void checkConfigs(TopicConfig after) {
        List<RequiredConfirmation> unconfirmed = new ArrayList<>();
        boolean deletesRows = false;
        for (TopicConfigKey key : TopicConfigKeys.all()) {
            Optional<RequiredConfirmation> required = confirmationFor(key, after);
            if (required.isPresent()
                    && allowed.stream().noneMatch(required.get().allow()::is)) {
                unconfirmed.add(required.get());
                deletesRows |= key.effect() == TopicConfigKey.Effect.EXPIRES_ROWS;
            }
        }
        // A table keeps its rows when its topic has become empty.
        if (!unconfirmed.isEmpty() && (deletesRows || hasRecords())) {
            throw Confirmations.refusal(unconfirmed);
        }
    }

    void checkPartitions(int count) {
        boolean isCompacted = topic.config().isCompacted();
        if ((!isCompacted && allowed.contains(RiskyChange.MORE_PARTITIONS)) || !hasRecords()) {
            return;
        }
        if (isCompacted) {
            throw new HttpErrorException(new HttpError(
                    40002,
                    "The topic " + topic.name() + " is compacted and has records. With more partitions, a key would"
                            + " keep an outdated value in its old partition forever. Copy the records into a new"
                            + " topic with more partitions.",
                    ErrorDetails.of(ErrorName.COMPACTED_TOPIC_HAS_RECORDS)));
        }
        throw Confirmations.refusal(List.of(new RequiredConfirmation(
                OpenEnum.of(RiskyChange.MORE_PARTITIONS),
                "Increasing the partitions from " + topic.partitionCount() + " to " + count
                        + " cannot be undone, and moves keys to other partitions."
                        + " A consumer that is behind can then receive a key's newer records before its older ones.")));
    }

    /** Returns the confirmation that the change of this config requires, or empty if it can delete nothing. */
    private Optional<RequiredConfirmation> confirmationFor(TopicConfigKey key, TopicConfig after) {
        TopicConfig before = topic.config();
        String name = key.name();
        return switch (key.effect()) {
            case NONE, DELETES_NOTHING -> Optional.empty();
            case EXPIRES_RECORDS ->
                ofPolicy(
                        CleanupPolicy.DELETE,
                        name,
                        after,
                        "the records beyond " + inWords(after, name) + " (" + name + ")");
            case DELAYS_COMPACTION -> ofPolicy(CleanupPolicy.COMPACT, name, after, lossByCompaction(name, after));
            // An erasure writes tombstones into any topic.
            case EXPIRES_TOMBSTONES -> {
                if (isLower(name, after)
                        && (after.isCompacted() || anyPartition(PartitionOffsetsAndSize::hasErasures))) {
                    yield lowerRetention(name, after, "tombstones that a reader has not seen");
                }
                yield Optional.empty();
            }
            case EXPIRES_ROWS -> {
                if (isLower(name, after) && tables.describe(topic.name()).isPresent()) {
                    yield lowerRetention(name, after, "rows of the table");
                }
                yield Optional.empty();
            }
            // The hold is how long retention and compaction wait for records to be copied to the Iceberg table.
            // Disabling the table ends the hold too, and the message then names that config as the cause.
            case HOLDS_FOR_TABLE -> {
                boolean removesRecords = after.isCompacted()
                        || after.retentionTime().isPresent()
                        || after.retentionSizeBytes().isPresent();
                if (removesRecords && after.maxTableHold().compareTo(before.maxTableHold()) < 0) {
                    String cause = after.isTableEnabled() ? name : TopicConfig.TABLE_ENABLE;
                    yield lowerRetention(cause, after, "records that are not in the table yet");
                }
                yield Optional.empty();
            }
        };
    }

    /**
     * Checks a limit that applies only under this cleanup policy. Adding the policy activates an existing limit, which
     * can delete data just like lowering the limit.
     */
    private Optional<RequiredConfirmation> ofPolicy(CleanupPolicy policy, String name, TopicConfig after, String loss) {
        if (!after.cleanupPolicy().contains(policy) || limit(after, name) == Long.MAX_VALUE) {
            return Optional.empty();
        }
        if (!topic.config().cleanupPolicy().contains(policy)) {
            return Optional.of(confirmationOfLoss(RiskyChange.OTHER_CLEANUP_POLICY, "cleanup.policy", after, loss));
        }
        return isLower(name, after) ? lowerRetention(name, after, "records") : Optional.empty();
    }

    private static String lossByCompaction(String lag, TopicConfig after) {
        String loss = "all records without a key, and all but the newest record of each key";
        if (limit(after, lag) == 0) {
            return loss;
        }
        return loss + ", after " + inWords(after, lag) + " (" + lag + ")";
    }

    private boolean isLower(String name, TopicConfig after) {
        return limit(after, name) < limit(topic.config(), name);
    }

    private Optional<RequiredConfirmation> lowerRetention(String cause, TopicConfig after, String loss) {
        return Optional.of(confirmationOfLoss(RiskyChange.LOWER_RETENTION, cause, after, loss));
    }

    private RequiredConfirmation confirmationOfLoss(RiskyChange risk, String cause, TopicConfig after, String loss) {
        return new RequiredConfirmation(
                OpenEnum.of(risk),
                "Changing " + cause + " from " + inWords(topic.config(), cause) + " to " + inWords(after, cause)
                        + " can delete " + loss + ".");
    }

    private static String inWords(TopicConfig config, String name) {
        return ConfigWords.of(name, value(config, name));
    }

    private static long limit(TopicConfig config, String name) {
        long limit = Long.parseLong(value(config, name));
        return limit < 0 ? Long.MAX_VALUE : limit;
    }

    private static String value(TopicConfig config, String name) {
        return config.described(name).orElseThrow().value();
    }

    private boolean anyPartition(Predicate<PartitionOffsetsAndSize> test) {
        return offsets.status(topic.namedPartitions()).stream()
                .map(HttpErrorConverter::valueOf)
                .anyMatch(test);
    }

    private boolean hasRecords() {
        return anyPartition(status -> !status.offsets().isEmpty());
    }
}
