package io.tidemark.range;

import io.tidemark.common.Bytes;
import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.layout.Varints;
import io.tidemark.topic.Topic;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Encodes how far a read or a histogram has come, as URL-safe text: a version, the topic id, a hash of the query, the
 * progress, and a checksum.
 */
final class PageToken {
    /** Stands for the current ends of the partitions. Encoded tokens are longer. */
    static final String LATEST = "latest";

    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 1 + 2 * Long.BYTES + Integer.BYTES;

    private PageToken() {}

    static String encode(Topic topic, RangeQuery query, List<PartitionCursor> cursors) {
        return encode(
                topic,
                hash("", query),
                PartitionCursor.NUMBERS * cursors.size(),
                buffer -> PartitionCursor.writeAll(cursors, buffer));
    }

    static ResultOrError<List<PartitionCursor>> decode(Topic topic, RangeQuery query, String token) {
        return decode(topic, hash("", query), token, buffer -> PartitionCursor.readAll(topic, buffer));
    }

    static String encode(Topic topic, RangeQuery query, Bucketing bucketing, CountProgress progress) {
        return encode(topic, hash(bucketing.id() + " ", query), progress.numbers(), progress::write);
    }

    static ResultOrError<CountProgress> decode(Topic topic, RangeQuery query, Bucketing bucketing, String token) {
        return decode(
                topic,
                hash(bucketing.id() + " ", query),
                token,
                buffer -> CountProgress.read(topic, bucketing, buffer));
    }

    /** @param numbers how many numbers {@code progress} writes */
    private static String encode(Topic topic, int hash, int numbers, Consumer<ByteBuffer> progress) {
        ByteBuffer buffer = ByteBuffer.allocate(HEADER_BYTES + numbers * Varints.MAX_SIZE_BYTES + Integer.BYTES);
        UUID id = topic.id().value();
        buffer.put(VERSION).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
        progress.accept(buffer.putInt(hash));
        buffer.putInt(Bytes.copyOf(buffer.duplicate().flip()).crc32c());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(buffer.array(), buffer.position()));
    }

    private static <T> ResultOrError<T> decode(Topic topic, int hash, String token, Function<ByteBuffer, T> progress) {
        try {
            ByteBuffer buffer = checked(Bytes.wrap(Base64.getUrlDecoder().decode(token)));
            if (!new UUID(buffer.getLong(), buffer.getLong()).equals(topic.id().value())) {
                return refuse("is for another topic, or this topic was deleted and recreated");
            }
            if (buffer.getInt() != hash) {
                return refuse("is for another query. Only the page size may change during a read");
            }
            return ResultOrError.of(progress.apply(buffer));
        } catch (RestoredLogException e) {
            return e.refusal();
        } catch (IllegalArgumentException | BufferUnderflowException | UnreadableItemException _) {
            return refuse("is damaged or incomplete. Send it exactly as the previous page returned it");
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

    /** @param prefix tells a histogram from a read, and from one with other buckets */
    private static int hash(String prefix, RangeQuery query) {
        RangeSelection selection = query.selection();
        // Tokens do not expire, so this text must stay as it was released.
        String fields = "%s %s %s %s %s %s"
                .formatted(
                        new TreeSet<>(selection.partitions()),
                        selection.times().fromMs().orElse(-1L),
                        selection.times().toMs().orElse(-1L),
                        selection.isolation(),
                        query.order(),
                        query.follows());
        String ends = selection.endOffsets().isEmpty() ? "" : " " + new TreeMap<>(selection.endOffsets());
        return Bytes.concat(List.of(
                        Bytes.utf8(prefix + fields + ends), query.contentId().encode()))
                .crc32c();
    }

    private static <T> ResultOrError<T> refuse(String reason) {
        return refusal("The page token " + reason + ". Omit it to start again.");
    }

    static <T> ResultOrError<T> refusal(String message) {
        return ResultOrError.failure(
                new KafkaErrorDetails(KafkaError.INVALID_REQUEST, message).named(ErrorName.PAGE_TOKEN_REFUSED));
    }
}
