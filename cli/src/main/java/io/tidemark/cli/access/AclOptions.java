package io.tidemark.cli.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that describe ACLs. {@link AclSelection} gives them their meaning. */
final class AclOptions {
    @Option(
            names = "--allow",
            paramLabel = "OPERATION",
            split = ",",
            description = "operations to allow, separated by commas: read, write, create, delete, alter,"
                    + " describe, describe-configs, alter-configs, idempotent-write or all")
    List<String> allowed = new ArrayList<>();

    @Option(
            names = "--deny",
            paramLabel = "OPERATION",
            split = ",",
            description = "operations to deny, even if other ACLs allow them")
    List<String> denied = new ArrayList<>();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "a topic name, a prefix such as 'orders-*', or '*' for all topics; may be repeated")
    List<String> topics = new ArrayList<>();

    @Option(names = "--group", paramLabel = "NAME", description = "a consumer group, in the same form as --topic")
    List<String> groups = new ArrayList<>();

    @Option(
            names = "--transactional-id",
            paramLabel = "NAME",
            description = "a transactional id, in the same form as --topic")
    List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--cluster", description = "the cluster: users, ACLs, metrics and subscriptions")
    boolean cluster;

    @Option(names = "--from", paramLabel = "ADDRESS", description = "only for clients at this IP address")
    Optional<String> host = Optional.empty();
}
