package io.tidemark.transaction;

import static io.tidemark.transaction.TransactionItemSamples.NOW;
import static io.tidemark.transaction.TransactionItemSamples.STARTED;
import static io.tidemark.transaction.TransactionItemSamples.item;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.TransactionItem;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionExpiryRulesTest {
    private static final Instant DEADLINE = STARTED.plus(Duration.ofMinutes(1));

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "1, true"})
    void openTransactionNeedsMaintenanceOnceItsTimeoutIsReached(long pastMs, boolean due) {
        TransactionItem open = item(TransactionItemSamples.ongoing());

        assertThat(TransactionExpiryRules.isDue(open, DEADLINE.plusMillis(pastMs)))
                .isEqualTo(due);
        assertThat(TransactionExpiryRules.nextCheck(open)).isEqualTo(DEADLINE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PrepareCommit", "PrepareAbort"})
    void transactionWithMissingMarkersNeedsMaintenanceImmediately(String state) {
        TransactionItem decided = item(TransactionItemSamples.named(state));

        assertThat(TransactionExpiryRules.isDue(decided, STARTED)).isTrue();
        assertThat(TransactionExpiryRules.nextCheck(decided)).isEqualTo(decided.changedAt());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Empty", "CompleteCommit", "CompleteAbort"})
    void unusedTransactionalIdExpiresAfterSevenDays(String state) {
        TransactionItem item = item(TransactionItemSamples.named(state));
        Instant expiry = item.changedAt().plus(Duration.ofDays(7));

        assertThat(TransactionExpiryRules.isDue(item, expiry.minusMillis(1))).isFalse();
        assertThat(TransactionExpiryRules.isDue(item, expiry)).isTrue();
    }

    @Test
    void expiryCheckIsScheduledAtMostOneDayAfterTransactionalIdExpires() {
        Instant check = TransactionExpiryRules.nextCheck(item(TransactionItemSamples.empty()));

        assertThat(Duration.between(NOW.minusSeconds(10).plus(Duration.ofDays(7)), check))
                .isBetween(Duration.ZERO, Duration.ofDays(1));
    }
}
