package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ProducerIdBlockTest {
    @Test
    void encodedProducerIdBlockMatchesGoldenFile() {
        ProducerIdBlock third = new ProducerIdBlock(3_000);

        assertThat(new StoredItemExample(ProducerIdBlock.key(), third.encode()))
                .isEqualTo(StoredItemExample.read("producer-ids.txt"));
        assertThat(ProducerIdBlock.decode(
                        StoredItemExample.read("producer-ids.txt").item()))
                .isEqualTo(third);
        assertThat(third.begin()).isEqualTo(2_000);
    }

    @Test
    void firstReservedProducerIdIsZero() {
        assertThat(ProducerIdBlock.first().begin()).isZero();
    }
}
