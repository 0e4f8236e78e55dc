package io.tidemark.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.ErrorName;
import io.tidemark.common.ResultOrError;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.TopicEnvironment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeliveryFiltersTest {
    private final DeliveryFilters filters = new DeliveryFilters(
            new SchemaRegistry(TopicEnvironment.inMemory(1).process().registryStore()).lookup());

    @ParameterizedTest
    @ValueSource(strings = {"name=a*b", "title=Dead or Alive"})
    void storedReplayWhoseConditionHasChangedItsMeaningStopsWithANamedError(String where) {
        assertThat(filters.compile("{\"where\":\"" + where + "\"}"))
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        failure -> assertThat(failure.details().name()).contains(ErrorName.INVALID_CONDITION));
    }
}
