package io.tidemark.api.json;

import io.tidemark.api.route.RouteTable;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionDescription;
import io.tidemark.wire.EndedTransaction;
import io.tidemark.wire.NewProducer;
import io.tidemark.wire.ProducerData;
import io.tidemark.wire.TransactionData;
import io.tidemark.wire.TransactionEnd;
import io.tidemark.wire.TransactionList;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/** Reads and writes the bodies of requests about producers and transactions. */
public final class TransactionJson {
    /**
     * Timeout of a transaction if the request has none. It is the default of Kafka's producer config
     * {@code transaction.timeout.ms}.
     */
    private static final int DEFAULT_TIMEOUT_MS = 60_000;

    /** The number that Kafka's producers send if they have no id or epoch yet. */
    private static final long NONE = -1;

    private static final String TRANSACTIONS = "transactions";

    /**
     * Transactional ids that must be sent in the query string, because HTTP clients remove "." and ".." from a path
     * (RFC 3986, 5.2.4).
     */
    private static final Set<String> DOT_SEGMENTS = Set.of(".", "..");

    private TransactionJson() {}

    /** Parses an InitProducerId request. The values are validated against Kafka's rules later. */
    public static InitProducerIdParameters readInit(String text) {
        NewProducer producer = RequestBinder.read(text, NewProducer.class);
        return new InitProducerIdParameters(
                producer.transactionalId(),
                Duration.ofMillis(producer.transactionTimeoutMs().orElse(DEFAULT_TIMEOUT_MS)),
                producer.producerId().filter(id -> id != NONE),
                producer.producerEpoch().filter(epoch -> epoch != NONE));
    }

    public static EndTransactionRequest readEnd(String transactionalId, String text) {
        TransactionEnd end = RequestBinder.read(text, TransactionEnd.class);
        return new EndTransactionRequest(transactionalId, end.producerId(), end.producerEpoch(), end.committed());
    }

    public static ProducerData producer(ProducerEpoch producer) {
        return new ProducerData(producer.producerId(), producer.epoch());
    }

    public static EndedTransaction ended(EndTransactionResult ended) {
        return new EndedTransaction(
                ended.state(), ended.next().producerId(), ended.next().epoch());
    }

    public static TransactionList list(String clusterId, TransactionDescription.Page page) {
        return new TransactionList(
                RestResourcePathAndName.cluster(clusterId).list(TRANSACTIONS, page.next()),
                page.transactions().stream()
                        .map(each -> transaction(clusterId, each))
                        .toList());
    }

    public static TransactionData transaction(String clusterId, TransactionDescription transaction) {
        String id = transaction.transactionalId();
        return new TransactionData(
                address(clusterId, id).metadata(),
                clusterId,
                id,
                transaction.state(),
                transaction.producer().producerId(),
                transaction.producer().epoch(),
                Math.toIntExact(transaction.timeout().toMillis()),
                transaction.startedAt().map(Instant::toEpochMilli).orElse(null),
                transaction.partitions().stream()
                        .map(each -> new TransactionData.Partition(each.topic().value(), each.partition()))
                        .toList());
    }

    /**
     * Returns the URL and resource name of a transaction. The id is normally in the URL path. It is in the query string
     * if it needs percent-encoding (such as {@code a/b}), or is one of {@link #DOT_SEGMENTS}.
     */
    private static RestResourcePathAndName address(String clusterId, String id) {
        RestResourcePathAndName inPath =
                RestResourcePathAndName.cluster(clusterId).child(TRANSACTIONS, "transaction", id);
        String encoded = RestResourcePathAndName.encode(id);
        if (encoded.equals(id) && !DOT_SEGMENTS.contains(id)) {
            return inPath;
        }
        String collection = RestResourcePathAndName.cluster(clusterId).path() + "/" + TRANSACTIONS;
        return new RestResourcePathAndName(
                collection + "/" + RouteTable.ID_IN_QUERY_PLACEHOLDER + "?transactional_id=" + encoded, inPath.name());
    }
}
