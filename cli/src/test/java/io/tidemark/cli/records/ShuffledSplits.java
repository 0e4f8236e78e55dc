package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.TestProcess;
import io.tidemark.api.ApiFactory;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpApi;
import io.tidemark.api.http.RequestHead;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.invocation.CallContext;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.route.RouteTable;
import io.tidemark.cli.client.TopicPages;
import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.client.page.UncomparedSum;
import io.tidemark.client.split.SplitRead;
import io.tidemark.client.split.SplitScheduler;
import io.tidemark.client.split.SplitScheduler.Call;
import io.tidemark.client.split.SplitScheduler.Trouble;
import io.tidemark.common.Bytes;
import io.tidemark.wire.HistogramData;
import io.tidemark.wire.LostOffsets;
import io.tidemark.wire.ReadProgress;
import io.tidemark.wire.WireJson;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Reads the topic "events" through the real API, as a chain or in splits. Splits get random sizes, and their requests end in a
 * random order. Some of them fail, and are repeated.
 */
final class ShuffledSplits {
    private static final String TOPIC = "/v3/clusters/c/topics/events/";

    private final HandlerDependencies service;
    private final HttpApi api;
    private final Random random;

    /** Runs before each request but the first. */
    Runnable betweenRequests = () -> {};

    int splits;

    /** What a caller sees of a read. {@code last} is the last answer of a chain, and the last answers of all splits. */
    static final class Outcome {
        final List<ReadRecord> records = new ArrayList<>();
        final List<LostOffsets> lost = new ArrayList<>();
        final List<ReadProgress> last = new ArrayList<>();
        long uncompared;
        String error = "";
        String token = "";

        private void add(ReadProgress fields, List<ReadRecord> more) {
            records.addAll(more);
            lost.addAll(fields.lost());
            uncompared += UncomparedSum.of(fields).count();
            token = fields.nextPageToken().orElse("");
        }
    }

    private static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final String name;

        Refusal(JsonNode body) {
            super(body.path("message").asText());
            name = body.path("error_name").asText();
        }
    }

    ShuffledSplits(TestProcess tidemark, Clock clock, Random random) {
        this.service = TestDependencies.of(tidemark, "c", clock);
        this.api = ApiFactory.forServer(service);
        this.random = random;
    }

    /** @param target such as {@code records?order=time} */
    Page send(String target) {
        String[] parts = (TOPIC + target).split("\\?", 2);
        RequestHead head = new RequestHead(
                "id",
                parts[0],
                parts[1],
                Map.of(),
                RouteMatch.of(RouteTable.ALL, "GET", parts[0]),
                /* allowsStream= */ false);
        CallContext call = new CallContext("id", Caller.ANONYMOUS, Duration.ofMinutes(5));
        ApiReply reply =
                service.invocations().run("fetch", call, invocation -> api.answer(head, () -> Bytes.EMPTY, invocation));
        byte[] body = reply.body().toByteArray();
        if (reply.status() != 200) {
            throw new Refusal(StrictJsonMapper.read(reply.body().utf8()));
        }
        if (target.startsWith("histogram")) {
            JsonNode json = StrictJsonMapper.read(reply.body().utf8());
            return new Page(WireJson.read(json, HistogramData.class).orElseThrow(), List.of(), body.length);
        }
        return TopicPages.parse(body);
    }

    /** Returns a first page. If damage is all that is left for it, returns a page that ends the read. */
    Page firstDespiteDamage(String target) {
        try {
            return send(target + "&limit=3");
        } catch (Refusal _) {
            return new Page(new ReadProgress() {}, List.of(), 0);
        }
    }

    Outcome chain(String target, Page first, long limit) {
        Outcome outcome = new Outcome();
        try {
            for (Page page = first; ; ) {
                outcome.add(page.fields(), page.records());
                if (outcome.token.isEmpty() || page.isCaughtUp() || outcome.records.size() == limit) {
                    return outcome;
                }
                page = send(target + "&page_token=" + outcome.token + "&limit="
                        + Math.min(2 + random.nextInt(100), limit - outcome.records.size()));
            }
        } catch (Refusal e) {
            outcome.error = String.valueOf(e.getMessage());
            return outcome;
        }
    }

    Outcome inSplits(String target, SplitRead.Kind kind, Page first, long limit) {
        Outcome outcome = new Outcome();
        outcome.add(first.fields(), first.records());
        if (first.fields().maxParallel().isEmpty() || outcome.records.size() == limit) {
            return chain(target, first, limit);
        }
        SplitRead read = new SplitRead(
                kind,
                target.matches(".*(search|filters)=.*"),
                first,
                Map.of(),
                1 + random.nextInt(32),
                1L << (10 + random.nextInt(16)));
        SplitScheduler scheduler = new SplitScheduler(read, limit - outcome.records.size(), 0);
        List<Call> running = new ArrayList<>();
        try {
            for (long nowMs = 0; nowMs < 100_000_000; nowMs += 100) {
                if (random.nextBoolean()
                        && (scheduler.advance(limit - outcome.records.size()) || random.nextInt(9) == 0)) {
                    Page page = scheduler.takePage();
                    outcome.add(page.fields(), page.records());
                    outcome.last.addAll(page.lastResponses());
                    if (page.isLast() || outcome.records.size() == limit) {
                        return outcome;
                    }
                }
                scheduler.start(nowMs).ifPresent(running::add);
                if (!running.isEmpty() && random.nextInt(3) > 0) {
                    end(running.remove(random.nextInt(running.size())), target, kind, scheduler, nowMs);
                }
            }
            throw new AssertionError("the read is stuck");
        } catch (Refusal e) {
            outcome.error = String.valueOf(e.getMessage());
            return outcome;
        }
    }

    private void end(Call call, String target, SplitRead.Kind kind, SplitScheduler scheduler, long nowMs) {
        betweenRequests.run();
        SplitScheduler.Request request = call.request;
        StringBuilder query = new StringBuilder(request.follows() ? target : target.replace("&follow=true", ""))
                .append("&page_token=" + request.token());
        if (request.isPlan()) {
            query.append("&limit=" + (1 + random.nextInt(request.limit())));
            query.append("&split_bytes=" + (request.follows() ? 1L << random.nextInt(19) : request.bytes()));
        } else if (kind != SplitRead.Kind.HISTOGRAM) {
            query.append(
                    "&limit=" + Math.min(request.limit(), 1 + random.nextInt(60)) + "&max_bytes=" + request.bytes());
        }
        if (!request.isPlan()) {
            splits++;
        }
        try {
            Page response = send(query.toString());
            if (random.nextInt(20) > 0) {
                scheduler.answered(call, response, nowMs);
            } else {
                scheduler.failed(call, new IllegalStateException("lost"), Trouble.TEMPORARY, nowMs);
            }
        } catch (Refusal e) {
            // Without the sentence, only the name can tell of damage.
            Trouble trouble = Trouble.of(500, e.name, /* isTemporary= */ false);
            scheduler.failed(call, e, trouble, nowMs);
        }
    }
}
