package io.tidemark.server.kafka.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.junit.jupiter.api.Test;

final class RepeatedKeysTest {
    /** A new release of Kafka can add such requests. */
    @Test
    void eachRequestWithAHashTableIsChecked() {
        assertThat(Stream.of(ApiKeys.values()).filter(RepeatedKeysTest::hasHashTable))
                .contains(ApiKeys.PRODUCE)
                .isSubsetOf(RepeatedKeys.CHECKED);
    }

    @Test
    void requestWithDefaultValuesPassesInEachVersion() {
        for (ApiKeys api : RepeatedKeys.CHECKED) {
            for (short version : api.allVersions()) {
                ByteBuffer body = MessageUtil.toByteBufferAccessor(api.messageType.newRequest(), version)
                        .buffer();

                assertThatCode(() -> RepeatedKeys.check(api, version, body, () -> {}))
                        .as("%s version %d", api, version)
                        .doesNotThrowAnyException();
            }
        }
    }

    private static boolean hasHashTable(ApiKeys api) {
        return api.hasValidVersion()
                && Stream.of(api.messageType.newRequest().getClass().getDeclaredClasses())
                        .anyMatch(ImplicitLinkedHashCollection.class::isAssignableFrom);
    }
}
