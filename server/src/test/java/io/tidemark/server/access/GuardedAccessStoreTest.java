package io.tidemark.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.NetUtil;
import io.tidemark.Exhaustive;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.SeededTestRunner;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Exhaustive
final class GuardedAccessStoreTest {
    private static final ScramCredential PASSWORD = Scram.credentialOf("secret");
    private static final List<String> NAMES = List.of("ann", "bob", "gone", "jwt:job", "*");
    private static final String CALLER = "10.0.0.1";
    private static final List<String> HOSTS = List.of("*", "*", CALLER, "10.0.0.2");

    /** Makes each change in two stores: with the guard, and without it, where Kafka's authorizer judges the result. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeIsRefusedExactlyIfKafkasAuthorizerWouldThenDenyEverybody(boolean acceptsTokens) {
        int refusals = 0;
        long first = SeededTestRunner.firstSeed(0);
        for (long seed = first; seed < first + 40; seed++) {
            Random random = new Random(seed);
            AccessRules guarded = newRules(acceptsTokens);
            AccessRules free = newRules(acceptsTokens);
            for (int step = 0; step < 20; step++) {
                List<Object> before = contents(guarded);
                Consumer<GuardedAccessStore> same = changeAtRandom(free, random);
                if (!someoneMayAlter(free, acceptsTokens)) {
                    assertThatThrownBy(() -> guarded.changeGuarded(CALLER, same), "seed %d", seed)
                            .isInstanceOf(PolicyViolationException.class);
                    assertThat(contents(guarded)).isEqualTo(before);
                    refusals++;
                    break;
                }
                guarded.changeGuarded(CALLER, same);
                assertThat(contents(guarded)).isEqualTo(contents(free));
            }
        }
        assertThat(refusals).isGreaterThan(20);
    }

    private static Consumer<GuardedAccessStore> changeAtRandom(AccessRules free, Random random) {
        int kind = random.nextInt(8);
        if (kind == 0) {
            String name = NAMES.get(random.nextInt(2));
            free.change(store -> store.removeUser(name));
            return store -> store.removeUser(name);
        }
        if (kind < 3) {
            List<AclBinding> removed = List.of(oneOf(free.acls(AclBindingFilter.ANY), random));
            free.change(store -> store.removeAcls(removed));
            return store -> store.removeAcls(removed);
        }
        List<AclBinding> added = List.of(new AclBinding(
                new ResourcePattern(
                        ResourceType.CLUSTER,
                        Resource.CLUSTER_NAME,
                        oneOf(List.of(PatternType.LITERAL, PatternType.PREFIXED), random)),
                new AccessControlEntry(
                        "User:" + oneOf(NAMES, random),
                        oneOf(HOSTS, random),
                        oneOf(List.of(AclOperation.ALTER, AclOperation.ALL, AclOperation.DESCRIBE), random),
                        kind < 5 ? AclPermissionType.DENY : AclPermissionType.ALLOW)));
        free.change(store -> store.addAcls(added));
        return store -> store.addAcls(added);
    }

    private static boolean someoneMayAlter(AccessRules rules, boolean acceptsTokens) {
        return Stream.concat(
                        rules.users().keySet().stream(),
                        acceptsTokens ? Stream.of("jwt:job", "jwt:other") : Stream.<String>empty())
                .map(name -> rules.of(name, NetUtil.createInetAddressFromIpAddressString(CALLER)))
                .anyMatch(user -> Stream.of(AclOperation.ALTER, AclOperation.DESCRIBE)
                        .allMatch(needed -> user.allowsQuietly(needed, ResourceType.CLUSTER, Resource.CLUSTER_NAME)));
    }

    private static AccessRules newRules(boolean acceptsTokens) {
        TestEnvironment env = new TestEnvironment(1);
        AccessStore store = new AccessStore(env.items());
        store.putUser("ann", PASSWORD);
        store.putUser("bob", PASSWORD);
        store.addAcls(Admins.aclsOf("ann"));
        return new AccessRules(store, env.clock(), new AccessLog(env.clock()), acceptsTokens);
    }

    private static List<Object> contents(AccessRules rules) {
        rules.refresh();
        return List.of(rules.users().keySet(), rules.acls(AclBindingFilter.ANY));
    }

    private static <T> T oneOf(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
