package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.ItemStore;
import io.tidemark.store.embedded.EmbeddedStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** A delivery can begin at any moment of the request for a redrive. The rest of the request must not undo its progress. */
final class RedriveStartTest {
    private final ThreadLocal<Runnable> afterStoreCall = ThreadLocal.withInitial(() -> () -> {});
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final DeliveryEnvironment env = new DeliveryEnvironment(watchedItems(), store, 1);
    private final CountDownLatch called = new CountDownLatch(1);
    private final List<FutureTask<?>> runs = new ArrayList<>();

    @Test
    void deadLetterIsSentOnceIfItsCallBeginsBeforeTheRequestEnds() throws Exception {
        env.subscribe();
        env.failFor("bad");
        env.append(0, "bad");
        env.passes(Duration.ofMinutes(10));
        assertThat(env.deadLetters()).hasSize(1);
        env.calls.clear();
        CountDownLatch requestEnded = new CountDownLatch(1);
        env.answer(_ -> {
            called.countDown();
            ConditionWaiter.open(requestEnded);
            return new Response.Handled();
        });

        afterStoreCall.set(this::deliverUntilTheFunctionRuns);
        assertThat(env.process.subscriptions().redrive(TOPIC, NAME)).isInstanceOf(ResultOrError.Success.class);
        requestEnded.countDown();
        for (FutureTask<?> run : runs) {
            run.get();
        }

        assertThat(env.calls).containsExactly(List.of("bad"));
    }

    private void deliverUntilTheFunctionRuns() {
        if (called.getCount() > 0) {
            FutureTask<?> run =
                    new FutureTask<>(() -> env.process.subscriptions().wakeAll(env::run), true);
            runs.add(run);
            new Thread(run).start();
            ConditionWaiter.holds("the run has ended or calls", () -> run.isDone() || called.getCount() == 0);
        }
    }

    private ItemStore watchedItems() {
        return (ItemStore) Proxy.newProxyInstance(
                ItemStore.class.getClassLoader(), new Class<?>[] {ItemStore.class}, (_, method, arguments) -> {
                    Object result = method.invoke(store.items(), arguments);
                    afterStoreCall.get().run();
                    return result;
                });
    }
}
