package io.tidemark.api.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.RouteTable;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.EndTransactionResult;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionDescription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads and writes the bodies of requests about producers and transactions. */
public final class TransactionJson {
    /**
     * Timeout of a transaction if the request has none. It is the default of Kafka's producer config
     * {@code transaction.timeout.ms}.
     */
    private static final long DEFAULT_TIMEOUT_MS = 60_000;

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
        JsonFieldReader body = JsonFieldReader.ofBody(
                text, List.of("transactional_id", "transaction_timeout_ms", "producer_id", "producer_epoch"));
        return new InitProducerIdParameters(
                body.text("transactional_id"),
                Duration.ofMillis(body.number("transaction_timeout_ms", Integer.MIN_VALUE, Integer.MAX_VALUE)
                        .orElse(DEFAULT_TIMEOUT_MS)),
                body.number("producer_id", Long.MIN_VALUE, Long.MAX_VALUE).filter(id -> id != NONE),
                body.number("producer_epoch", Short.MIN_VALUE, Short.MAX_VALUE)
                        .filter(epoch -> epoch != NONE)
                        .map(Long::intValue));
    }

    public static EndTransactionRequest readEnd(String transactionalId, String text) {
        JsonFieldReader body = JsonFieldReader.ofBody(text, List.of("producer_id", "producer_epoch", "committed"));
        return new EndTransactionRequest(
                transactionalId,
                body.required("producer_id", body.number("producer_id", Long.MIN_VALUE, Long.MAX_VALUE)),
                body.required("producer_epoch", body.number("producer_epoch", Short.MIN_VALUE, Short.MAX_VALUE))
                        .intValue(),
                body.required("committed", body.flag("committed")));
    }

    public static ObjectNode producer(ProducerEpoch producer) {
        return putProducer(StrictJsonMapper.object(), producer);
    }

    public static ObjectNode ended(EndTransactionResult ended) {
        return putProducer(StrictJsonMapper.object().put("state", ended.state()), ended.next());
    }

    public static ObjectNode list(String clusterId, TransactionDescription.Page page) {
        return RestResourcePathAndName.cluster(clusterId)
                .list(
                        TRANSACTIONS,
                        "KafkaTransactionList",
                        page.next(),
                        page.transactions().stream()
                                .map(each -> transaction(clusterId, each))
                                .toList());
    }

    public static ObjectNode transaction(String clusterId, TransactionDescription transaction) {
        String id = transaction.transactionalId();
        ObjectNode json = address(clusterId, id)
                .describe("KafkaTransaction")
                .put("cluster_id", clusterId)
                .put("transactional_id", id)
                .put("state", transaction.state());
        putProducer(json, transaction.producer())
                .put("transaction_timeout_ms", transaction.timeout().toMillis());
        Optional<Long> started = transaction.startedAt().map(time -> time.toEpochMilli());
        started.ifPresentOrElse(ms -> json.put("start_timestamp", ms), () -> json.putNull("start_timestamp"));
        ArrayNode partitions = json.putArray("partitions");
        transaction
                .partitions()
                .forEach(each -> partitions
                        .addObject()
                        .put("topic_name", each.topic().value())
                        .put("partition_id", each.partition()));
        return json;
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

    private static ObjectNode putProducer(ObjectNode json, ProducerEpoch producer) {
        return json.put("producer_id", producer.producerId()).put("producer_epoch", producer.epoch());
    }
}
