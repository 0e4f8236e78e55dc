package io.tidemark.cluster;

/**
 * Fencing token that says which process leads a {@code __consumer_offsets} partition. It is stored in the partition's
 * head. An append succeeds only if it carries the stored token.
 *
 * @param incarnationId id of the process; changes with each restart
 * @param election a counter, so that a process gets a new token each time it becomes the leader
 */
public record LeaderToken(int nodeId, String incarnationId, int election) {
    public static LeaderToken parse(String value) {
        String[] parts = value.split("/", 3);
        return new LeaderToken(Integer.parseInt(parts[0]), parts[1], Integer.parseInt(parts[2]));
    }

    @Override
    public String toString() {
        return nodeId + "/" + incarnationId + "/" + election;
    }
}
