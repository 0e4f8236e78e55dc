package io.tidemark.transaction;

import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Description of a transactional id, as in Kafka's DescribeTransactions.
 *
 * @param state Kafka's name of the transaction's state, for example {@code Ongoing}
 * @param producer current producer id and epoch
 * @param startedAt when the current transaction started; empty if the last transaction has ended in all its partitions
 * @param partitions partitions of the current transaction, ordered by topic and number, without duplicates
 */
public record TransactionDescription(
        String transactionalId,
        String state,
        ProducerEpoch producer,
        Duration timeout,
        Optional<Instant> startedAt,
        List<TopicPartition> partitions) {
    public TransactionDescription {
        partitions = List.copyOf(partitions);
    }

    /**
     * One page of a listing of transactional ids.
     *
     * @param next pagination token for the next page; empty on the last page
     */
    public record Page(List<TransactionDescription> transactions, Optional<String> next) {
        public Page {
            transactions = List.copyOf(transactions);
        }
    }

    static TransactionDescription of(TransactionItem item) {
        return switch (item.state()) {
            case TransactionState.Ongoing ongoing -> of(item, Optional.of(ongoing.startedAt()), ongoing.partitions());
            case TransactionState.Prepare prepare -> of(item, Optional.of(prepare.startedAt()), prepare.partitions());
            case TransactionState.Empty _, TransactionState.Complete _ -> of(item, Optional.empty(), Set.of());
        };
    }

    private static TransactionDescription of(
            TransactionItem item, Optional<Instant> startedAt, Set<PartitionInTransaction> added) {
        // remove duplicates: the partitions of a topic that was deleted and created again are in the set twice
        List<TopicPartition> partitions = added.stream()
                .map(each -> new TopicPartition(each.topic(), each.partition().partition()))
                .distinct()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .toList();
        return new TransactionDescription(
                item.id().value(), item.state().text(), item.next(), item.timeout(), startedAt, partitions);
    }
}
