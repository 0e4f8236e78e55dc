package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.OrphanNotesItem.Note;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RestoreWindowTest {
    private static final ObjectId OBJECT = new ObjectId(Bytes.utf8("0123456789abcdef"));
    private static final long NOW_MS = Duration.ofDays(100).toMillis();

    /** A negative age is a note from a wrong clock. */
    @ParameterizedTest
    @CsvSource({
        "PT23H59M, false, false, stored",
        "P1D, false, false, deleted",
        "-P1D, false, false, stored",
        "-P1DT1M, false, false, fresh",
        "P35DT23H59M, true, true, stored",
        "P36D, true, true, deleted",
        "P34DT23H59M, true, false, fresh",
        "P35D, true, false, stored",
        "P36D, true, false, deleted"
    })
    void ageAndKindOfANoteDecideOnItsOrphan(
            Duration age, boolean wasKeptForJoin, boolean isKeptForJoin, String expected) {
        Note stored = new Note(OBJECT, NOW_MS - age.toMillis(), wasKeptForJoin);
        Note fresh = new Note(OBJECT, NOW_MS, isKeptForJoin);

        assertThat(RestoreWindow.SHORTEST.next(Optional.of(stored), fresh))
                .isEqualTo(
                        expected.equals("deleted")
                                ? Optional.empty()
                                : Optional.of(expected.equals("stored") ? stored : fresh));
    }
}
