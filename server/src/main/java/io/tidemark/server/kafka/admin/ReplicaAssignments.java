package io.tidemark.server.kafka.admin;

import io.tidemark.server.kafka.cluster.Broker;
import io.tidemark.server.kafka.cluster.ClusterMembership;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Checks the lists of replicas that clients give for partitions. Only the length of a valid list is stored. */
final class ReplicaAssignments {
    private ReplicaAssignments() {}

    /**
     * Returns what is wrong with the replicas of some partitions, if anything.
     *
     * @param factor the length that each list must have
     * @param mayRepeat whether a list may repeat servers if its first rack has too few, as {@link ClusterMembership#replicas} does
     */
    static Optional<ApiError> check(
            ClusterMembership servers, List<List<Integer>> assignments, int factor, boolean mayRepeat) {
        List<Broker> all = servers.all();
        List<Integer> ids = all.stream().map(Broker::id).toList();
        for (List<Integer> replicas : assignments) {
            if (replicas.isEmpty() || !ids.containsAll(replicas)) {
                return invalid("A partition's replicas must be chosen from the brokers " + ids + ".");
            }
            int inRack = all.get(ids.indexOf(replicas.get(0))).inSameRack(all).size();
            if (Set.copyOf(replicas).size() < (mayRepeat ? Math.min(inRack, replicas.size()) : replicas.size())) {
                return invalid("The replicas of a partition include a broker more than once.");
            }
            if (replicas.size() != factor) {
                return invalid(
                        "Each partition must have " + factor + " replicas, but one has " + replicas.size() + ".");
            }
        }
        return Optional.empty();
    }

    static Optional<ApiError> invalid(String message) {
        return Optional.of(new ApiError(Errors.INVALID_REPLICA_ASSIGNMENT, message));
    }
}
