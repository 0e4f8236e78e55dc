package io.tidemark.api;

import static java.util.stream.Collectors.joining;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.common.Bytes;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.FetchedBatches.AbortedRecords;
import io.tidemark.producer.ProducerIds;
import io.tidemark.record.StoredBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the binary response to a fetch request. The body contains record batches, and the headers contain offsets and
 * aborted transactions.
 */
final class BinaryFetchReply {
    private BinaryFetchReply() {}

    /**
     * Returns a response with as many fetched batches as Lambda's size limit allows. A header contains the offset at
     * which the client must continue to read. Absent if not even the first batch fits.
     */
    static Optional<ApiReply> of(FetchedBatches fetched) {
        List<Bytes> batches = new ArrayList<>();
        long sizeBytes = 0;
        long nextOffset = fetched.nextOffset();
        for (StoredBatch batch : fetched.batches()) {
            sizeBytes += batch.sizeBytes();
            if (sizeBytes > HttpLimits.MAX_BINARY_BYTES
                    || aborted(fetched, batch.lastOffset() + 1).size() > HttpLimits.MAX_ABORTED_TRANSACTIONS) {
                nextOffset = batch.baseOffset();
                break;
            }
            batches.add(batch.producerId()
                    .map(ProducerIds::forReaders)
                    .map(batch::bytesWithProducerId)
                    .orElseGet(batch::bytesWithOffset));
        }
        if (batches.isEmpty() && !fetched.batches().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(ApiReply.binary(Bytes.concat(batches)).with(headers(fetched, nextOffset)));
    }

    private static Map<String, String> headers(FetchedBatches fetched, long nextOffset) {
        return Map.of(
                "tidemark-high-watermark", Long.toString(fetched.highWatermark()),
                "tidemark-last-stable-offset", Long.toString(fetched.lastStableOffset()),
                "tidemark-log-start-offset", Long.toString(fetched.logStartOffset()),
                "tidemark-next-offset", Long.toString(nextOffset),
                "tidemark-aborted-transactions",
                        aborted(fetched, nextOffset).stream()
                                .map(transaction -> ProducerIds.forReaders(transaction.producerId()) + ":"
                                        + transaction.firstOffset())
                                .collect(joining(",")));
    }

    /** Returns the aborted transactions that begin before {@code offset}. Clients use them to skip aborted records. */
    private static List<AbortedRecords> aborted(FetchedBatches fetched, long offset) {
        return fetched.abortedTransactions().stream()
                .filter(transaction -> transaction.firstOffset() < offset)
                .toList();
    }
}
