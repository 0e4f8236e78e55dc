package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Parses requests with Kafka's classes, and limits the memory that the parsed requests need.
 *
 * <p>A field of one byte can become a Java object of 50 bytes. So a limit on the size of requests is not enough: this
 * class also limits the number of their fields.
 */
final class RequestParser {
    /** Maximum number of fields in one request. It is enough to fetch from 14,000 partitions. */
    static final int MAX_FIELDS = 100_000;

    /** The average memory for a field, such as a topic name or a partition number, with its part of the response. */
    private static final int FIELD_BYTES = 32;

    /**
     * A request with at most this many fields is accepted even if the memory for parsed requests is used up. So large
     * requests cannot lock out small ones, such as heartbeats.
     */
    private static final int FEW_FIELDS = 100;

    /** Maximum size of any request except Produce. It is low, because parsing such a request copies its bytes. */
    private static final int MAX_NON_PRODUCE_BYTES = 2 << 20;

    private static final Set<ApiKeys> LOGIN_REQUESTS = Set.of(ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private final SecurityProtocol protocol;
    private final ListenerName listener;
    private final NetworkMemory memory;
    private final int maxRequestBytes;

    RequestParser(SecurityProtocol protocol, NetworkMemory memory, int maxRequestBytes) {
        this.memory = memory;
        this.maxRequestBytes = maxRequestBytes;
        this.protocol = protocol;
        this.listener = ListenerName.forSecurityProtocol(protocol);
    }

    /**
     * Parses a request. Its memory is counted until {@link PendingRequest#release}.
     *
     * @throws RuntimeException if the request is invalid or too large, and cannot even be refused
     */
    PendingRequest parse(NetworkReceive receive, KafkaChannel channel) {
        OptionalInt originalSize = OversizedProduceFilter.readOriginalSize(receive.payload());
        ByteBuffer bytes = receive.payload().slice();
        MemoryBudget parsed = memory.parsedRequests();
        FieldCountingReader reader = new FieldCountingReader(bytes, (int)
                Math.min(MAX_FIELDS, Math.max(FEW_FIELDS, parsed.freeBytes() / FIELD_BYTES)));
        RequestHeader header = parseHeader(bytes, reader);
        if (header.apiKey() != ApiKeys.PRODUCE && bytes.limit() > MAX_NON_PRODUCE_BYTES) {
            throw new InvalidRequestException(header.apiKey() + " with " + bytes.limit() + " bytes is too large");
        }
        AbstractRequest request = parseBody(header, reader);
        if (request instanceof ApiVersionsRequest versions) {
            ClientSoftware.note(versions, channel);
        }
        RequestContext context = new RequestContext(
                header,
                channel.id(),
                channel.socketAddress(),
                channel.principal(),
                listener,
                protocol,
                channel.channelMetadataRegistry().clientInformation(),
                false);

        long parsedBytes = (long) reader.fields * FIELD_BYTES;
        parsed.add(parsedBytes);
        PendingRequest pending = new PendingRequest(context, request, reader.fields, memory.responses(), () -> {
            parsed.release(parsedBytes);
            receive.close();
        });
        originalSize.ifPresent(size -> pending.refuse(tooLarge(size)));
        if (protocol == SecurityProtocol.SASL_SSL && LOGIN_REQUESTS.contains(header.apiKey())) {
            pending.refuse(new IllegalSaslStateException("This connection is already authenticated."));
        }
        return pending;
    }

    private RecordTooLargeException tooLarge(int sizeBytes) {
        return new RecordTooLargeException("The request has " + sizeBytes + " bytes, but this server accepts at most "
                + maxRequestBytes + ", regardless of max.message.bytes. Set the producer's max.request.size to that"
                + " limit or less. Split a larger record, or store it elsewhere and send a reference to it.");
    }

    private static RequestHeader parseHeader(ByteBuffer bytes, Readable reader) {
        // Each request begins with its API key and its version. They determine the format of the header.
        ApiKeys api = ApiKeys.forId(bytes.getShort(0));
        short headerVersion = api.requestHeaderVersion(bytes.getShort(Short.BYTES));
        RequestHeaderData data = new RequestHeaderData(reader, headerVersion);
        return new RequestHeader(data.setClientId(Objects.requireNonNullElse(data.clientId(), "")), headerVersion);
    }

    private AbstractRequest parseBody(RequestHeader header, FieldCountingReader reader) {
        // A request that is not served is parsed too, so that it can get an error.
        if (header.apiKey().isVersionSupported(header.apiVersion())) {
            FieldCountingReader ahead = new FieldCountingReader(reader.buffer().slice(), reader.maxFields);
            RepeatedKeys.check(header.apiKey(), header.apiVersion(), ahead.buffer(), ahead::count);
            return AbstractRequest.parseRequest(header.apiKey(), header.apiVersion(), reader).request;
        }
        if (header.apiKey() == ApiKeys.API_VERSIONS) {
            // A newer client must learn which versions it can use. As in Kafka, it gets a response of version 0.
            return new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0, header.apiVersion());
        }
        throw new InvalidRequestException(header.apiKey() + " version " + header.apiVersion() + " is unsupported");
    }

    /** Counts the fields that Kafka's parser reads, and throws above a limit. */
    private static final class FieldCountingReader extends ByteBufferAccessor {
        private final int maxFields;
        private int fields;

        FieldCountingReader(ByteBuffer bytes, int maxFields) {
            super(bytes);
            this.maxFields = maxFields;
        }

        private void count() {
            fields++;
            if (fields > maxFields) {
                throw new InvalidRequestException(
                        maxFields == MAX_FIELDS
                                ? "the request has more than " + MAX_FIELDS
                                        + " fields; request fewer partitions at once"
                                : "other requests are using the memory that this request needs; try again later");
            }
        }

        /**
         * Returns the number of remaining bytes, but at most {@link #MAX_FIELDS}. Kafka's parser rejects any list that
         * claims to have more elements than this result. So a request cannot make the parser allocate a huge list.
         */
        @Override
        public int remaining() {
            return Math.min(super.remaining(), MAX_FIELDS);
        }

        @Override
        public byte readByte() {
            count();
            return super.readByte();
        }

        @Override
        public short readShort() {
            count();
            return super.readShort();
        }

        @Override
        public int readInt() {
            count();
            return super.readInt();
        }

        @Override
        public long readLong() {
            count();
            return super.readLong();
        }

        @Override
        public int readUnsignedVarint() {
            count();
            return super.readUnsignedVarint();
        }
    }
}
