package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Appends a batch while one of its store calls fails, for each store call and each kind of failure. An acknowledged
 * batch must be stored exactly once. Any other batch must be stored at most once.
 */
final class LostReplyTest {
    private static final int MAX_CALLS = 30;
    private static final Bytes PLAIN = plain("own", 700);
    private static final Bytes IDEMPOTENT = idempotent(idAndSequence(7, 0, 1), "own", 700);

    /**
     * How many batches the partition has before the tested append. After 15 or 31 batches, the tested append also seals
     * the tail into a page, as every 16th append does.
     */
    private static final List<Integer> BATCHES_BEFORE = List.of(1, 15, 31, 40);

    @Test
    void batchThatSealsTheTailIsStoredOnceWhicheverReplyIsLost() {
        for (Bytes batch : List.of(PLAIN, IDEMPOTENT)) {
            loseEachCall(15, batch, false, Loss.LOST_REPLY);
        }
    }

    @Test
    @Exhaustive
    void acknowledgedBatchIsStoredOnceDespiteAnySingleStoreFailure() {
        for (int before : BATCHES_BEFORE) {
            for (Bytes batch : List.of(PLAIN, IDEMPOTENT)) {
                for (boolean warm : List.of(true, false)) {
                    for (Loss loss : Loss.values()) {
                        loseEachCall(before, batch, warm, loss);
                    }
                }
            }
        }
    }

    @Test
    @Exhaustive
    void acknowledgedBatchIsStoredOnceDespiteAnyTwoStoreFailures() {
        for (Bytes batch : List.of(PLAIN, IDEMPOTENT)) {
            for (Loss first : List.of(Loss.NO_EFFECT_UNKNOWN, Loss.LOST_REPLY, Loss.LATE, Loss.VERY_LATE)) {
                for (Loss second : List.of(Loss.NO_EFFECT, Loss.LOST_REPLY, Loss.LATE, Loss.VERY_LATE)) {
                    loseTwoCalls(batch, first, second);
                }
            }
        }
    }

    @Test
    void timedOutAppendIsCancelledBeforeItIsRetried() {
        // Each assertion counts the head updates of one append. An append that timed out could still take effect later.
        // So Tidemark first sends a "fence": a head update that makes all appends in flight fail.
        for (Bytes batch : List.of(PLAIN, IDEMPOTENT)) {
            assertThat(updates(batch, Loss.NO_EFFECT)).as("append, retry").isEqualTo(2);
            assertThat(updates(batch, Loss.LOST_REPLY))
                    .as("append, fence, which finds the batch")
                    .isEqualTo(2);
            assertThat(updates(batch, Loss.NO_EFFECT_UNKNOWN))
                    .as("append, fence, retry")
                    .isEqualTo(3);
            assertThat(updates(batch, Loss.LATE))
                    .as("append, fence, retry: the first append arrives after the fence")
                    .isEqualTo(3);
            assertThat(updates(batch, Loss.VERY_LATE))
                    .as("append, fence, retry: the first append arrives after the retry")
                    .isEqualTo(3);
        }
    }

    @Test
    void appendWithUnknownOutcomeIsRetriedOnlyForAnIdempotentBatch() {
        for (Loss loss : List.of(Loss.LOST_REPLY, Loss.NO_EFFECT_UNKNOWN)) {
            assertThat(appendWithUnclearOutcome(PLAIN, loss))
                    .isInstanceOfSatisfying(
                            ResultOrError.Failure.class,
                            refused -> assertThat(refused.details().message()).contains("not known whether"));
            assertThat(appendWithUnclearOutcome(IDEMPOTENT, loss)).isInstanceOf(ResultOrError.Success.class);
        }
    }

    /** Appends a batch while the store keeps failing, so that the outcome of the append stays unknown. */
    private static ResultOrError<BatchAppendResult> appendWithUnclearOutcome(Bytes batch, Loss loss) {
        Trial trial = new Trial(3, true);
        FaultInjector gate = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, loss);
        for (int i = 0; i < UnknownAppendOutcomeChecker.MAX_TRIES; i++) {
            gate.lose(StoreCall::isHeadUpdate, 2 + i, Loss.NO_EFFECT);
        }
        ResultOrError<BatchAppendResult> answer = trial.append(batch, gate);
        trial.assertConsistent(answer, "unclear after " + loss);
        return answer;
    }

    private static void loseEachCall(int before, Bytes batch, boolean warm, Loss loss) {
        for (int call = 1; call <= MAX_CALLS; call++) {
            Trial trial = new Trial(before, warm);
            FaultInjector gate = new FaultInjector().lose(call, loss);
            ResultOrError<BatchAppendResult> answer = trial.append(batch, gate);
            gate.applyLateCalls();
            if (!gate.triggered()) {
                assertThat(answer).isInstanceOf(ResultOrError.Success.class);
                return;
            }
            StoreCall lost = gate.calls().get(call - 1);
            String what = loss + " of call " + call + ", " + lost + ", " + before + " before, warm " + warm;
            trial.assertConsistent(answer, what);
            if (lost.isHeadUpdate() || lost.kind() == CallType.PUT) {
                assertThat(answer).as(what).isInstanceOf(ResultOrError.Success.class);
            }
        }
        throw new AssertionError("more than " + MAX_CALLS + " calls");
    }

    private static void loseTwoCalls(Bytes batch, Loss first, Loss second) {
        boolean bothLost = true;
        for (int one = 2; bothLost; one++) {
            bothLost = false;
            for (int behind = 1; behind <= 6; behind++) {
                Trial trial = new Trial(15, true);
                FaultInjector outer = new FaultInjector().lose(one, first);
                FaultInjector inner = new FaultInjector().lose(one + behind - 1, second);
                ResultOrError<BatchAppendResult> answer = trial.append(batch, outer.before(inner));
                outer.applyLateCalls();
                inner.applyLateCalls();
                bothLost |= outer.triggered() && inner.triggered();
                trial.assertConsistent(
                        answer, first + " of call " + one + ", then " + second + " " + behind + " later");
            }
        }
    }

    /** Appends the batch, and makes the first head update fail. Returns how many head updates were sent. */
    private static long updates(Bytes batch, Loss loss) {
        Trial trial = new Trial(3, true);
        FaultInjector gate = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, loss);
        ResultOrError<BatchAppendResult> answer = trial.append(batch, gate);
        gate.applyLateCalls();
        trial.assertConsistent(answer, loss.toString());
        assertThat(answer).isInstanceOf(ResultOrError.Success.class);
        return gate.calls().stream().filter(StoreCall::isHeadUpdate).count();
    }

    /** Appends one batch to a partition that already has some. The test can make each store call fail. */
    private static final class Trial {
        private final TopicEnvironment env = TopicEnvironment.inMemory(1);
        private final Switch gate = new Switch();
        private final TestProcess process;
        private final int before;

        Trial(int before, boolean warm) {
            this.before = before;
            TestProcess other = env.process();
            value(produce(other, 0, idempotent(idAndSequence(7, 0, 0), "first", 500)));
            for (int i = 1; i < before - 1; i++) {
                value(produce(other, 0, plain("before" + i, 500 + i)));
            }
            this.process = env.process(gate);
            if (before > 1) {
                value(produce(warm ? process : other, 0, plain("last", 600)));
            }
        }

        ResultOrError<BatchAppendResult> append(Bytes batch, StoreInterceptor through) {
            gate.current = through;
            ResultOrError<BatchAppendResult> answer = produce(process, 0, batch);
            gate.current = StoreInterceptor.NONE;
            return answer;
        }

        void assertConsistent(ResultOrError<BatchAppendResult> answer, String what) {
            for (int i = 0; i < 20; i++) {
                value(produce(process, 0, plain("after" + i, 800 + i)));
            }
            List<StoredRecord> records = TopicEnvironment.readFrom(env.process(), 0, 0);
            for (int i = 0; i < records.size(); i++) {
                assertThat(records.get(i).offset()).as(what).isEqualTo(i);
            }
            List<Long> own = records.stream()
                    .filter(found -> found.value().orElseThrow().utf8().startsWith("own"))
                    .map(StoredRecord::offset)
                    .toList();
            if (answer instanceof ResultOrError.Success<BatchAppendResult> success) {
                assertThat(own).as(what).containsExactly(success.value().baseOffset());
            } else {
                assertThat(own).as(what).hasSizeLessThanOrEqualTo(1);
            }
            assertThat(records).as(what).hasSize(before + own.size() + 20);
        }
    }

    private static final class Switch implements StoreInterceptor {
        private StoreInterceptor current = StoreInterceptor.NONE;

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            return current.intercept(call, action);
        }
    }
}
