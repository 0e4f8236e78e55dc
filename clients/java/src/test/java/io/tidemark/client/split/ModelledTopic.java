package io.tidemark.client.split;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.Payload;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.client.split.SplitScheduler.Request;
import io.tidemark.wire.EndOffset;
import io.tidemark.wire.RecordPage;
import io.tidemark.wire.WireJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Answers plans and pages for a topic of any size, without data. Each offset stands for one block. Each partition spreads its
 * blocks evenly over one day. {@code RandomSplitsTest} tries the merge with the real API.
 */
final class ModelledTopic {
    static final long BLOCK = 256 << 10;
    static final long DAY_MS = 86_400_000;
    static final int PAGE_BLOCKS = 256;

    /** A page of a search also ends after so many bytes of values. */
    private static final long SEARCHED_BYTES = 128 << 20;

    final long[] ends;
    final int maxParallel;
    final boolean mixes;

    /** Selects offsets. Each gives one record. */
    LongPredicate matches = _ -> true;

    /** What a record needs in a page. */
    long recordBytes = BLOCK * 3 / 2;

    /** How many bytes of values a stored byte stands for. */
    double inflation = 1;

    long readBytes;

    static ReadRecord block(int partition, long offset, long timestampMs) {
        return new ReadRecord(
                partition,
                offset,
                timestampMs,
                "",
                Payload.NONE,
                Payload.NONE,
                Payload.NONE,
                MissingNode.getInstance());
    }

    ModelledTopic(int partitions, IntToLongFunction bytes, int maxParallel, boolean mixes) {
        this.ends = IntStream.range(0, partitions)
                .mapToLong(partition -> bytes.applyAsLong(partition) / BLOCK)
                .toArray();
        this.maxParallel = maxParallel;
        this.mixes = mixes;
    }

    long timeAt(int partition, long offset) {
        return offset * DAY_MS / ends[partition];
    }

    long bytes() {
        return BLOCK * Arrays.stream(ends).sum();
    }

    /** Returns how many blocks a page reads at most, if that many fit into its stored bytes. */
    int pageBlocks(int storedBlocks) {
        return (int) Math.min(storedBlocks, Math.ceil(SEARCHED_BYTES / inflation / BLOCK));
    }

    /** Returns an empty first page that has read so many blocks, as the order of the read takes them. */
    Page firstPage(int blocks) {
        long[] next = new long[ends.length];
        for (int i = 0; i < blocks; i++) {
            next[mixes ? i % next.length : 0]++;
        }
        readBytes += blocks * BLOCK;
        ObjectNode fields = fields(token(next)).put("read_bytes", blocks * BLOCK);
        ArrayNode endOffsets = fields.putArray("end_offsets");
        for (int partition = 0; partition < ends.length; partition++) {
            endOffsets.add(WireJson.tree(new EndOffset(partition, ends[partition])));
        }
        return page(fields, List.of(), 0);
    }

    Page answer(Request request) {
        long[] numbers = Arrays.stream(request.token().split(" ", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        if (request.follows()) {
            return plan(numbers, request);
        }
        int partition = (int) numbers[0];
        if (!request.isPlan()) {
            return page(partition, numbers[1], numbers[2], request);
        }
        ObjectNode plan = fields("");
        long next = cut(partition, numbers[1], numbers[2], request.limit(), request, plan.putArray("splits"));
        return page(
                next < numbers[2] ? plan.put("next_page_token", partition + " " + next + " " + numbers[2]) : plan,
                List.of(),
                0);
    }

    private Page plan(long[] next, Request request) {
        ArrayNode splits = JsonNodeFactory.instance.arrayNode();
        long open =
                IntStream.range(0, ends.length).filter(i -> next[i] < ends[i]).count();
        long spare = request.limit() % open;
        int capacity = request.limit();
        for (int partition = 0; partition < ends.length; partition++) {
            if (next[partition] < ends[partition]) {
                int before = splits.size();
                long share = mixes ? request.limit() / open + (spare-- > 0 ? 1 : 0) : capacity;
                next[partition] = cut(partition, next[partition], ends[partition], share, request, splits);
                capacity = Math.max(0, capacity - (splits.size() - before));
            }
        }
        ObjectNode plan = fields(Arrays.equals(next, ends) ? "" : token(next));
        return page(plan.set("splits", splits), List.of(), 0);
    }

    private long cut(int partition, long from, long end, long share, Request request, ArrayNode splits) {
        long next = from;
        for (int count = 0; next < end; count++) {
            long to = count == share ? end : Math.min(end, next + Math.max(1, request.bytes() / BLOCK));
            ObjectNode split = splits.addObject()
                    .put("partition_id", partition)
                    .put("from_offset", next)
                    .put("to_offset", to)
                    .put("bytes", (to - next) * BLOCK)
                    .put("time", timeAt(partition, next));
            if (count == share) {
                break;
            }
            split.put("page_token", partition + " " + next + " " + to);
            next = to;
        }
        return next;
    }

    private Page page(int partition, long from, long end, Request request) {
        List<ReadRecord> records = new ArrayList<>();
        long next = from;
        for (; next < Math.min(end, from + pageBlocks(PAGE_BLOCKS)) && records.size() < request.limit(); next++) {
            if (matches.test(next)) {
                if (!records.isEmpty() && (records.size() + 1) * recordBytes > request.bytes()) {
                    break;
                }
                records.add(block(partition, next, timeAt(partition, next)));
            }
        }
        readBytes += (next - from) * BLOCK;
        ObjectNode fields =
                fields(next < end ? partition + " " + next + " " + end : "").put("read_bytes", (next - from) * BLOCK);
        return page(fields, Collections.unmodifiableList(records), records.size() * recordBytes * 3 / 4);
    }

    private ObjectNode fields(String nextToken) {
        ObjectNode fields = JsonNodeFactory.instance
                .objectNode()
                .put("max_parallel", maxParallel)
                .put("max_parallel_setting", "max_parallel_reads");
        return nextToken.isEmpty() ? fields : fields.put("next_page_token", nextToken);
    }

    private static String token(long[] next) {
        return Arrays.stream(next).mapToObj(Long::toString).collect(Collectors.joining(" "));
    }

    private static Page page(JsonNode fields, List<ReadRecord> records, long length) {
        return new Page(WireJson.read(fields, RecordPage.class).orElseThrow(), records, length);
    }
}
