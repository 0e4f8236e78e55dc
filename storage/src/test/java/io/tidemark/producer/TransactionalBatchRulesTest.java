package io.tidemark.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.producer.ProducerState.Batch;
import io.tidemark.producer.SequenceRules.Verdict;
import io.tidemark.record.ProducerIdAndSequence;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TransactionalBatchRulesTest {
    private static final String NONE = "-";

    /**
     * Checks whether a producer's new batch is accepted, rejected, or recognized as a duplicate.
     *
     * @param isKnown whether the producer has written to the partition before. If so, its last batch is at offset 40,
     *     with epoch 3 and sequences 8 and 9.
     */
    @ParameterizedTest
    @CsvSource({
        // Columns: whether the producer has written before; epoch/sequence of the new batch; whether that batch is
        // transactional; epoch of the producer's open transaction (- if none); expected outcome.
        "false, 3/0, true,  -, accepted",
        "false, 3/57, true, -, accepted",
        "false, 3/1, false, -, accepted",
        "true,  3/10, true,  3, accepted",
        "true,  3/10, true,  -, accepted",
        "true,  3/11, true,  3, OUT_OF_ORDER_SEQUENCE_NUMBER",
        "true,  3/10, false, -, accepted",
        "true,  3/10, false, 3, INVALID_TXN_STATE",
        "true,  3/12, false, 3, OUT_OF_ORDER_SEQUENCE_NUMBER",
        "true,  3/8, true,  3, duplicate",
        "true,  3/8, false, 3, duplicate",
        "true,  2/8, true,  3, INVALID_PRODUCER_EPOCH",
        "true,  2/0, true,  -, INVALID_PRODUCER_EPOCH",
        "true,  4/0, true,  -, accepted",
        "true,  4/1, true,  -, OUT_OF_ORDER_SEQUENCE_NUMBER",
        "true,  4/0, true,  3, CONCURRENT_TRANSACTIONS",
        "true,  4/0, false, 3, INVALID_TXN_STATE",
    })
    void batchIsAcceptedOnlyIfItFitsTheEpochSequenceAndOpenTransaction(
            boolean isKnown, String sent, boolean transactional, String open, String outcome) {
        Optional<ProducerState> known = isKnown
                ? Optional.of(new ProducerState((short) 3, 10, 5, List.of(new Batch(2, 40))))
                : Optional.empty();
        Optional<ProducerEpoch> openTransaction =
                open.equals(NONE) ? Optional.empty() : Optional.of(new ProducerEpoch(77, Short.parseShort(open)));

        String[] epochAndSequence = sent.split("/", -1);
        ProducerIdAndSequence idAndSequence = new ProducerIdAndSequence(
                77, Short.parseShort(epochAndSequence[0]), Integer.parseInt(epochAndSequence[1]));
        Verdict verdict = TransactionalBatchRules.decide(known, idAndSequence, 2, transactional, openTransaction);

        switch (outcome) {
            case "accepted" -> assertThat(verdict).isInstanceOf(Verdict.Next.class);
            case "duplicate" -> assertThat(verdict).isEqualTo(new Verdict.AlreadyAppended(40));
            default ->
                assertThat(verdict)
                        .isInstanceOfSatisfying(
                                Verdict.InvalidBatch.class,
                                refused ->
                                        assertThat(refused.details().error()).isEqualTo(KafkaError.valueOf(outcome)));
        }
    }
}
