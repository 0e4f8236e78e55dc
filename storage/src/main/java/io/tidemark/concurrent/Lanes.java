package io.tidemark.concurrent;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Works on {@code count} partitions or items at the same time. A lane that is free takes the next one. Thread-safe. */
public record Lanes(Executor executor, int count) {
    public static final Lanes ONE = new Lanes(ParallelTaskRunner.CALLER, 1);

    public <T> void forEach(List<T> elements, Consumer<T> work) {
        AtomicInteger next = new AtomicInteger();
        List<Integer> lanes =
                IntStream.range(0, Math.min(count, elements.size())).boxed().toList();
        ParallelTaskRunner.map(executor, lanes, lane -> {
            for (int i = next.getAndIncrement(); i < elements.size(); i = next.getAndIncrement()) {
                work.accept(elements.get(i));
            }
            return lane;
        });
    }
}
