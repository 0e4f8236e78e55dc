package io.tidemark.client.split;

import io.tidemark.client.page.Page;
import io.tidemark.client.page.ReadRecord;
import io.tidemark.client.split.SplitScheduler.Call;
import io.tidemark.client.split.SplitScheduler.Trouble;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

/** Runs the real scheduler and merge against a {@link ModelledTopic}, in simulated time. */
final class ModelledRead {
    static final long MEMORY_BYTES = 128 << 20;

    // What a request takes.
    long overheadMs = 60;
    long planMs = 120;
    long restoreMs = 700;

    /** For a MB of values. */
    double msPerMegabyte = 22;

    /** A function beyond this number is refused. */
    int functions = Integer.MAX_VALUE;

    LongPredicate isOutage = _ -> false;

    /** Says for each request whether it fails. It does so only at its end, which wastes the most time. */
    BooleanSupplier fails = () -> false;

    /** What the caller needs for a record. */
    long printMs;

    final List<ReadRecord> records = new ArrayList<>();
    final List<Long> startsMs = new ArrayList<>();
    long nowMs;
    int mostRunning;
    int refused;
    int failed;
    long mostHeldBytes;
    SplitScheduler.Progress progress = new SplitScheduler.Progress(0, 0, Optional.empty());

    final ModelledTopic topic;

    private final Queue<Running> running = new PriorityQueue<>(Comparator.comparingLong(Running::endMs));
    private int restored = 1;
    private int busy;

    private record Running(long endMs, Call call, Optional<Page> answer) {}

    ModelledRead(ModelledTopic topic) {
        this.topic = topic;
    }

    /** Reads until the caller has so many records, or the topic ends. */
    ModelledRead read(boolean isSearch, long wanted, Map<Integer, Long> seen) {
        int firstBlocks = isSearch
                ? topic.pageBlocks(ModelledTopic.PAGE_BLOCKS + (topic.mixes ? topic.ends.length : 0))
                : topic.mixes ? Math.max(16, topic.ends.length) : 16;
        Page first = topic.firstPage(firstBlocks);
        nowMs = restoreMs + timeFor(topic.readBytes);
        SplitScheduler scheduler = new SplitScheduler(
                new SplitRead(
                        topic.mixes ? SplitRead.Kind.TIME : SplitRead.Kind.PARTITION,
                        isSearch,
                        first,
                        seen,
                        Integer.MAX_VALUE,
                        MEMORY_BYTES),
                wanted,
                nowMs);
        for (long callerMs = nowMs; ; ) {
            if (nowMs >= callerMs && scheduler.advance(wanted - records.size())) {
                Page page = scheduler.takePage();
                records.addAll(page.records());
                callerMs = nowMs + printMs * page.records().size();
                progress = scheduler.progress();
                if (page.isLast() || records.size() == wanted) {
                    return this;
                }
                continue;
            }
            scheduler.start(nowMs).ifPresent(this::start);
            long nextMs = running.isEmpty() ? Long.MAX_VALUE : running.element().endMs();
            for (long timerMs : List.of(callerMs, scheduler.nextStartMs())) {
                if (timerMs > nowMs) {
                    nextMs = Math.min(nextMs, timerMs);
                }
            }
            if (nextMs == Long.MAX_VALUE) {
                throw new IllegalStateException("the read is stuck");
            }
            for (nowMs = nextMs; !running.isEmpty() && running.element().endMs() <= nowMs; ) {
                end(running.remove(), scheduler);
            }
        }
    }

    ModelledRead search() {
        return read(/* isSearch= */ true, Long.MAX_VALUE, Map.of());
    }

    ModelledRead export() {
        return read(/* isSearch= */ false, Long.MAX_VALUE, Map.of());
    }

    private void start(Call call) {
        startsMs.add(nowMs);
        if (busy == functions || isOutage.test(nowMs)) {
            refused++;
            running.add(new Running(nowMs + overheadMs / 2, call, Optional.empty()));
            return;
        }
        long before = topic.readBytes;
        Page answer = topic.answer(call.request);
        mostRunning = Math.max(mostRunning, ++busy);
        long workMs = call.request.isPlan() ? planMs : timeFor(topic.readBytes - before);
        running.add(new Running(nowMs + workMs + (busy > restored ? restoreMs : 0), call, Optional.of(answer)));
        restored = Math.max(restored, busy);
    }

    private long timeFor(long bytes) {
        return overheadMs + (long) (msPerMegabyte * topic.inflation * bytes / 1e6);
    }

    private void end(Running ended, SplitScheduler scheduler) {
        if (ended.answer().isEmpty()) {
            scheduler.failed(ended.call(), new IllegalStateException("refused"), Trouble.TEMPORARY, nowMs);
            return;
        }
        busy--;
        if (fails.getAsBoolean()) {
            failed++;
            scheduler.failed(ended.call(), new IllegalStateException("failed"), Trouble.TEMPORARY, nowMs);
            return;
        }
        scheduler.answered(ended.call(), ended.answer().get(), nowMs);
        mostHeldBytes = Math.max(mostHeldBytes, scheduler.memoryBytes());
    }
}
