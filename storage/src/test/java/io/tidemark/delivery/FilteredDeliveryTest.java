package io.tidemark.delivery;

import static io.tidemark.delivery.DeliveryEnvironment.NAME;
import static io.tidemark.delivery.DeliveryEnvironment.TOPIC;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.PrefixFilter;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the delivery for a subscription with filters. */
final class FilteredDeliveryTest {
    private final DeliveryEnvironment env = new DeliveryEnvironment(1);

    @BeforeEach
    void subscribe() {
        env.subscribe(List.of("paid"), Duration.ZERO);
    }

    @Test
    void recordsThatMatchNoFilterCauseNoCallAndNoLag() {
        env.append(0, Collections.nCopies(3 * PrefixFilter.MAX_RECORDS, "open").toArray(String[]::new));
        env.deliver();

        assertThat(env.calls).isEmpty();
        assertThat(env.progress(0).lag()).isZero();
    }

    @Test
    void batchSizeCountsOnlyMatchingRecords() {
        for (int i = 0; i < 9; i++) {
            env.append(0, "paid", "open");
        }
        env.deliver();

        assertThat(env.calls).extracting(List::size).containsExactly(8, 1);
        assertThat(env.progress(0).cursor().next()).isEqualTo(18);
    }

    @Test
    void failingRecordBehindPassedOverOnesBecomesADeadLetterAfterItsTries() {
        env.failFor("paid badly");
        env.append(0, "open", "open", "paid badly", "open");
        env.deliver();
        assertThat(env.progress(0).cursor().next()).isEqualTo(2);

        env.passes(Duration.ofMinutes(6));

        assertThat(env.calls).hasSize(5);
        assertThat(env.deadLetters()).hasSize(1);
        assertThat(env.progress(0).lag()).isZero();
    }

    @Test
    void filterThatExcludesTheFailingRecordEndsItsTries() {
        env.failFor("paid badly");
        env.append(0, "paid badly");
        env.deliver();

        env.subscribe(List.of("paid well"), Duration.ZERO);
        env.passes(Duration.ofMinutes(2));

        assertThat(env.progress(0).lag()).isZero();
        assertThat(env.progress(0).cursor().attempts().tries()).isZero();
        assertThat(env.progress(0).cursor().attempts().lastError()).isEmpty();
    }

    @Test
    void runningDeliveryAppliesANewFilterToNewRecords() {
        env.answer(_ -> {
            if (env.calls.size() == 1) {
                env.subscribe(List.of("open"), Duration.ZERO);
                env.append(0, "paid", "open");
            }
            return new Response.Handled();
        });
        env.append(0, "paid");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("paid"), List.of("open"));
    }

    @Test
    void recordThatIsTooCostlyForTheFilterBecomesADeadLetter() {
        env.append(0, "paid 1", "costly", "paid 2");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("paid 1"), List.of("paid 2"));
        assertThat(env.deadLetters())
                .extracting(deadLetter -> deadLetter.value().orElseThrow().utf8())
                .containsExactly("costly");
    }

    @ParameterizedTest
    @ValueSource(ints = {5_000_000, 7_000_000})
    void recordThatIsTooLargeForAnEventIsPassedOverIfItDoesNotMatch(int sizeBytes) {
        NewRecord large = new NewRecord(1, Optional.empty(), Optional.of(Bytes.wrap(new byte[sizeBytes])), List.of());
        value(TopicEnvironment.produce(
                env.process, 0, BatchWriter.write(List.of(large), CompressionCodec.GZIP, Optional.empty(), false)));
        env.append(0, "paid");
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("paid"));
        assertThat(env.deadLetters()).isEmpty();
    }

    @Test
    void processThatCannotApplyFiltersDeliversNothing() {
        env.process.useFilters(DeliveryFilter.Compiler.NONE);
        env.append(0, "open", "paid");
        env.deliver();

        assertThat(env.calls).isEmpty();
        assertThat(env.progress(0).cursor().attempts().lastError()).contains("can apply filters");
    }

    @Test
    void redriveSendsADeadLetterThatTheFilterNoLongerMatches() {
        env.append(0, "costly");
        env.deliver();

        value(env.process.subscriptions().redrive(TOPIC, NAME));
        env.deliver();

        assertThat(env.calls).containsExactly(List.of("costly"));
    }
}
