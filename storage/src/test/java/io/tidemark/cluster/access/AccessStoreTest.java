package io.tidemark.cluster.access;

import static org.apache.kafka.common.acl.AclPermissionType.ALLOW;
import static org.apache.kafka.common.acl.AclPermissionType.DENY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.Exhaustive;
import io.tidemark.layout.AccessVersion;
import io.tidemark.layout.AclItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.layout.UserItem;
import io.tidemark.ops.audit.AuditFinding;
import io.tidemark.ops.audit.AuditRule;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.StoreUnavailableException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AccessStoreTest {
    private static final AclBinding ALL_TOPICS = acl("User:app", "*", ALLOW);
    private static final AclBinding NOT_SALARIES = acl("User:app", "salaries", DENY);
    private static final List<AclBinding> BOTH = List.of(ALL_TOPICS, NOT_SALARIES);

    private final TestEnvironment env = new TestEnvironment(1);
    private final AccessStore store = new AccessStore(env.items());

    @Test
    void eachChangeIsLoadedAndChangesTheVersion() {
        assertThat(store.hasUsers()).isFalse();
        for (Consumer<AccessStore> change : List.<Consumer<AccessStore>>of(
                access -> access.putUser("app", credential(1, 4_096)),
                access -> access.putUser("app", credential(2, 8_192)),
                access -> access.addUserIfAbsent("gone", credential(3, 4_096)),
                access -> access.removeUser("gone"),
                access -> access.addAcls(BOTH),
                access -> access.removeAcls(List.of(ALL_TOPICS)))) {
            long before = store.version();
            change.accept(store);
            assertThat(store.version()).isGreaterThan(before);
        }
        store.addUserIfAbsent("app", credential(4, 4_096));

        assertThat(store.hasUsers()).isTrue();
        assertThat(store.load().users()).containsOnlyKeys("app");
        assertThat(store.load().users().get("app")).usingRecursiveComparison().isEqualTo(credential(2, 8_192));
        assertThat(store.load().acls()).containsExactly(NOT_SALARIES);
        assertThat(store.removeUser("gone")).isFalse();
        assertThat(env.audit().findings()).isEmpty();
    }

    @Test
    void stopAtAnyCallNeverLeavesAnAllowWithoutItsDenyAndCanBeRepeated() {
        for (FaultInjector.Stop stop : FaultInjector.Stop.values()) {
            for (int call = 1; call <= 8; call++) {
                AccessStore adding = new AccessStore(env.items(new FaultInjector().stopAt(call, stop)));
                mayFail(() -> adding.addAcls(BOTH));
                assertThat(store.load().acls()).isNotEqualTo(List.of(ALL_TOPICS));
                store.addAcls(BOTH);
                assertThat(store.load().acls()).containsExactlyInAnyOrderElementsOf(BOTH);

                AccessStore removing = new AccessStore(env.items(new FaultInjector().stopAt(call, stop)));
                mayFail(() -> removing.removeAcls(BOTH));
                assertThat(store.load().acls()).isNotEqualTo(List.of(ALL_TOPICS));
                store.removeAcls(BOTH);
                assertThat(store.load().acls()).isEmpty();
            }
        }
    }

    @Test
    void loadReadsAgainIfSomethingChangesMeanwhile() {
        FaultInjector calls = new FaultInjector().beforeCall(3, () -> store.putUser("late", credential(1, 4_096)));

        AccessStore.Contents loaded = new AccessStore(env.items(calls)).load();

        assertThat(loaded.users()).containsOnlyKeys("late");
        assertThat(loaded.version()).isEqualTo(store.version());
        assertThat(calls.count(StoreCall.CallType.QUERY)).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "jwt:me", "two words", "*", "ANONYMOUS", "zoë", "line\n"})
    void wrongUserNameIsRefused(String name) {
        assertThatThrownBy(() -> store.putUser(name, credential(1, 4_096)))
                .isInstanceOf(UnacceptableCredentialException.class);
        assertThat(store.version()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {4_095, 16_385})
    void iterationsOutsideKafkasRangeAreRefused(int iterations) {
        assertThatThrownBy(() -> store.putUser("app", credential(1, iterations)))
                .hasMessageContaining("iterations");
    }

    @Test
    void oneWrongAclStoresNone() {
        for (AclBinding wrong :
                List.of(acl("app", "t", ALLOW), acl("User:app", "", DENY), acl("User:app", "t".repeat(2_049), ALLOW))) {
            assertThatThrownBy(() -> store.addAcls(List.of(NOT_SALARIES, wrong)))
                    .isInstanceOf(InvalidRequestException.class);
        }
        assertThat(store.load().acls()).isEmpty();
    }

    @Test
    @Exhaustive
    void aclsBeyondTheLimitInBytesAreRefused() {
        List<AclBinding> large = IntStream.range(0, AccessStore.MAX_BYTES / 2_000)
                .mapToObj(i -> acl("User:" + i, "t".repeat(2_000), ALLOW))
                .toList();
        int half = large.size() / 2;
        store.addAcls(large.subList(0, half));

        assertThatThrownBy(() -> store.addAcls(large.subList(half, large.size())))
                .isInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("4 MiB");
        assertThat(store.load().acls()).hasSize(half);
    }

    @Test
    void damagedItemsFailTheLoadAndTheAudit() {
        env.items().put(new AclItem(NOT_SALARIES).key(), new AclItem(ALL_TOPICS).encode(), List.of());
        assertThatThrownBy(store::load).isInstanceOf(UnreadableItemException.class);

        env.items().put(UserItem.key("app"), Item.EMPTY, List.of());
        env.items().put(AccessVersion.key(), Item.EMPTY, List.of());
        assertThat(env.audit().findings())
                .extracting(AuditFinding::rule)
                .containsExactly(AuditRule.ITEM_IS_READABLE, AuditRule.ITEM_IS_READABLE, AuditRule.ITEM_IS_READABLE);
    }

    private static void mayFail(Runnable change) {
        Throwable failure = catchThrowable(change::run);
        if (failure != null) {
            assertThat(failure).isInstanceOf(StoreUnavailableException.class);
        }
    }

    private static ScramCredential credential(int seed, int iterations) {
        return new ScramCredential(new byte[] {1}, new byte[] {(byte) seed}, new byte[] {3}, iterations);
    }

    private static AclBinding acl(String principal, String topic, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.READ, permission));
    }
}
