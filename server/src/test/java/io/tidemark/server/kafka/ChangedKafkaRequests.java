package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.server.access.Admins;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.search.Findings;
import io.tidemark.server.search.Findings.Outcome;
import io.tidemark.server.search.Mutator;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** Sends changed copies of the {@link PermissionCases}, in all their versions. Most have changed fields, some changed bytes. */
public final class ChangedKafkaRequests implements AutoCloseable {
    private final SecureServer server;
    private final Mutator mutator;
    private final Findings findings;
    private final ProtectedResources data;
    private RawClient client;

    /** Creates the topics, groups and transactions that the requests name. */
    public ChangedKafkaRequests(SecureServer server, Mutator mutator, Findings findings) throws IOException {
        this.server = server;
        this.mutator = mutator;
        this.findings = findings;
        this.client = RawClient.loggedIn(server, SecureServer.ADMIN);
        this.data = ProtectedResources.create(client);
    }

    public void send(int copies) {
        List<PermissionCases.Case> cases = new PermissionCases(data).all();
        cases.forEach(valid -> mutator.learn(json(valid, (short) valid.lastVersion())));
        for (PermissionCases.Case valid : cases) {
            for (int copy = 0; copy < copies; copy++) {
                int version = mutator.between(
                        mutator.oneIn(2) ? valid.firstVersion() : valid.lastVersion(), valid.lastVersion());
                sendCopy(valid, (short) version);
                if (valid.api() == ApiKeys.DELETE_ACLS) {
                    server.security().rules().change(store -> store.addAcls(Admins.aclsOf(SecureServer.ADMIN)));
                }
            }
        }
    }

    /** Sends each list of each request with thousands of equal entries. */
    public void sendLongLists() throws ReflectiveOperationException {
        for (PermissionCases.Case valid : new PermissionCases(data).all()) {
            RequestHeader header = RawClient.header(valid.api(), valid.lastVersion());
            ApiMessage request = valid.request(header.apiVersion()).data();
            LongLists.forEach(
                    request,
                    list -> findings.check(valid.api().name + " with many " + list, () -> {
                        valid.prepare(client);
                        return exchange(header, bytes(request, header.apiVersion()), Optional.of(request));
                    }));
        }
    }

    private void sendCopy(PermissionCases.Case valid, short version) {
        RequestHeader header = RawClient.header(valid.api(), version);
        String name = valid.api().name + " v" + version + " ";
        if (mutator.oneIn(8)) {
            byte[] body = mutator.bytes(bytes(valid.request(version).data(), version));
            findings.check(name + HexFormat.of().formatHex(body), () -> exchange(header, body));
            return;
        }
        JsonNode fields = json(valid, version);
        while (true) {
            JsonNode changed = mutator.json(fields);
            Optional<byte[]> body = encode(valid.api(), changed, version);
            if (body.isPresent()) {
                findings.check(name + changed, () -> {
                    valid.prepare(client);
                    return exchange(header, body.get());
                });
                return;
            }
        }
    }

    private Outcome exchange(RequestHeader header, byte[] body) throws IOException {
        return exchange(header, body, parse(header, body));
    }

    private Outcome exchange(RequestHeader header, byte[] body, Optional<ApiMessage> parsed) throws IOException {
        byte[] head = bytes(header.data(), header.headerVersion());
        try {
            client.send(RawClient.withSize(ByteBuffer.allocate(head.length + body.length)
                    .put(head)
                    .put(body)
                    .flip()));
            if (parsed.filter(ChangedKafkaRequests::mayWait).isPresent()) {
                reconnect();
                return Outcome.NOT_AWAITED;
            }
            if (parsed.orElse(null) instanceof ProduceRequestData produce && produce.acks() == 0) {
                client.call(RawClient.request(new ApiVersionsRequestData(), 0));
                return Outcome.NOT_AWAITED;
            }
            AbstractResponse response = client.receive(header);
            Set<Errors> errors = KafkaResponses.errors(response, header.apiVersion());
            assertThat(errors).doesNotContain(Errors.UNKNOWN_SERVER_ERROR);
            return errors.isEmpty() ? Outcome.ACCEPTED : Outcome.REFUSED;
        } catch (EOFException | SocketException | SSLException closed) {
            // As in Kafka, a request that cannot be parsed closes its connection.
            reconnect();
            return Outcome.REFUSED;
        }
    }

    private static boolean mayWait(ApiMessage request) {
        if (request instanceof ShareFetchRequestData fetch) {
            return fetch.maxWaitMs() > 100;
        }
        return request instanceof FetchRequestData fetch
                ? fetch.maxWaitMs() > 100 && fetch.minBytes() > 0
                : request.apiKey() == ApiKeys.JOIN_GROUP.id || request.apiKey() == ApiKeys.SYNC_GROUP.id;
    }

    private void reconnect() throws IOException {
        client.close();
        client = RawClient.loggedIn(server, SecureServer.ADMIN);
    }

    private static Optional<ApiMessage> parse(RequestHeader header, byte[] body) {
        ApiMessage request = header.apiKey().messageType.newRequest();
        try {
            request.read(new ByteBufferAccessor(ByteBuffer.wrap(body)), header.apiVersion());
            return Optional.of(request);
        } catch (RuntimeException invalid) {
            return Optional.empty();
        }
    }

    private static JsonNode json(PermissionCases.Case valid, short version) {
        ApiMessage body = valid.request(version).data();
        return (JsonNode)
                convert(valid.api(), "write", body.getClass(), body, version).orElseThrow();
    }

    /** Returns empty if the protocol cannot express these fields, such as a text in place of a number. */
    private static Optional<byte[]> encode(ApiKeys api, JsonNode fields, short version) {
        try {
            return convert(api, "read", JsonNode.class, fields, version).map(body -> bytes((ApiMessage) body, version));
        } catch (RuntimeException invalid) {
            return Optional.empty();
        }
    }

    private static Optional<Object> convert(ApiKeys api, String method, Class<?> type, Object value, short version) {
        try {
            return Optional.of(
                    Class.forName(api.messageType.newRequest().getClass().getName() + "JsonConverter")
                            .getMethod(method, type, short.class)
                            .invoke(null, value, version));
        } catch (InvocationTargetException invalid) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Kafka has no JSON converter for " + api, e);
        }
    }

    private static byte[] bytes(ApiMessage message, short version) {
        return Utils.toArray(MessageUtil.toByteBufferAccessor(message, version).buffer());
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
