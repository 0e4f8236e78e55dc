package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OpenTransactionsTest {
    private static final StoredItemExample GOLDEN = StoredItemExample.read("head-transactions.txt");
    private static final ProducerAndTransactionNumber ABORTING = transaction(5, 3, 17);
    private static final ProducerAndTransactionNumber OPEN = transaction(900, 0, 1);
    private static final OpenTransactions BOTH =
            new OpenTransactions(Map.of(ABORTING, 1_043L, OPEN, 39L), Map.of(ABORTING, 1_044L));

    @Test
    void encodingMatchesGoldenFile() {
        PartitionHead head = PartitionHead.decode(GOLDEN.key(), GOLDEN.item());

        assertThat(head.transactions()).isEqualTo(BOTH);
        assertThat(head.encode()).isEqualTo(GOLDEN.item());
        assertThat(PartitionHead.openTransaction(ABORTING)).isEqualTo(AttributePath.of("tx", "5.3.17"));
        assertThat(PartitionHead.abortingTransaction(ABORTING)).isEqualTo(AttributePath.of("ab", "5.3.17"));
    }

    @Test
    void firstOffsetAndAbortMarkerAreReturnedOnlyIfTheTransactionHasThem() {
        assertThat(BOTH.firstOffset(OPEN)).contains(39L);
        assertThat(BOTH.firstOffset(transaction(900, 0, 2))).isEmpty();
        assertThat(BOTH.abortMarker(ABORTING)).contains(1_044L);
        assertThat(BOTH.abortMarker(OPEN)).isEmpty();
        assertThat(BOTH.openOf(5)).contains(ABORTING);
        assertThat(BOTH.openOf(6)).isEmpty();
        assertThat(BOTH.lowestFirstOffset()).contains(39L);
        assertThat(OpenTransactions.NONE.lowestFirstOffset()).isEmpty();
    }

    @Test
    void lastStableOffsetIsStartOfOldestOpenTransaction() {
        assertThat(withOpen(Map.of()).lastStableOffset()).isEqualTo(1_045);
        assertThat(withOpen(Map.of("5.3.17", ItemValue.of(1_043), "900.0.1", ItemValue.of(42)))
                        .lastStableOffset())
                .isEqualTo(42);
        assertThat(withOpen(Map.of("900.0.1", ItemValue.of(41))).lastStableOffset())
                .isEqualTo(41);
        assertThat(withOpen(Map.of("900.0.1", ItemValue.of(40))).lastStableOffset())
                .isEqualTo(40);
        assertThat(withOpen(Map.of("900.0.1", ItemValue.of(39))).lastStableOffset())
                .isEqualTo(40);
    }

    @Test
    void decodingRejectsMalformedOpenTransaction() {
        for (String name : List.of(
                "5", "5.3", "5.3.", ".3.1", "x.3.1", "5.x.1", "5.3.x", "-5.3.1", "5.-3.1", "5.3.-1", "5.32768.1")) {
            assertThatThrownBy(() -> withOpen(Map.of(name, ItemValue.of(1))))
                    .as(name)
                    .isInstanceOf(UnreadableItemException.class)
                    .hasMessageContaining("attribute tx." + name);
        }
        assertThatThrownBy(() -> withOpen(Map.of("5.3.17", ItemValue.of("text"))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("attribute tx");
    }

    private static ProducerAndTransactionNumber transaction(long producerId, int epoch, long number) {
        return new ProducerAndTransactionNumber(new ProducerEpoch(producerId, (short) epoch), number);
    }

    private static PartitionHead withOpen(Map<String, ItemValue> open) {
        return PartitionHead.decode(GOLDEN.key(), GOLDEN.with("tx", new ItemValue.Dictionary(open)));
    }
}
