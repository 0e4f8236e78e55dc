package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

class RehearsalIT {
    /** If it fails, the start script gets no class archive, and nothing but the speed shows that. */
    @Test
    void commandsAcceptTheCannedAnswer() {
        assertThatCode(() -> Rehearsal.main(new String[0])).doesNotThrowAnyException();
    }
}
