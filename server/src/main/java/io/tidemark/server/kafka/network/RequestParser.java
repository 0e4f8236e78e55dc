package io.tidemark.server.kafka.network;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.InvalidRequestException;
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

    /** Maximum number of fields, such as topic names and partition numbers, in all unanswered requests together. */
    private static final int MAX_TOTAL_FIELDS = 3_000_000;

    /**
     * A request with at most this many fields is accepted even if {@link #MAX_TOTAL_FIELDS} is reached. So large
     * requests cannot lock out small ones, such as heartbeats.
     */
    private static final int FEW_FIELDS = 100;

    /** Maximum size of any request except Produce. It is low, because parsing such a request copies its bytes. */
    private static final int MAX_NON_PRODUCE_BYTES = 2 << 20;

    private final RequestHandlerRegistry served;
    private final ListenerName listener;
    private final AtomicInteger freeFields = new AtomicInteger(MAX_TOTAL_FIELDS);

    RequestParser(RequestHandlerRegistry served, ListenerName listener) {
        this.served = served;
        this.listener = listener;
    }

    /**
     * Parses a request. Its fields count toward {@link #MAX_TOTAL_FIELDS} until {@link PendingRequest#release}.
     *
     * @throws RuntimeException if the request is invalid, unsupported or too large
     */
    PendingRequest parse(NetworkReceive receive, KafkaChannel channel) {
        ByteBuffer bytes = receive.payload();
        FieldCountingReader reader =
                new FieldCountingReader(bytes, Math.min(MAX_FIELDS, Math.max(FEW_FIELDS, freeFields.get())));
        RequestHeader header = parseHeader(bytes, reader);
        if (header.apiKey() != ApiKeys.PRODUCE && bytes.limit() > MAX_NON_PRODUCE_BYTES) {
            throw new InvalidRequestException(header.apiKey() + " with " + bytes.limit() + " bytes is too large");
        }
        AbstractRequest request = parseBody(header, reader);
        RequestContext context = new RequestContext(
                header,
                channel.id(),
                channel.socketAddress(),
                channel.principal(),
                listener,
                SecurityProtocol.PLAINTEXT,
                channel.channelMetadataRegistry().clientInformation(),
                false);
        int fields = reader.fields;
        freeFields.addAndGet(-fields);
        return new PendingRequest(context, request, fields, () -> {
            freeFields.addAndGet(fields);
            receive.close();
        });
    }

    private static RequestHeader parseHeader(ByteBuffer bytes, Readable reader) {
        // Each request begins with its API key and its version. They determine the format of the header.
        ApiKeys api = ApiKeys.forId(bytes.getShort(0));
        short headerVersion = api.requestHeaderVersion(bytes.getShort(Short.BYTES));
        RequestHeaderData data = new RequestHeaderData(reader, headerVersion);
        return new RequestHeader(data.setClientId(Objects.requireNonNullElse(data.clientId(), "")), headerVersion);
    }

    private AbstractRequest parseBody(RequestHeader header, Readable reader) {
        if (served.isServed(header.apiKey(), header.apiVersion())) {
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
            if (++fields > maxFields) {
                throw new InvalidRequestException(
                        maxFields == MAX_FIELDS
                                ? "the request has more than " + MAX_FIELDS + " fields; name fewer partitions at once"
                                : "other requests use the memory that this request needs; try again later");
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
