package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Tidemark;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.server.lambda.PathAndQuery;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Clock;
import org.junit.jupiter.api.Test;

class LocalFunctionsTest {
    private final EmbeddedStore store = EmbeddedStore.inMemory();
    private final LocalFunctions functions = LocalFunctions.create(
            new Tidemark(store.objects(), store.items(), ProductionRuntimeEnvironment.create()),
            Clock.systemUTC(),
            SubscriberInvocationConfig.NONE);

    @Test
    void requestForAnOffsetIsRoutedToTheLookupFunction() {
        assertThat(function("GET", "/v3/clusters/c/topics/a%2Fb/partitions/7/offset?x=y"))
                .isEqualTo("lookup");
    }

    @Test
    void unknownPathGoesToAdminFunctionAndWrongMethodToTheFunctionOfThePath() {
        assertThat(function("GET", "/nowhere")).isEqualTo("admin");
        assertThat(function("PATCH", "/v3/clusters/c/topics/t/records")).isEqualTo("produce");
    }

    private String function(String method, String target) {
        return functions.route(method, PathAndQuery.of(target)).name();
    }
}
