package io.tidemark.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated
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
        "http://winner.example, http://ann:s@@plain:2",
        "https://api.inner.example, ''",
        "https://a.wild.example, ''",
        "http://10.0.0.1, ''",
        "https://localhost:8080, ''",
        "http://[::1]:8080, ''"
    })
    void proxyFollowsTheVariablesButNeverTakesLoopback(URI url, String proxy) {
        assertThat(Proxies.forUrl(url, VARIABLES).map(ProxiesTest::text).orElse(""))
                .isEqualTo(proxy);
    }

    @ParameterizedTest
    @CsvSource({
        "http.nonProxyHosts=a|*.EXAMPLE, ''",
        "http.nonProxyHosts=example, http://secure:1",
        "http.proxyUser=bo http.proxyPassword=p@:, http://bo:p@:@secure:1",
        "https.proxyHost=p https.proxyPort=3 http.proxyUser=bo, http://bo:@p:3",
        "https.proxyHost=p https.proxyUser=cy http.proxyUser=bo, http://cy:@p:443",
        "https.proxyHost=p https.proxyUser=cy http.nonProxyHosts=api.*, ''"
    })
    void systemPropertiesGiveExceptionsAndTheLogin(String properties, String proxy) {
        Properties before = (Properties) System.getProperties().clone();
        try {
            Stream.of(properties.split(" "))
                    .map(pair -> pair.split("=", 2))
                    .forEach(pair -> System.setProperty(pair[0], pair[1]));

            assertThat(Proxies.forUrl(URI.create("https://api.example"), VARIABLES)
                            .map(ProxiesTest::text)
                            .orElse(""))
                    .isEqualTo(proxy);
        } finally {
            System.setProperties(before);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "http://corp_proxy:3128, corp_proxy, 3128, '', ''",
        "HTTP://Proxy.example./, Proxy.example., -1, '', ''",
        "http://ann@corp.example:s@cret@proxy:1, proxy, 1, ann@corp.example, s@cret",
        "ann%40corp:100%+1@proxy:1, proxy, 1, ann@corp, 100%+1",
        "http://CORP\\ann:a#b/c@[::1]:1/, [::1], 1, CORP\\ann, a#b/c"
    })
    void usualSpellingsOfAProxyAreAccepted(String text, String host, int port, String user, String password) {
        assertThat(Proxies.forUrl(URI.create("https://api.example"), Map.of("HTTPS_PROXY", text)))
                .contains(new Proxies.Proxy("http", host, port, user, password));
    }

    private static String text(Proxies.Proxy proxy) {
        String login = proxy.user().isEmpty() ? "" : proxy.user() + ":" + proxy.password() + "@";
        return proxy.toString().replace("://", "://" + login);
    }

    @ParameterizedTest
    @CsvSource({"ann:secret@", "p:99999", "a..b", "socks5://p"})
    void wrongProxyIsRefusedWithoutItsPassword(String proxy) {
        assertThatThrownBy(() -> Proxies.forUrl(URI.create("https://api.example"), Map.of("HTTPS_PROXY", proxy)))
                .hasMessage(
                        "HTTPS_PROXY must look like http://proxy:3128. To connect directly, put the host into NO_PROXY.");
    }
}
