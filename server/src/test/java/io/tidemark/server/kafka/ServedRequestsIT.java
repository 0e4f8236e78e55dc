package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;
import org.apache.kafka.common.requests.UnregisterBrokerResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Keeps the lists in {@code docs/internals/protocol.md} true. */
final class ServedRequestsIT {
    private static final String PROTOCOL = "internals/protocol.md";

    private final TestServer server = new TestServer();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void docsListEachRequestAsServedOrNotServed() throws IOException {
        Set<ApiKeys> served = served();
        Set<ApiKeys> others = EnumSet.copyOf(ApiKeys.clientApis());
        others.removeAll(served);

        assertThat(listedRequests(PROTOCOL, "Served requests")).containsExactlyInAnyOrderElementsOf(served);
        assertThat(listedRequests(PROTOCOL, "Requests that are not served"))
                .containsExactlyInAnyOrderElementsOf(others);
    }

    @Test
    void requestThatIsNotServedGetsAResponseInEachVersion() throws IOException {
        Set<ApiKeys> others = EnumSet.copyOf(ApiKeys.clientApis());
        others.removeAll(served());
        try (RawClient client = new RawClient(server.port())) {
            for (ApiKeys api : others) {
                for (short version : api.allVersions()) {
                    ByteBufferAccessor empty = MessageUtil.toByteBufferAccessor(api.messageType.newRequest(), version);

                    AbstractResponse response = client.call(AbstractRequest.parseRequest(api, version, empty).request);

                    // A response that has one error for each entry has none for an empty request.
                    assertThat(response.errorCounts().keySet())
                            .as("%s %d", api, version)
                            .isSubsetOf(Errors.UNSUPPORTED_VERSION);
                }
            }
            AbstractResponse refused =
                    client.call(new UnregisterBrokerRequest.Builder(new UnregisterBrokerRequestData()).build());
            assertThat(((UnregisterBrokerResponse) refused).data().errorMessage())
                    .contains("does not support UnregisterBroker");
        }
    }

    private Set<ApiKeys> served() throws IOException {
        try (RawClient client = new RawClient(server.port())) {
            ApiVersionsResponse versions = (ApiVersionsResponse) client.call(new ApiVersionsRequest.Builder().build());
            return versions.data().apiKeys().stream()
                    .map(api -> ApiKeys.forId(api.apiKey()))
                    .collect(Collectors.toSet());
        }
    }

    static List<ApiKeys> listedRequests(String page, String heading) throws IOException {
        String section = section(page, heading);
        return Stream.of(ApiKeys.values())
                .filter(api -> section.contains("`" + api.name + "`"))
                .toList();
    }

    private static String section(String page, String heading) throws IOException {
        String text = Files.readString(Path.of("..", "docs", page)) + "\n## ";
        int start = text.indexOf("\n## " + heading + "\n");
        return text.substring(start, text.indexOf("\n## ", start + 1));
    }
}
