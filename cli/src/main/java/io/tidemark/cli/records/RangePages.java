package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.client.split.MergedPage;
import io.tidemark.client.split.ParallelRead;
import io.tidemark.client.split.SplitApi;
import io.tidemark.client.split.SplitRead;
import io.tidemark.client.split.SplitScheduler;
import java.time.Duration;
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
    private final int maxParallel;

    private CompletableFuture<RecordPage> nextOfChain = new CompletableFuture<>();
    private Optional<ParallelRead<ReadRecord>> splits = Optional.empty();
    private Map<Integer, Long> passed = Map.of();

    /**
     * What to read.
     *
     * @param query the parameters of the API, without those of the filter and the conditions
     * @param isRaw whether only the bytes of keys and values are needed
     */
    record Selection(
            SourceOptions source, ObjectNode query, TextFilter filter, ConditionOptions conditions, boolean isRaw) {}

    RangePages(ApiClient api, Selection selection, int maxParallel) {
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

    /** Returns the page that was asked for. */
    RecordPage take(long wanted) {
        if (splits.isEmpty()) {
            passed = Map.of();
            return CommandFailure.await(nextOfChain);
        }
        MergedPage<ReadRecord> page = splits.get().next(wanted);
        passed = page.passed();
        if (page.isLast()) {
            close();
        }
        return new RecordPage(page.records(), page.fields(), 0);
    }

    /** Returns the offsets up to which the last page has come, also where it has no record. */
    Map<Integer, Long> passed() {
        return passed;
    }

    /**
     * Asks for what follows a page that has a token. The next page of a chain is then on its way while this one is printed.
     *
     * @param seen the last offsets that an earlier run has passed
     */
    void askAfter(RecordPage page, long wanted, Duration pause, Map<Integer, Long> seen) {
        if (splits.isPresent()) {
            return;
        }
        if (SplitRead.isWorthIt(page.fields(), page.records().size(), wanted, maxParallel)) {
            SplitRead read = new SplitRead(
                    SplitRead.Kind.valueOf(
                            selection.query().path("order").asText().toUpperCase(Locale.ROOT)),
                    selection.filter().grep.isPresent()
                            || !selection.conditions().parameters().isEmpty(),
                    answerOf(page),
                    seen,
                    maxParallel);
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

    /** Reads one page of another query with the same search. */
    RecordPage read(ObjectNode query, long wanted) {
        return read(api, query, wanted);
    }

    private RecordPage read(ApiClient client, ObjectNode query, long wanted) {
        long limit = Math.min(wanted, PAGE_RECORDS);
        return read(
                query,
                limit,
                call -> selection.isRaw() ? RecordPage.readRaw(client, call) : RecordPage.parse(client.bytes(call)));
    }

    private RecordPage read(ObjectNode query, long limit, Function<ApiCall, RecordPage> send) {
        return selection.filter().read(search -> {
            ObjectNode body = query.deepCopy().put("limit", selection.filter().isInApi() ? limit : PAGE_RECORDS);
            search.forEach(body::put);
            return selection.conditions().call(selected -> {
                selected.forEach(body::put);
                return send.apply(selection.source().read(body));
            });
        });
    }

    @Override
    public Answer<ReadRecord> send(Request request) {
        ObjectNode query = selection
                .query()
                .deepCopy()
                .put("page_token", request.token())
                .put(request.nameOfBytes(), request.bytes());
        return answerOf(read(request.follows() ? query : query.without("follow"), request.limit(), call -> {
            if (request.isPlan()) {
                return RecordPage.parse(apiForSplits.bytes(call));
            }
            ApiCall split = call.withHeader(PRIORITY, LOWEST_PRIORITY);
            return selection.isRaw()
                    ? RecordPage.readRaw(apiForSplits, split)
                    : RecordPage.parse(apiForSplits.bytes(split));
        }));
    }

    private static Answer<ReadRecord> answerOf(RecordPage page) {
        return new Answer<>(page.fields(), page.records(), page.length());
    }

    @Override
    public Trouble troubleOf(RuntimeException failure) {
        return ParallelOption.troubleOf(failure);
    }

    @Override
    public void close() {
        splits.ifPresent(ParallelRead::close);
        splits = Optional.empty();
    }
}
