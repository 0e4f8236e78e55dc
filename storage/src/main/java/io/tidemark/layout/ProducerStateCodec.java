package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.ProducerState.Batch;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemValue;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes and decodes the producer state in a partition head. The state is stored in two maps.
 *
 * <p>The map {@code px} holds each producer's epoch, next sequence number, last append time and recent batches.
 *
 * <p>The map {@code po} holds the base offset of each producer's newest batch. An append does not know this offset in
 * advance, so DynamoDB computes it during the update. DynamoDB cannot do that inside the binary values of {@code px}.
 *
 * <p>The map keys are producer ids in Base64, which keeps the item small and writes cheap.
 */
public final class ProducerStateCodec {
    static final String STATES = "px";
    static final String NEWEST_OFFSETS = "po";

    private static final int MAX_SIZE_BYTES = (4 + 2 * ProducerState.MAX_BATCHES) * Varints.MAX_SIZE_BYTES;

    private ProducerStateCodec() {}

    static AttributePath state(long producerId) {
        return AttributePath.of(STATES, name(producerId));
    }

    static AttributePath newestOffset(long producerId) {
        return AttributePath.of(NEWEST_OFFSETS, name(producerId));
    }

    /**
     * Returns the map key under which the head stores a producer's state. To keep the head small, this is the producer
     * id in Base64, without leading zero bytes.
     */
    static String name(long producerId) {
        byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(producerId).array();
        int zeros = Math.min(Long.numberOfLeadingZeros(producerId) / Byte.SIZE, Long.BYTES - 1);
        byte[] significant = new byte[Long.BYTES - zeros];
        System.arraycopy(bytes, zeros, significant, 0, significant.length);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(significant);
    }

    /**
     * Decodes a producer id from Base64. This is the reverse of {@link #name}.
     *
     * @throws IllegalArgumentException if the text is invalid
     */
    static long parse(String name) {
        byte[] significant = Base64.getUrlDecoder().decode(name);
        if (significant.length == 0 || significant.length > Long.BYTES) {
            throw new IllegalArgumentException(name);
        }
        long id = 0;
        for (byte next : significant) {
            id = id << Byte.SIZE | Byte.toUnsignedLong(next);
        }
        return id;
    }

    /**
     * Encodes the state of a producer, without the base offset of its newest batch. The head stores that offset
     * separately.
     */
    public static Bytes pack(ProducerState state) {
        ByteBuffer buffer = ByteBuffer.allocate(MAX_SIZE_BYTES);
        Varints.putUnsigned(buffer, state.epoch());
        Varints.putUnsigned(buffer, state.nextSequence());
        buffer.put((byte) state.minute());
        for (int i = 0; i < state.batches().size(); i++) {
            Batch batch = state.batches().get(i);
            Varints.putUnsigned(buffer, batch.recordCount());
            if (i == 1) {
                Varints.putUnsigned(buffer, batch.baseOffset());
            } else if (i > 1) {
                // delta encoding: the difference between two base offsets needs fewer bytes than an offset
                Varints.putUnsigned(buffer, state.batches().get(i - 1).baseOffset() - batch.baseOffset());
            }
        }
        return Bytes.copyOf(buffer.flip());
    }

    static ItemValue encodeStates(Map<Long, ProducerState> producers) {
        Map<String, ItemValue> entries = new HashMap<>();
        producers.forEach((id, state) -> entries.put(name(id), ItemValue.of(pack(state))));
        return new ItemValue.Dictionary(entries);
    }

    static ItemValue encodeNewestOffsets(Map<Long, ProducerState> producers) {
        Map<String, ItemValue> entries = new HashMap<>();
        producers.forEach(
                (id, state) -> state.newestOffset().ifPresent(offset -> entries.put(name(id), ItemValue.of(offset))));
        return new ItemValue.Dictionary(entries);
    }

    static Map<Long, ProducerState> decode(AttributeReader attributes) {
        Map<String, ItemValue> offsets = attributes.map(NEWEST_OFFSETS);
        Map<Long, ProducerState> producers = new HashMap<>();
        attributes.map(STATES).forEach((name, packed) -> {
            if (!(packed instanceof ItemValue.Blob blob)) {
                throw attributes.damaged(STATES, "a map of packed producers");
            }
            Optional<Long> newest = offsets.get(name) instanceof ItemValue.Number number
                    ? Optional.of(number.value())
                    : Optional.empty();
            try {
                producers.put(parse(name), unpack(blob.value(), newest));
            } catch (BufferUnderflowException | IllegalArgumentException _) {
                throw attributes.damaged(STATES + "." + name, "a packed producer");
            }
        });
        return producers;
    }

    static ProducerState unpack(Bytes packed, Optional<Long> newestOffset) {
        ByteBuffer buffer = packed.asByteBuffer();
        int epoch = Varints.getUnsignedInt(buffer);
        if (epoch > Short.MAX_VALUE) {
            throw new IllegalArgumentException("epoch " + epoch);
        }
        int nextSequence = Varints.getUnsignedInt(buffer);
        int minute = Byte.toUnsignedInt(buffer.get());
        List<Batch> batches = new ArrayList<>();
        while (buffer.hasRemaining()) {
            int count = Varints.getUnsignedInt(buffer);
            long offset = switch (batches.size()) {
                case 0 ->
                    newestOffset.orElseThrow(
                            () -> new IllegalArgumentException("the offset of the newest batch is missing"));
                case 1 -> Varints.getUnsigned(buffer);
                default -> batches.getLast().baseOffset() - Varints.getUnsigned(buffer);
            };
            batches.add(new Batch(count, offset));
        }
        return new ProducerState((short) epoch, nextSequence, minute, batches);
    }
}
