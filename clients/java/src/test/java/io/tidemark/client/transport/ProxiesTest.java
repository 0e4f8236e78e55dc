package io.tidemark.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProxiesTest {
    private static final Map<String, String> VARIABLES = Map.of(
            "HTTPS_PROXY",
            "secure:1",
            "http_proxy",
            "http://ann:s%40@plain:2",
            "NO_PROXY",
            "inner.example, *.wild.example,10.*");

    @ParameterizedTest
    @CsvSource({
        "https://api.example, http://secure:1",
        "http://winner.example, http://ann:s%40@plain:2",
        "https://api.inner.example, ''",
        "https://a.wild.example, ''",
        "http://10.0.0.1, ''",
        "https://localhost:8080, ''",
        "http://[::1]:8080, ''"
    })
    void proxyFollowsTheVariablesButNeverTakesLoopback(URI url, String proxy) {
        assertThat(Proxies.forUrl(url, VARIABLES).map(URI::toString).orElse("")).isEqualTo(proxy);
    }
}
