package io.tidemark.server.kafka.network;

import java.util.Set;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestContext;

/** Knows the library at the other end of a connection, by the name in its ApiVersions request. */
public final class ClientSoftware {
    /** ApiVersions has a name since Kafka 2.4. Java clients before that send the request without one. */
    private static final String UNNAMED = "unnamed";

    private static final Set<String> FORGETFUL = Set.of("apache-kafka-java", UNNAMED);

    private ClientSoftware() {}

    /** Notes the library for the later requests of the connection. Keeps no text of the client, which can be long. */
    static void note(ApiVersionsRequest request, KafkaChannel channel) {
        String given = request.data().clientSoftwareName();
        String name = given.isEmpty() ? UNNAMED : given;
        channel.channelMetadataRegistry()
                .registerClientInformation(
                        FORGETFUL.contains(name) ? new ClientInformation(name, "") : ClientInformation.EMPTY);
    }

    /** Returns whether the client may be Kafka's Java client, which sends ApiVersions on each connection. */
    public static boolean mayForgetBootstrapAddress(RequestContext request) {
        return FORGETFUL.contains(request.clientInformation.softwareName());
    }
}
