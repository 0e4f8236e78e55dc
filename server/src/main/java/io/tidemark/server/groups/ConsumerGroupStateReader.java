package io.tidemark.server.groups;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** Reads consumer groups and their members. Thread-safe. */
final class ConsumerGroupStateReader {
    private final Admin admin;

    ConsumerGroupStateReader(Admin admin) {
        this.admin = admin;
    }

    /** Returns the ids of all consumer groups in alphabetical order. */
    List<String> ids() throws ExecutionException, InterruptedException {
        return admin.listGroups(ListGroupsOptions.forConsumerGroups()).all().get().stream()
                .map(GroupListing::groupId)
                .sorted()
                .toList();
    }

    Map<String, ConsumerGroupDescription> describe(List<String> ids) throws ExecutionException, InterruptedException {
        return admin.describeConsumerGroups(ids).all().get();
    }

    /** Returns the member that reads each assigned partition. */
    static Map<TopicPartition, MemberDescription> readers(ConsumerGroupDescription group) {
        Map<TopicPartition, MemberDescription> members = new HashMap<>();
        group.members()
                .forEach(member ->
                        member.assignment().topicPartitions().forEach(partition -> members.put(partition, member)));
        return members;
    }

    boolean isShareGroup(String id) throws ExecutionException, InterruptedException {
        try {
            return admin.describeShareGroups(List.of(id)).all().get().containsKey(id);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof GroupIdNotFoundException) {
                return false;
            }
            throw e;
        }
    }
}
