package io.tidemark.wire;

import java.util.Optional;

/**
 * An ACL, with the field names of Confluent's REST API.
 *
 * @param principal {@code User:NAME}, {@code User:jwt:SUBJECT}, or {@code User:*} for all authenticated users.
 * @param operation One of Kafka's operations, such as READ, DESCRIBE_CONFIGS or ALL.
 * @param resourceType One of Kafka's resource types, such as TOPIC, GROUP, TRANSACTIONAL_ID or CLUSTER.
 * @param resourceName {@code *} matches all names. The cluster's name is {@code kafka-cluster}.
 * @param host The client's IP address. If it is {@code *} or absent, the ACL applies to all addresses.
 */
public record AclRule(
        String principal,
        @Schema("enum: [ALLOW, DENY]") String permission,
        String operation,
        String resourceType,
        String resourceName,
        @Schema("enum: [LITERAL, PREFIXED]") String patternType,
        Optional<String> host) {}
