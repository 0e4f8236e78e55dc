package io.tidemark.transaction;

import static io.tidemark.transaction.TransactionItemSamples.ID;
import static io.tidemark.transaction.TransactionItemSamples.NEW_PRODUCER_ID;
import static io.tidemark.transaction.TransactionItemSamples.NOW;
import static io.tidemark.transaction.TransactionItemSamples.NO_NEW_PRODUCER_ID;
import static io.tidemark.transaction.TransactionItemSamples.epoch;
import static io.tidemark.transaction.TransactionItemSamples.item;
import static io.tidemark.transaction.TransactionItemSamples.summary;
import static io.tidemark.transaction.TransactionItemSamples.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InitProducerIdDeciderTest {
    private static final Duration TIMEOUT = Duration.ofMillis(1_234);

    @ParameterizedTest
    @CsvSource({
        "Empty,          Empty 7.6",
        "Empty+,         Empty 7.6",
        "Ongoing,        PrepareAbort 7.6",
        "PrepareCommit,  finish first",
        "PrepareAbort,   finish first",
        "CompleteCommit, Empty 7.6",
        "CompleteAbort,  Empty 7.6",
    })
    void restartedProducerBumpsTheEpochOfItsTransactionalId(String state, String decision) {
        assertThat(summary(InitProducerIdDecider.decide(
                        ID,
                        newProducer(),
                        Optional.of(item(TransactionItemSamples.named(state))),
                        NO_NEW_PRODUCER_ID,
                        NOW)))
                .isEqualTo(decision);
    }

    @ParameterizedTest
    @CsvSource({
        "Empty,          7, 5, Empty 7.6",
        "Empty,          7, 4, PRODUCER_FENCED",
        "Empty,          7, 6, PRODUCER_FENCED",
        "Empty,          8, 5, PRODUCER_FENCED",
        "Empty,         -2, 5, PRODUCER_FENCED",
        "Empty+,         7, 4, Empty 7.5",
        "Empty+,         7, 5, Empty 7.6",
        "Empty+,         7, 3, PRODUCER_FENCED",
        "CompleteCommit, 7, 4, Empty 7.5",
        "CompleteAbort,  7, 4, Empty 7.5",
        "CompleteAbort,  7, 5, Empty 7.6",
        "Ongoing,        7, 5, PrepareAbort 7.6",
        "Ongoing,        7, 4, PRODUCER_FENCED",
        "PrepareAbort,   7, 4, finish first",
    })
    void initProducerWithCurrentOrPreviousEpochIsAccepted(String state, long id, int epoch, String decision) {
        assertThat(summary(InitProducerIdDecider.decide(
                        ID,
                        continueWith(id, epoch),
                        Optional.of(item(TransactionItemSamples.named(state))),
                        NO_NEW_PRODUCER_ID,
                        NOW)))
                .isEqualTo(decision);
    }

    @Test
    void newTransactionalIdGetsANewProducerId() {
        TransactionItem first =
                written(InitProducerIdDecider.decide(ID, newProducer(), Optional.empty(), NEW_PRODUCER_ID, NOW));

        assertThat(first.id()).isEqualTo(ID);
        assertThat(first.next()).isEqualTo(epoch(900, 0));
        assertThat(first.timeout()).isEqualTo(TIMEOUT);
        assertThat(first.state()).isEqualTo(TransactionItemSamples.empty());
        assertThat(written(InitProducerIdDecider.decide(ID, continueWith(3, 3), Optional.empty(), NEW_PRODUCER_ID, NOW))
                        .next())
                .isEqualTo(epoch(900, 0));
    }

    @ParameterizedTest
    @CsvSource({"Empty, Empty 900.0", "CompleteCommit, Empty 900.0", "Ongoing, PrepareAbort 7.6"})
    void countedProducerIdIsReplacedOnceItsTransactionHasEnded(String state, String decision) {
        Optional<TransactionItem> stored = Optional.of(item(TransactionItemSamples.named(state)));

        assertThat(summary(InitProducerIdDecider.withSecretId(
                        InitProducerIdDecider.decide(ID, newProducer(), stored, NO_NEW_PRODUCER_ID, NOW),
                        NEW_PRODUCER_ID)))
                .isEqualTo(decision);
    }

    @Test
    void initProducerIdUpdatesTheTimeoutUnlessATransactionIsOpen() {
        TransactionItem again = written(InitProducerIdDecider.decide(
                ID, newProducer(), Optional.of(item(TransactionItemSamples.complete(true))), NO_NEW_PRODUCER_ID, NOW));
        TransactionItem aborted = written(InitProducerIdDecider.decide(
                ID, newProducer(), Optional.of(item(TransactionItemSamples.ongoing())), NO_NEW_PRODUCER_ID, NOW));

        assertThat(again.timeout()).isEqualTo(TIMEOUT);
        assertThat(aborted.timeout()).isEqualTo(Duration.ofMinutes(1));
        assertThat(aborted.state())
                .isEqualTo(new TransactionState.Prepare(
                        TransactionItemSamples.CURRENT,
                        false,
                        TransactionItemSamples.STARTED,
                        TransactionItemSamples.ongoing().partitions()));
    }

    @Test
    void initProducerIdRemembersTheOldEpochOnlyIfTheProducerSendsIt() {
        TransactionItem started = written(InitProducerIdDecider.decide(
                ID, newProducer(), Optional.of(item(TransactionItemSamples.empty())), NO_NEW_PRODUCER_ID, NOW));
        TransactionItem continued = written(InitProducerIdDecider.decide(
                ID, continueWith(7, 5), Optional.of(item(TransactionItemSamples.empty())), NO_NEW_PRODUCER_ID, NOW));

        assertThat(started.state()).isEqualTo(TransactionItemSamples.empty());
        assertThat(continued.state())
                .isEqualTo(new TransactionState.Empty(Optional.of(TransactionItemSamples.CURRENT)));
    }

    @ParameterizedTest
    @CsvSource({"32765, Empty 7.32766", "32766, Empty 900.0", "32767, Empty 900.0"})
    void producerGetsANewIdWhenItsEpochIsExhausted(int epoch, String decision) {
        TransactionItem item = item(epoch(7, epoch), TransactionItemSamples.empty());

        assertThat(summary(InitProducerIdDecider.decide(ID, newProducer(), Optional.of(item), NEW_PRODUCER_ID, NOW)))
                .isEqualTo(decision);
        TransactionItem continued = written(
                InitProducerIdDecider.decide(ID, continueWith(7, epoch), Optional.of(item), NEW_PRODUCER_ID, NOW));
        assertThat(summary(InitProducerIdDecider.decide(
                        ID, continueWith(7, epoch), Optional.of(continued), NO_NEW_PRODUCER_ID, NOW)))
                .isEqualTo(decision);
    }

    @ParameterizedTest
    @CsvSource({
        "-1, INVALID_TRANSACTION_TIMEOUT",
        "0, INVALID_TRANSACTION_TIMEOUT",
        "1,",
        "899999,",
        "900000,",
        "900001, INVALID_TRANSACTION_TIMEOUT",
    })
    void invalidTransactionTimeoutIsRejected(long timeoutMs, KafkaError error) {
        InitProducerIdParameters request =
                InitProducerIdParameters.begin(Optional.of("payments"), Duration.ofMillis(timeoutMs));

        assertThat(validate(request).map(KafkaErrorDetails::error)).isEqualTo(Optional.ofNullable(error));
    }

    private static Optional<KafkaErrorDetails> validate(InitProducerIdParameters request) {
        return InitProducerIdDecider.validate(request, TransactionCoordinator.DEFAULT_MAX_TIMEOUT);
    }

    @Test
    void timeoutAboveTheConfiguredMaximumIsRejected() {
        InitProducerIdParameters request = InitProducerIdParameters.begin(Optional.of("payments"), Duration.ofHours(1));

        assertThat(InitProducerIdDecider.validate(request, Duration.ofHours(1))).isEmpty();
        assertThat(InitProducerIdDecider.validate(request, Duration.ofMinutes(59))
                        .map(KafkaErrorDetails::error))
                .contains(KafkaError.INVALID_TRANSACTION_TIMEOUT);
    }

    @Test
    void initProducerWithoutTransactionalIdIgnoresTheTimeout() {
        assertThat(validate(InitProducerIdParameters.begin(Optional.empty(), Duration.ofMillis(-5))))
                .isEmpty();
    }

    @Test
    void initProducerWithOnlyProducerIdOrOnlyEpochIsRejected() {
        assertThat(validate(new InitProducerIdParameters(
                                Optional.of("payments"), TIMEOUT, Optional.of(7L), Optional.empty()))
                        .map(KafkaErrorDetails::error))
                .contains(KafkaError.INVALID_REQUEST);
        assertThat(validate(new InitProducerIdParameters(Optional.empty(), TIMEOUT, Optional.empty(), Optional.of(3)))
                        .map(KafkaErrorDetails::error))
                .contains(KafkaError.INVALID_REQUEST);
    }

    private static InitProducerIdParameters newProducer() {
        return InitProducerIdParameters.begin(Optional.of("payments"), TIMEOUT);
    }

    private static InitProducerIdParameters continueWith(long id, int epoch) {
        return new InitProducerIdParameters(Optional.of("payments"), TIMEOUT, Optional.of(id), Optional.of(epoch));
    }
}
