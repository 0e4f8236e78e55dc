package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.Test;

class RehearsalIT {
    /**
     * If the rehearsal fails, the start script silently creates no class archive, and the only symptom is that commands
     * start more slowly.
     */
    @Test
    void commandsAcceptTheCannedResponses() {
        assertThatCode(() -> Rehearsal.main(new String[0])).doesNotThrowAnyException();
    }
}
