package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.cli.client.TopicPages.Form;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.client.split.SplitPages;
import io.tidemark.client.split.SplitScheduler;
import io.tidemark.wire.LostOffsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Fetches the pages of a time range: as a chain, and in splits once the API offers them. One thread takes the pages. */
final class RangePages implements AutoCloseable {
    static final int PAGE_RECORDS = 20_000;

    private final TopicPages pages;
    private final SplitPages splits;
    private final ObjectNode query;

    /** For each partition, the last offset that an earlier run has passed. Its token can give those records again. */
    private final Map<Integer, Long> seen;

    private Supplier<Page> nextOfChain;
    private boolean hasSkipped;

    /**
     * What to read.
     *
     * @param query the parameters of the API, without those of the filter and the conditions
     */
    record Selection(
            SourceOptions source, ObjectNode query, TextFilter filter, ConditionOptions conditions, Form form) {
        Selection forRanking(ObjectNode narrowed) {
            return new Selection(source, narrowed, filter, conditions, form == Form.TEXT ? Form.COPIED : form);
        }
    }

    /** Asks for the first page. Unlike the later ones, it does not wait out an outage. */
    RangePages(
            ApiClient api,
            Selection selection,
            Optional<String> token,
            long wanted,
            Map<Integer, Long> seen,
            int maxParallel) {
        this.pages = new TopicPages(api, selection.source().topic, selection.form());
        this.splits = pages.splits(maxParallel);
        this.query = selection.query().deepCopy();
        this.seen = seen;
        selection.filter().parameters().forEach(query::put);
        selection.conditions().parameters().forEach(query::put);
        Page first = pages.fetch(request(token, wanted));
        this.nextOfChain = () -> first;
    }

    /** Returns the page that was asked for, without the records that were passed before. */
    Page take(long wanted) {
        Page page = splits.next(wanted).orElseGet(nextOfChain);
        List<ReadRecord> unseen = seen.isEmpty()
                ? page.records()
                : page.records().stream()
                        .filter(record -> record.offset() >= unseenFrom(record.partition()))
                        .toList();
        hasSkipped = unseen.size() < page.records().size();

        return new Page(page.fields(), unseen, page.length(), page.passed(), List.of());
    }

    /** Returns the losses of a page, without the offsets that were passed before. A range can then be empty. */
    List<LostOffsets> unseenLosses(Page page) {
        return page.fields().lost().stream()
                .map(loss -> new LostOffsets(
                        loss.partitionId(),
                        Math.max(loss.fromOffset(), unseenFrom(loss.partitionId())),
                        loss.toOffset()))
                .toList();
    }

    private long unseenFrom(int partition) {
        return seen.getOrDefault(partition, -1L) + 1;
    }

    /** Asks for what follows a page that has a token. The next page of a chain is then on its way while this one is printed. */
    void askAfter(Page page, long left, Duration pause) {
        // Small pages would take long to pass what was printed before.
        long wanted = hasSkipped ? Long.MAX_VALUE : left;
        ObjectNode request = request(page.nextToken(), wanted);
        nextOfChain = () -> pages.fetchLater(request);
        if (!splits.offer(page, request, seen, wanted)) {
            CompletableFuture<Page> ahead = CompletableFuture.supplyAsync(
                    nextOfChain, CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS));
            nextOfChain = () -> CommandFailure.await(ahead);
        }
    }

    private ObjectNode request(Optional<String> token, long wanted) {
        ObjectNode request = query.deepCopy().put("limit", Math.min(wanted, PAGE_RECORDS));
        token.ifPresent(text -> request.put("page_token", text));
        return request;
    }

    /** Returns empty unless splits are running. */
    Optional<SplitScheduler.Progress> progress() {
        return splits.progress();
    }

    @Override
    public void close() {
        splits.close();
    }
}
