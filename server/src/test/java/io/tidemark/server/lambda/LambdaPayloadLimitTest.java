package io.tidemark.server.lambda;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.HttpLimits;
import io.tidemark.record.Bytes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LambdaPayloadLimitTest {
    @Test
    void localSizeCheckOfRequestIgnoresBytesAddedByJsonEscaping() {
        assertThat(admits("application/json", "x".repeat(HttpLimits.MAX_CARRIED_BYTES)))
                .isTrue();
        assertThat(admits("application/json", "x".repeat(HttpLimits.MAX_CARRIED_BYTES + 1)))
                .isFalse();
        assertThat(admits("application/json", "\"".repeat(HttpLimits.MAX_CARRIED_BYTES)))
                .isTrue();
    }

    @Test
    void payloadSizeOfBinaryBodyIsItsBase64Length() {
        assertThat(admits("application/octet-stream", "x".repeat(4_499_999))).isTrue();
        assertThat(admits("application/octet-stream", "x".repeat(4_500_000))).isTrue();
        assertThat(admits("application/octet-stream", "x".repeat(4_500_001))).isFalse();
    }

    private static boolean admits(String contentType, String body) {
        return LambdaPayloadLimit.admits(
                LambdaTestSamples.request("POST", "/", Map.of("content-type", List.of(contentType)), Bytes.utf8(body)));
    }
}
