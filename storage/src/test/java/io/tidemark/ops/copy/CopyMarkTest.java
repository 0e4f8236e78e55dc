package io.tidemark.ops.copy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ProducerIdBlock;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class CopyMarkTest {
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final ItemKey KEY = new ItemKey("U", "user");

    private final TestEnvironment target = new TestEnvironment(1);

    private CopyMark begin(StoreInterceptor calls, String bucket) {
        CopyMark mark = new CopyMark(new LogItems(target.items(calls), target.environment()), bucket);
        mark.load();
        mark.set(1, UnfinishedCopy.Phase.CONTENT);
        return mark;
    }

    private void takeOver() {
        begin(StoreInterceptor.NONE, "bucket");
        target.passes(PAUSE);
    }

    @Test
    void runThatWasTakenOverDuringAPauseMakesNoKindOfWrite() {
        CopyMark mark = begin(StoreInterceptor.NONE, "bucket");
        ItemStore items = mark.guard(target.items());
        ObjectStore objects = mark.guard(target.objects());

        takeOver();

        assertThatThrownBy(() -> items.put(KEY, ProducerIdBlock.first().encode(), List.of()))
                .hasMessageContaining("taken over");
        assertThatThrownBy(() -> items.delete(KEY, List.of())).hasMessageContaining("taken over");
        assertThatThrownBy(() -> objects.putIfAbsent("data/a", Bytes.utf8("a"))).hasMessageContaining("taken over");
        assertThatThrownBy(() -> objects.write("data/a").close()).hasMessageContaining("taken over");
    }

    @Test
    void answerThatArrivesAfterAnotherPauseIsNotTrusted() {
        AtomicBoolean pausesNow = new AtomicBoolean();
        CopyMark mark = begin(
                new FaultInjector().afterEach(_ -> {
                    if (pausesNow.getAndSet(false)) {
                        takeOver();
                    }
                }),
                "bucket");
        target.passes(PAUSE);
        pausesNow.set(true);

        assertThatThrownBy(() -> mark.guard(target.items()).delete(KEY, List.of()))
                .hasMessageContaining("taken over");
    }

    @Test
    void runThatWasTakenOverCannotSetItsNextPhase() {
        CopyMark mark = begin(StoreInterceptor.NONE, "bucket");
        takeOver();

        assertThatThrownBy(() -> mark.set(1, UnfinishedCopy.Phase.TOPICS)).hasMessageContaining("taken over");
    }

    /** The first bucket has the objects that the items refer to. */
    @Test
    void unfinishedCopyDoesNotGoOnWithAnotherBucket() {
        begin(StoreInterceptor.NONE, "first");

        assertThatThrownBy(() -> begin(StoreInterceptor.NONE, "second")).hasMessageContaining("uses the bucket first");
    }
}
