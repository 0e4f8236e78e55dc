package io.tidemark.concurrent;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Works on {@code count} partitions or items at the same time. A worker that is free takes the next one. Thread-safe.
 */
public record ParallelLoop(Executor executor, int count) {
    public static final ParallelLoop ONE = new ParallelLoop(ParallelTaskRunner.CALLER, 1);

    public <T> void forEach(List<T> elements, Consumer<T> work) {
        AtomicInteger next = new AtomicInteger();
        List<Integer> workers =
                IntStream.range(0, Math.min(count, elements.size())).boxed().toList();
        ParallelTaskRunner.map(executor, workers, worker -> {
            for (int i = next.getAndIncrement(); i < elements.size(); i = next.getAndIncrement()) {
                work.accept(elements.get(i));
            }
            return worker;
        });
    }
}
