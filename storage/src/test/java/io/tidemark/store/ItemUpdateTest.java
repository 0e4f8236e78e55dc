package io.tidemark.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class ItemUpdateTest {

    @Test
    void updateWithTwoActionsOnOverlappingPathsIsRejected() {
        List<ItemUpdate.Builder> overlapping = List.of(
                ItemUpdate.builder()
                        .append(AttributePath.of("l"), List.of(Bytes.EMPTY))
                        .removeFirst(AttributePath.of("l"), 1),
                ItemUpdate.builder().set(AttributePath.of("m"), ItemValue.of(1)).add(AttributePath.of("m", "k"), 1),
                ItemUpdate.builder().remove(AttributePath.of("m", "k")).remove(AttributePath.of("m")),
                ItemUpdate.builder()
                        .set(AttributePath.of("m", "k"), ItemValue.of(1))
                        .set(AttributePath.of("m", "k"), ItemValue.of(1)));
        for (ItemUpdate.Builder update : overlapping) {
            assertThatThrownBy(update::build).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void updateThatReadsAndChangesTheSameAttributeIsAccepted() {
        ItemUpdate update = ItemUpdate.builder()
                .add(AttributePath.of("high"), 1)
                .setFrom(AttributePath.of("m", "k"), AttributePath.of("high"), 0)
                .remove(AttributePath.of("m", "j"))
                .build();
        assertThat(update.actions()).hasSize(3);
    }

    @Test
    void updateWithoutActionsIsRejected() {
        assertThatThrownBy(() -> ItemUpdate.builder().build()).isInstanceOf(IllegalArgumentException.class);
    }
}
