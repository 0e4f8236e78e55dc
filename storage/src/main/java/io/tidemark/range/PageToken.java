package io.tidemark.range;

import io.tidemark.layout.UnreadableItemException;
import io.tidemark.layout.Varints;
import io.tidemark.record.Bytes;
import io.tidemark.record.KafkaError;
import io.tidemark.record.ResultOrError;
import io.tidemark.topic.Topic;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Encodes the cursors of a read as URL-safe text: a version, the topic id, a hash of the query, the cursors, and a
 * checksum.
 */
final class PageToken {
    /** Stands for the current ends of the partitions. Encoded tokens are longer. */
    static final String LATEST = "latest";

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES;
    private static final int MAX_CURSOR_BYTES = 4 * Varints.MAX_SIZE_BYTES;

    private PageToken() {}

    static String encode(Topic topic, RangeQuery query, List<PartitionCursor> cursors) {
        ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES + cursors.size() * MAX_CURSOR_BYTES + Integer.BYTES);
        UUID id = topic.id().value();
        buffer.put(VERSION).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        buffer.putInt(hash(query));
        long previousMs = 0;
        for (PartitionCursor cursor : cursors) {
            Varints.putUnsigned(buffer, cursor.partition());
            Varints.putSigned(buffer, cursor.next());
            Varints.putSigned(buffer, cursor.end() - cursor.next());
            Varints.putSigned(buffer, cursor.timeMs() - previousMs);
            previousMs = cursor.timeMs();
        }
        buffer.putInt(Bytes.copyOf(buffer.duplicate().flip()).crc32c());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(buffer.array(), buffer.position()));
    }

    static ResultOrError<List<PartitionCursor>> decode(Topic topic, RangeQuery query, String token) {
        try {
            ByteBuffer buffer = checked(Bytes.wrap(Base64.getUrlDecoder().decode(token)));
            if (!new UUID(buffer.getLong(), buffer.getLong()).equals(topic.id().value())) {
                return refuse("is for another topic, or this topic was deleted and created again");
            }
            if (buffer.getInt() != hash(query)) {
                return refuse("is for another query. Only the size of a page may change during a read");
            }
            return ResultOrError.of(cursors(topic, buffer));
        } catch (IllegalArgumentException | BufferUnderflowException | UnreadableItemException e) {
            return refuse("is damaged or incomplete. Send it exactly as the last page gave it");
        }
    }

    /** Checks the checksum and the version, and returns the bytes between them. */
    private static ByteBuffer checked(Bytes token) {
        int size = token.size() - Integer.BYTES;
        if (size < HEADER_BYTES
                || token.slice(0, size).crc32c() != token.asByteBuffer().getInt(size)
                || token.at(0) != VERSION) {
            throw new IllegalArgumentException("not a page token");
        }
        return token.slice(1, size - 1).asByteBuffer();
    }

    private static List<PartitionCursor> cursors(Topic topic, ByteBuffer buffer) {
        List<PartitionCursor> cursors = new ArrayList<>();
        PartitionCursor previous = new PartitionCursor(-1, 0, 0, 0);
        while (buffer.hasRemaining()) {
            int partition = Varints.getUnsignedInt(buffer);
            long next = Varints.getSigned(buffer);
            long end = next + Varints.getSigned(buffer);
            long timeMs = previous.timeMs() + Varints.getSigned(buffer);
            if (partition <= previous.partition() || !topic.hasPartition(partition) || next < 0 || end < next) {
                throw new IllegalArgumentException("not a cursor");
            }
            previous = new PartitionCursor(partition, next, end, timeMs);
            cursors.add(previous);
        }
        return cursors;
    }

    private static int hash(RangeQuery query) {
        RangeSelection selection = query.selection();
        // Tokens do not expire, so the hash of a query in which letter case counts must stay as it was released.
        String fields = "%s %s %s %s %s %s%s%s "
                .formatted(
                        new TreeSet<>(selection.partitions()),
                        selection.times().fromMs().orElse(-1L),
                        selection.times().toMs().orElse(-1L),
                        selection.isolation(),
                        query.order(),
                        query.follows(),
                        query.ignoresCase() ? ",caseless" : "",
                        query.filter()
                                .map(filter -> "," + filter.id().length() + "," + filter.id())
                                .orElse(""));
        return Bytes.concat(List.of(Bytes.utf8(fields), query.contains().orElse(Bytes.EMPTY)))
                .crc32c();
    }

    private static <T> ResultOrError<T> refuse(String reason) {
        return ResultOrError.failure(
                KafkaError.INVALID_REQUEST, "The page token " + reason + ". Leave it out to start again.");
    }
}
