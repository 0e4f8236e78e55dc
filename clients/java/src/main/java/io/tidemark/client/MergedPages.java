package io.tidemark.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.split.MergedPage;
import io.tidemark.client.split.ParallelRead;
import io.tidemark.client.split.SplitApi;
import io.tidemark.client.split.SplitRead;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Reads what a page has left in splits, and gives it as pages again. One thread takes the pages. */
final class MergedPages implements SplitApi<Fields> {
    private final Api api;
    private final String path;
    private final ObjectNode query;
    private final BooleanSupplier isClosed;
    private final ParallelRead<Fields> splits;

    /** Turns false for good when a record needs the JSON form. */
    private volatile boolean takesBinary;

    /**
     * @param query the request for the next page of the chain
     * @param first has offered the splits
     */
    MergedPages(
            Api api,
            String path,
            ObjectNode query,
            Page first,
            Cursor start,
            int maxParallel,
            BooleanSupplier isClosed) {
        this.api = api.withoutRetries();
        this.path = path;
        this.query = Json.withFormats(query.deepCopy());
        this.isClosed = isClosed;
        this.takesBinary = first.records().stream().noneMatch(Fields::isDecoded);
        SplitRead read = new SplitRead(
                start.isBackward() ? SplitRead.Kind.NEWEST : SplitRead.Kind.TIME,
                Stream.of("search", "where", "filters", "key", "exact_key").anyMatch(query::hasNonNull),
                new Answer<>(first.progress(), first.records(), first.length()),
                start.seen(),
                maxParallel);
        this.splits = new ParallelRead<>(this, read, Long.MAX_VALUE);
    }

    MergedPage<Fields> next(long wanted) {
        return splits.next(wanted);
    }

    void close() {
        splits.close();
    }

    @Override
    public Answer<Fields> send(Request request) {
        ObjectNode body = query.deepCopy()
                .put("page_token", request.token())
                .put("follow", request.follows() && query.path("follow").asBoolean())
                .put("limit", request.limit())
                .put(request.nameOfBytes(), request.bytes());
        Optional<Page> binary = Optional.empty();
        if (takesBinary && !request.isPlan()) {
            binary = BinaryPage.parse(api.pollSplit(path, body, /* isBinary= */ true, isClosed));
            takesBinary = takesBinary && binary.isPresent();
        }
        Page page = binary.or(() -> Page.parse(
                        request.isPlan()
                                ? api.poll(path, body, 0, isClosed)
                                : api.pollSplit(path, body, /* isBinary= */ false, isClosed)))
                .orElseThrow(api::strangeAnswer);
        return new Answer<>(page.progress(), page.records(), page.length());
    }

    @Override
    public Trouble troubleOf(RuntimeException failure) {
        return troubleIn(failure);
    }

    static Trouble troubleIn(RuntimeException failure) {
        return failure instanceof TidemarkException refusal
                ? Trouble.of(refusal.status(), refusal.field("error_name").asText(), refusal.isTemporary())
                : Trouble.FINAL;
    }
}
