package io.tidemark.queue;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * How much a share consumer wants of one partition.
 *
 * @param maxBytes the first batch may be larger
 * @param roundsUp whether it also takes the records above {@code maxRecords} that complete a batch
 * @param buffers allocates the buffers for reads. If it returns a smaller one, nothing is read. Other requests may use
 *     the buffer too, so it must stay valid until it is unreachable.
 */
public record BatchDemand(int maxRecords, int maxBytes, boolean roundsUp, IntFunction<ByteBuffer> buffers) {}
