package io.tidemark.server.kafka.admin;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.utils.Utils;

/** What a client may do with a resource, as the bit field of Kafka's responses. Without logins, it may do everything. */
public final class AuthorizedOperations {
    public static final AuthorizedOperations GROUP =
            new AuthorizedOperations(READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    static final AuthorizedOperations TOPIC =
            new AuthorizedOperations(READ, WRITE, CREATE, DESCRIBE, DELETE, ALTER, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    static final AuthorizedOperations CLUSTER = new AuthorizedOperations(
            CREATE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE, ALTER, DESCRIBE);

    private static final int NOT_ASKED = Integer.MIN_VALUE;

    private final int bits;

    private AuthorizedOperations(AclOperation... operations) {
        this.bits =
                Utils.to32BitField(Stream.of(operations).map(AclOperation::code).collect(Collectors.toSet()));
    }

    /** Returns the value for a response, which has the operations only if the client has asked for them. */
    public int bits(boolean isAsked) {
        return isAsked ? bits : NOT_ASKED;
    }
}
