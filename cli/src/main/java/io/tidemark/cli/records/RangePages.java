package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.SplitTrouble;
import io.tidemark.client.split.ChainNeeded;
import io.tidemark.client.split.MergedPage;
import io.tidemark.client.split.ParallelRead;
import io.tidemark.client.split.SplitApi;
import io.tidemark.client.split.SplitRead;
import io.tidemark.client.split.SplitScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Fetches the pages of a time range: as a chain, and in splits once the API offers them. One thread takes the pages. */
final class RangePages implements SplitApi<ReadRecord>, AutoCloseable {
    static final int PAGE_RECORDS = 20_000;

    private final ApiClient api;
    private final ApiClient apiForSplits;
    private final Selection selection;
    private final boolean isBackward;

    /** For each partition, the last offset of those that the token gives again, although they are passed. */
    private final Map<Integer, Long> seen;

    private int maxParallel;

    private CompletableFuture<RecordPage> nextOfChain = new CompletableFuture<>();
    private Optional<ParallelRead<ReadRecord>> splits = Optional.empty();
    private Map<Integer, Long> passed = Map.of();
    private String splitToken = "";
    private boolean hasSkipped;

    /**
     * What to read.
     *
     * @param query the parameters of the API, without those of the filter and the conditions
     * @param isRaw whether only the bytes of keys and values are needed
     */
    record Selection(
            SourceOptions source, ObjectNode query, TextFilter filter, ConditionOptions conditions, boolean isRaw) {
        Selection with(ObjectNode otherQuery) {
            return new Selection(source, otherQuery, filter, conditions, isRaw);
        }

        boolean isBackward() {
            return query.path("order").asText().equalsIgnoreCase("newest");
        }
    }

    /** @param seen the last offsets that earlier runs have passed */
    RangePages(ApiClient api, Selection selection, Map<Integer, Long> seen, int maxParallel) {
        this.seen = new HashMap<>(seen);
        this.isBackward = selection.isBackward();
        this.api = api;
        this.apiForSplits = api.withoutRetries();
        this.selection = selection;
        this.maxParallel = maxParallel;
    }

    /** Asks for the first page. Unlike the later ones, it does not wait out an outage. */
    void begin(Optional<String> token, long wanted) {
        ObjectNode query = selection.query().deepCopy();
        token.ifPresent(text -> query.put("page_token", text));
        nextOfChain = CompletableFuture.completedFuture(read(api, query, wanted));
    }

    /** Returns the page that was asked for, without the records and losses that were passed before. */
    RecordPage take(long wanted) {
        passed = Map.of();
        boolean isMerged = isSplit();
        RecordPage page = isMerged ? merge(wanted) : CommandFailure.await(nextOfChain);
        List<ReadRecord> unseen = page.records().stream()
                .filter(record -> record.offset() >= unseenFrom(record.partition())
                        && record.offset() < unseenTo(record.partition()))
                .toList();
        hasSkipped = unseen.size() < page.records().size();
        for (JsonNode loss : page.fields().path("lost")) {
            int partition = loss.path("partition_id").asInt();
            ((ObjectNode) loss)
                    .put("from_offset", Math.max(loss.path("from_offset").asLong(), unseenFrom(partition)))
                    .put("to_offset", Math.min(loss.path("to_offset").asLong(), unseenTo(partition)));
        }
        if (isMerged) {
            unseen.forEach(record -> seen.put(record.partition(), record.offset()));
            passed.forEach((partition, offset) -> seen.merge(partition, offset, isBackward ? Math::min : Math::max));
        }
        return new RecordPage(unseen, page.fields(), page.length());
    }

    private long unseenFrom(int partition) {
        return isBackward ? 0 : seen.getOrDefault(partition, -1L) + 1;
    }

    private long unseenTo(int partition) {
        return isBackward ? seen.getOrDefault(partition, Long.MAX_VALUE) : Long.MAX_VALUE;
    }

    private RecordPage merge(long wanted) {
        try {
            MergedPage<ReadRecord> page = splits.orElseThrow().next(wanted);
            passed = page.passed();
            if (page.isLast()) {
                close();
            }
            return new RecordPage(page.records(), page.fields(), 0);
        } catch (ChainNeeded e) {
            close();
            maxParallel = 1;
            ObjectNode fields = JsonNodeFactory.instance.objectNode().put("next_page_token", splitToken);
            return new RecordPage(List.of(), fields, 0);
        }
    }

    /** Returns the offsets up to which the last page has come, also where it has no record. */
    Map<Integer, Long> passed() {
        return passed;
    }

    /** Asks for what follows a page that has a token. The next page of a chain is then on its way while this one is printed. */
    void askAfter(RecordPage page, long left, Duration pause) {
        if (splits.isPresent()) {
            return;
        }
        // Small pages would take long to pass what was printed before.
        long wanted = hasSkipped ? Long.MAX_VALUE : left;
        if (SplitRead.isWorthIt(page.fields(), page.records().size(), wanted, maxParallel)) {
            SplitRead read = new SplitRead(
                    SplitRead.Kind.valueOf(
                            selection.query().path("order").asText().toUpperCase(Locale.ROOT)),
                    selection.filter().grep.isPresent()
                            || !selection.conditions().parameters().isEmpty(),
                    answerOf(page),
                    seen,
                    maxParallel);
            splitToken = page.fields().path("next_page_token").asText();
            splits = Optional.of(new ParallelRead<>(this, read, wanted));
            return;
        }
        ObjectNode query =
                selection.query().deepCopy().set("page_token", page.fields().path("next_page_token"));
        nextOfChain = CompletableFuture.supplyAsync(
                () -> read(api.patient(), query, wanted),
                CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS));
    }

    boolean isSplit() {
        return splits.isPresent();
    }

    Optional<SplitScheduler.Progress> progress() {
        return splits.map(ParallelRead::progress);
    }

    private RecordPage read(ApiClient client, ObjectNode query, long wanted) {
        long limit = Math.min(wanted, PAGE_RECORDS);
        return read(query, limit, call -> page(client, call));
    }

    private RecordPage page(ApiClient client, ApiCall call) {
        return selection.isRaw() ? RecordPage.readRaw(client, call) : RecordPage.parse(client.bytes(call));
    }

    private RecordPage read(ObjectNode query, long limit, Function<ApiCall, RecordPage> send) {
        ObjectNode body = query.deepCopy().put("limit", limit);
        selection.filter().parameters().forEach(body::put);
        selection.conditions().parameters().forEach(body::put);
        return send.apply(selection.source().read(body));
    }

    @Override
    public Answer<ReadRecord> send(Request request) {
        ObjectNode query = selection
                .query()
                .deepCopy()
                .put("page_token", request.token())
                .put(request.nameOfBytes(), request.bytes());
        return answerOf(read(
                request.follows() ? query : query.without("follow"),
                request.limit(),
                call -> request.isPlan()
                        ? RecordPage.parse(apiForSplits.bytes(call))
                        : page(apiForSplits, call.withHeader(PRIORITY, LOWEST_PRIORITY))));
    }

    private static Answer<ReadRecord> answerOf(RecordPage page) {
        return new Answer<>(page.fields(), page.records(), page.length());
    }

    @Override
    public Trouble troubleOf(RuntimeException failure) {
        return SplitTrouble.of(failure);
    }

    @Override
    public void close() {
        splits.ifPresent(ParallelRead::close);
        splits = Optional.empty();
    }
}
