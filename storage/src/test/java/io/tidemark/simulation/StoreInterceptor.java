package io.tidemark.simulation;

import java.util.function.Supplier;

/**
 * Receives each store call of a Tidemark process before the store does. Decides whether and when the call runs, so that
 * tests can simulate faults.
 */
public interface StoreInterceptor {
    /** Interceptor that passes each call to the store without any change. */
    StoreInterceptor NONE = new StoreInterceptor() {
        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            return action.get();
        }
    };

    /**
     * Handles one store call: runs it, delays it, or throws an exception.
     *
     * @param action runs the call in the store; must be used at most once
     * @return the result of the call
     */
    <T> T intercept(StoreCall call, Supplier<T> action);

    /**
     * Returns whether Tidemark should treat the intercepted object store as local, rather than remote like S3. Tidemark
     * does not parallelize the reads and writes of a local store.
     */
    default boolean isLocal() {
        return false;
    }

    /**
     * Combines two interceptors. Each store call goes first through this interceptor, and then through {@code other}.
     */
    default StoreInterceptor before(StoreInterceptor other) {
        StoreInterceptor first = this;
        return new StoreInterceptor() {
            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                return first.intercept(call, () -> other.intercept(call, action));
            }
        };
    }
}
