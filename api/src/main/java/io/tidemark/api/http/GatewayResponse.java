package io.tidemark.api.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tidemark.api.route.MediaType;
import io.tidemark.record.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Writes a reply in API Gateway's payload format 2.0, and says how many bytes a text needs there.
 *
 * <p>Lambda's limit counts the bytes of this format, in which the body is a JSON string. JSON writers differ in what
 * they escape. So no other class writes this format, and the size of each byte is measured on the writer.
 */
public final class GatewayResponse {
    /** For each value of a byte: its size in the response if it is in the body. */
    private static final int[] IN_BODY = measure(Bytes::size);

    /** The same for a byte in a string of the body, which is escaped twice. */
    private static final int[] IN_STRING = measure(GatewayResponse::sizeOf);

    /** The most that one byte of a string in the body needs. */
    public static final int LONGEST_IN_STRING = Arrays.stream(IN_STRING).max().orElseThrow();

    private GatewayResponse() {}

    /** Returns what a function answers. A reply without content gets an empty body: API Gateway does not accept null. */
    public static byte[] encode(ApiReply reply) {
        boolean isBinary = reply.is(MediaType.OCTETS);
        return StrictJsonMapper.write(json -> {
            json.writeStartObject();
            json.writeNumberField("statusCode", reply.status());
            json.writeObjectFieldStart("headers");
            for (Map.Entry<String, String> header : new TreeMap<>(reply.headers()).entrySet()) {
                json.writeStringField(header.getKey(), header.getValue());
            }
            json.writeEndObject();
            json.writeNullField("multiValueHeaders");
            json.writeNullField("cookies");
            json.writeFieldName("body");
            if (isBinary) {
                json.writeBinary(reply.body().toByteArray());
            } else {
                writeText(json, reply.body().toByteArray());
            }
            json.writeBooleanField("isBase64Encoded", isBinary);
            json.writeEndObject();
        });
    }

    /** Returns whether the body of a reply is within the limit, after base64 or escaping. */
    static boolean fits(ApiReply reply) {
        Bytes body = reply.body();
        if (reply.is(MediaType.OCTETS)) {
            return body.size() <= HttpLimits.MAX_BINARY_BYTES;
        }
        return body.size() <= HttpLimits.MAX_CARRIED_BYTES / LONGEST_IN_STRING
                || sizeOf(body) <= HttpLimits.MAX_CARRIED_BYTES;
    }

    /** Returns how many bytes of the response this part of a body needs. */
    public static long sizeOf(Bytes utf8) {
        return sum(IN_BODY, utf8);
    }

    /** Works like {@link #sizeOf}, for a text that {@link #writeText} will write into the body. */
    public static long sizeOfString(Bytes utf8) {
        return sum(IN_STRING, utf8);
    }

    /** Writes valid UTF-8 as a JSON string. Each byte is escaped without regard to its neighbours. */
    public static void writeText(JsonGenerator json, byte[] utf8) throws IOException {
        json.writeUTF8String(utf8, 0, utf8.length);
    }

    private static long sum(int[] sizes, Bytes text) {
        long size = 0;
        for (int i = 0; i < text.size(); i++) {
            size += sizes[text.at(i) & 0xff];
        }
        return size;
    }

    private static int[] measure(ToLongFunction<Bytes> sizeOfEscaped) {
        return IntStream.range(0, 256)
                .mapToObj(value ->
                        Bytes.wrap(StrictJsonMapper.write(json -> writeText(json, new byte[] {(byte) value}))))
                .mapToInt(quoted -> (int) sizeOfEscaped.applyAsLong(quoted.slice(1, quoted.size() - 2)))
                .toArray();
    }
}
