package io.tidemark.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.partition.RecentObjectCache;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.retry.RetryingObjectReads;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A method with a default compiles without being forwarded, and then hides what the wrapped store does. */
final class ForwardingStoresTest {
    @Test
    void eachMethodOfAnItemStoreIsForwarded() {
        assertForwardsEachMethod(ItemStore.class, ForwardingItemStore::new);
    }

    @Test
    void eachMethodOfAnObjectStoreIsForwarded() {
        assertForwardsEachMethod(ObjectStore.class, ForwardingObjectStore::new);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                MeteredObjectStore.class,
                RecentObjectCache.class,
                RetryingObjectReads.class,
                SizeRoutingObjectStore.class
            })
    void wrapperThatChangesReadsOverridesAllThree(Class<?> wrapper) {
        assertThat(wrapper.getDeclaredMethods()).extracting(Method::getName).contains("get", "readInto", "getAll");
    }

    private static <T> void assertForwardsEachMethod(Class<T> type, UnaryOperator<T> wrap) {
        T wrapper = wrap.apply(
                type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, called, _) -> {
                    throw new IllegalStateException("has reached " + called);
                })));
        List<Method> methods = Stream.of(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .toList();

        assertThat(methods).hasSizeGreaterThan(5).allSatisfy(method -> {
            Object[] defaults = Stream.of(method.getParameterTypes())
                    .map(parameter -> Array.get(Array.newInstance(parameter, 1), 0))
                    .toArray();
            assertThatThrownBy(() -> method.invoke(wrapper, defaults)).hasRootCauseMessage("has reached " + method);
        });
    }
}
