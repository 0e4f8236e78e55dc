package io.tidemark.server.kafka.transaction;

import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import io.tidemark.server.kafka.cluster.ClusterMembership;
import io.tidemark.server.kafka.network.ClientPattern;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.transaction.TransactionCoordinator;
import io.tidemark.transaction.TransactionDescription;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;

/** Answers ListTransactions requests. Clients ask all servers, so each lists only the ids that it coordinates. */
public final class ListTransactionsApi {
    /**
     * Kafka's names for the states of transactions. If a client filters by another name, the response lists this name
     * as unknown.
     */
    private static final Set<String> STATES = Set.of(
            "Empty",
            "Ongoing",
            "PrepareCommit",
            "PrepareAbort",
            "CompleteCommit",
            "CompleteAbort",
            "Dead",
            "PrepareEpochFence");

    private static final int ENTRY_BYTES = 128;

    private final TransactionCoordinator coordinator;
    private final ClusterMembership servers;
    private final Clock clock;

    public ListTransactionsApi(TransactionCoordinator coordinator, ClusterMembership servers, Clock clock) {
        this.servers = servers;
        this.coordinator = coordinator;
        this.clock = clock;
    }

    public AbstractResponse answer(ListTransactionsRequest request, ClientRequestContext source) {
        ListTransactionsRequestData asked = request.data();
        Predicate<String> ids =
                filter(Optional.ofNullable(asked.transactionalIdPattern()).orElse(""), source);
        Predicate<TransactionDescription> others = otherFilters(asked);
        ListTransactionsResponseData response = new ListTransactionsResponseData();
        response.setUnknownStateFilters(asked.stateFilters().stream()
                .filter(state -> !STATES.contains(state))
                .toList());
        coordinator.forEach(transaction -> {
            String id = transaction.transactionalId();
            if (servers.transactionCoordinator(id).equals(servers.self())
                    && source.entries().allowsQuietly(TRANSACTIONAL_ID, id)
                    && others.test(transaction)
                    && ids.test(id)) {
                source.responseSize().add(ENTRY_BYTES + 3L * id.length());
                response.transactionStates().add(state(transaction));
            }
        });
        response.transactionStates().sort(Comparator.comparing(TransactionState::transactionalId));
        return new ListTransactionsResponse(response);
    }

    /** Returns a test of whether an id matches the pattern completely. An empty pattern matches all ids. */
    private static Predicate<String> filter(String text, ClientRequestContext source) {
        if (text.isEmpty()) {
            return _ -> true;
        }
        ClientPattern pattern = ClientPattern.of(text);
        source.responseSize().add(pattern.sizeBytes());
        return pattern.compile();
    }

    /** The lists of a request can have 100,000 entries, so they become sets. */
    private Predicate<TransactionDescription> otherFilters(ListTransactionsRequestData asked) {
        Set<String> states = new HashSet<>(asked.stateFilters());
        Set<Long> producers = new HashSet<>(asked.producerIdFilters());
        return transaction -> isOlderThan(asked.durationFilter(), transaction)
                && (states.isEmpty() || states.contains(transaction.state()))
                && (producers.isEmpty()
                        || producers.contains(transaction.producer().producerId()));
    }

    private boolean isOlderThan(long ageMs, TransactionDescription transaction) {
        return ageMs < 0
                || transaction
                        .startedAt()
                        .filter(start ->
                                Duration.between(start, clock.instant()).toMillis() > ageMs)
                        .isPresent();
    }

    private static TransactionState state(TransactionDescription transaction) {
        return new TransactionState()
                .setTransactionalId(transaction.transactionalId())
                .setProducerId(transaction.producer().producerId())
                .setTransactionState(transaction.state());
    }
}
