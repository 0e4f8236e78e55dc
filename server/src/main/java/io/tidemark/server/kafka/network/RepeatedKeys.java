package io.tidemark.server.kafka.network;

import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.ArrayOf;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Refuses a request that names the same thing thousands of times, before Kafka's parser sees it.
 *
 * <p>Kafka's classes keep some lists in a hash table. To enlarge a table with n keys of one hash code, they need about n³
 * steps. That is minutes for a request of 50 KB. The <i>key</i> of an entry is its first name, id or number.
 */
final class RepeatedKeys {
    /** The requests that have such a table, or whose entries become one in the response. */
    static final Set<ApiKeys> CHECKED = EnumSet.of(
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_RAFT_VOTER,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.ALTER_REPLICA_LOG_DIRS,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.BEGIN_QUORUM_EPOCH,
            ApiKeys.BROKER_REGISTRATION,
            ApiKeys.CONTROLLER_REGISTRATION,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.END_QUORUM_EPOCH,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.JOIN_GROUP,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.PRODUCE,
            ApiKeys.SHARE_ACKNOWLEDGE,
            ApiKeys.SHARE_FETCH,
            ApiKeys.UPDATE_FEATURES,
            ApiKeys.UPDATE_RAFT_VOTER);

    /** A request may need as many steps as one list in which a key is repeated 1,000 times. */
    private static final long MAX_STEPS = stepsFor(1_000);

    /** Shorter lists need few steps, even if the request has thousands of them. */
    private static final int SHORTEST_COUNTED_LIST = 100;

    private final ByteBuffer bytes;
    private final Runnable countField;
    private long steps;

    private RepeatedKeys(ByteBuffer bytes, Runnable countField) {
        this.bytes = bytes;
        this.countField = countField;
    }

    /**
     * Reads the body of a request, and keeps nothing of it.
     *
     * @param countField throws if the request has too many fields
     * @throws RuntimeException if the request is invalid, or too many of its keys have the same hash code
     */
    static void check(ApiKeys api, short version, ByteBuffer body, Runnable countField) {
        if (CHECKED.contains(api)) {
            new RepeatedKeys(body, countField).readUpToLastList(api.messageType.requestSchemas()[version]);
        }
    }

    /** A struct that may be null can follow, and Kafka's schemas do not describe it truly. */
    private void readUpToLastList(Schema request) {
        BoundField[] fields = request.fields();
        int count = fields.length;
        while (count > 0 && !fields[count - 1].def.type.isArray()) {
            count--;
        }
        for (int i = 0; i < count; i++) {
            read(fields[i].def.type);
        }
    }

    /** Reads a value, and returns its key. */
    private Optional<Object> read(Type type) {
        if (type instanceof Schema entry) {
            Optional<Object> key = Optional.empty();
            for (BoundField field : entry.fields()) {
                Optional<Object> next = read(field.def.type);
                key = key.or(() -> next);
            }
            return key;
        }
        countField.run();
        if (type.isArray()) {
            int length = type instanceof ArrayOf ? bytes.getInt() : ByteUtils.readUnsignedVarint(bytes) - 1;
            readList(type.arrayElementType().orElseThrow(), length);
            return Optional.empty();
        }
        if (type instanceof TaggedFields) {
            skipTaggedFields();
            return Optional.empty();
        }
        // A single byte is the type of a resource, whose name follows.
        return Optional.ofNullable(type.read(bytes))
                .filter(value -> !(value instanceof Byte || value.equals(Uuid.ZERO_UUID)));
    }

    private void readList(Type entry, int length) {
        Map<Integer, Integer> counts = new HashMap<>();
        for (int i = 0; i < length; i++) {
            Optional<Object> key = read(entry);
            if (length >= SHORTEST_COUNTED_LIST) {
                addRepeat(counts.merge(key.map(Object::hashCode).orElse(0), 1, Integer::sum) - 1);
            }
        }
    }

    private void addRepeat(int number) {
        if (number != 0) {
            steps += stepsFor(number) - stepsFor(number - 1);
        }
        if (steps > MAX_STEPS) {
            throw new InvalidRequestException(
                    "the request repeats a topic, partition or group too often; list each only once");
        }
    }

    private static long stepsFor(long repeats) {
        return repeats * repeats * repeats;
    }

    private void skipTaggedFields() {
        for (int left = ByteUtils.readUnsignedVarint(bytes); left > 0; left--) {
            countField.run();
            int unusedTag = ByteUtils.readUnsignedVarint(bytes);
            int size = ByteUtils.readUnsignedVarint(bytes);
            bytes.position(bytes.position() + size);
        }
    }
}
