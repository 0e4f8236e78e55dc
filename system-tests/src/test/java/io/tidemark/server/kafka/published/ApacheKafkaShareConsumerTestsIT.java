package io.tidemark.server.kafka.published;

import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import io.tidemark.store.SeededTestRunner;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.ClassFileVersion;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.pool.TypePool;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.junit.platform.engine.DiscoverySelector;

/** Runs Kafka's own tests of the share consumer. A normal build runs a few; {@code .ci/run --full kafka} runs all. */
final class ApacheKafkaShareConsumerTestsIT extends ApacheKafkaTestRunner {
    private static final Set<String> QUICK = Set.of(
            "testControlRecordsSkipped",
            "testExplicitAcknowledgeReleaseAcceptInRecordLimitMode",
            "testPollInBatchOptimizedMode",
            "testRenewAcknowledgementOnCommitSync");

    private static final Class<?> TESTS = withoutLookIntoBrokers("org.apache.kafka.clients.consumer.ShareConsumerTest");

    static Stream<List<DiscoverySelector>> tests() {
        return Stream.of(Arrays.stream(TESTS.getDeclaredMethods())
                .filter(ApacheKafkaShareConsumerTestsIT::isSelected)
                .<DiscoverySelector>map(test -> selectMethod(TESTS, test))
                .toList());
    }

    private static boolean isSelected(Method method) {
        return SeededTestRunner.THOROUGH
                ? Modifier.isPublic(method.getModifiers()) && method.getName().startsWith("test")
                : QUICK.contains(method.getName());
    }

    /**
     * Loads the class with empty bodies for three helpers. They read a broker's cache, its metrics, and its topic
     * {@code __share_group_state}. The tests themselves are unchanged.
     */
    private static Class<?> withoutLookIntoBrokers(String name) {
        ClassFileLocator files = ClassFileLocator.ForClassLoader.of(ShareConsumer.class.getClassLoader());
        byte[] changed = new ByteBuddy(ClassFileVersion.JAVA_V17)
                .redefine(TypePool.Default.of(files).describe(name).resolve(), files)
                .method(namedOneOf(
                        "waitForMetadataCache", "verifyYammerMetricCount", "verifyShareGroupStateTopicRecordsProduced"))
                .intercept(StubMethod.INSTANCE)
                .make()
                .getBytes();
        try {
            return MethodHandles.privateLookupIn(ShareConsumer.class, MethodHandles.lookup())
                    .defineClass(changed);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }
}
