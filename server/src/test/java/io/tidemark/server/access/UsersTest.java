package io.tidemark.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.NetUtil;
import io.tidemark.simulation.ManualClock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.junit.jupiter.api.Test;

final class UsersTest {
    private static final InetAddress HERE = NetUtil.LOCALHOST4;
    private static final InetAddress THERE = NetUtil.LOCALHOST6;
    private static final ScramCredential RIGHT = Scram.credentialOf("right");

    private final ManualClock clock = new ManualClock(0);
    private final Map<String, ScramCredential> stored = new HashMap<>(Map.of("app", RIGHT, "other", RIGHT));
    private final Users users = new Users(name -> Optional.ofNullable(stored.get(name)), clock);

    @Test
    void wrongPasswordAndUnknownUserGetTheSameAnswer() {
        assertRefused("app", "wrong", HERE);
        assertRefused("app", "", HERE);
        assertRefused("nobody", "right", HERE);
    }

    @Test
    void loginEndsWhenThePasswordChangesOrTheUserIsRemoved() throws Exception {
        Login first = users.check("app", "right", HERE);
        assertThat(first.isValid()).isTrue();
        assertThat(users.remembered("app", "right", HERE)).contains(first);

        stored.put("app", Scram.credentialOf("new"));
        assertThat(first.isValid()).isFalse();
        assertRefused("app", "right", HERE);
        Login second = users.check("app", "new", HERE);

        stored.remove("app");
        assertThat(second.isValid()).isFalse();
        assertRefused("app", "new", HERE);
    }

    @Test
    void guessesAreLimitedEvenIfAnotherAddressKnowsThePassword() throws Exception {
        users.check("app", "right", THERE);
        guess("app", Users.MAX_FAILURES_PER_USER);

        assertNotChecked("app");
        assertThat(users.check("other", "right", HERE).user()).isEqualTo("other");
        clock.advance(Duration.ofSeconds(1));
        assertThat(users.check("app", "right", HERE).user()).isEqualTo("app");
    }

    @Test
    void guessesForManyUsersStopOnlyFirstLoginsFromTheirAddress() throws Exception {
        users.check("app", "right", HERE);
        guess("app", Users.MAX_FAILURES_PER_USER);
        for (int i = Users.MAX_FAILURES_PER_USER; i < Users.MAX_FAILURES_PER_ADDRESS; i++) {
            stored.put("user" + i, RIGHT);
            guess("user" + i, 1);
        }

        assertNotChecked("other");
        assertNotChecked("nobody");
        assertThat(users.check("app", "right", HERE).isValid()).isTrue();
        assertThat(users.check("other", "right", THERE).isValid()).isTrue();
    }

    @Test
    void unknownNameHasTheSameLimitAsAUser() {
        guess("nobody", Users.MAX_FAILURES_PER_USER);

        assertNotChecked("nobody");
    }

    @Test
    void repeatedOldPasswordDoesNotHoldUpTheNewOne() throws Exception {
        for (int i = 0; i < 30; i++) {
            assertRefused("app", "old", HERE);
            assertRefused("removed", "old", HERE);
        }

        assertThat(users.check("app", "right", HERE).isValid()).isTrue();
    }

    @Test
    void refusedPasswordWorksAsSoonAsItIsStored() throws Exception {
        for (String name : List.of("app", "later")) {
            assertRefused(name, "new", HERE);
            stored.put(name, Scram.credentialOf("new"));

            assertThat(users.check(name, "new", HERE).isValid()).isTrue();
        }
    }

    private void assertNotChecked(String name) {
        assertThatThrownBy(() -> users.check(name, "right", HERE)).isInstanceOf(LoginNotCheckedException.class);
    }

    private void guess(String name, int times) {
        for (int i = 0; i < times; i++) {
            assertRefused(name, "guess" + i, HERE);
        }
    }

    private void assertRefused(String name, String password, InetAddress from) {
        assertThatThrownBy(() -> users.check(name, password, from))
                .isInstanceOf(LoginRefusedException.class)
                .hasMessage("wrong user or password");
    }
}
