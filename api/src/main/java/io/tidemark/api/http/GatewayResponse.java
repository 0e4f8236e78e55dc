package io.tidemark.api.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tidemark.common.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Base64;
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
    /** What the writer makes of each value of a byte in a string. */
    private static final byte[][] ESCAPED = IntStream.range(0, 256)
            .mapToObj(value -> StrictJsonMapper.write(json -> writeText(json, new byte[] {(byte) value})))
            .map(quoted -> Arrays.copyOfRange(quoted, 1, quoted.length - 1))
            .toArray(byte[][]::new);

    /** A body is copied in parts that stay in the processor's cache. Base64 needs a multiple of 3. */
    private static final int PART_BYTES = 12 << 10;

    /** For each value of a byte: its size in the response if it is in the body. */
    private static final int[] IN_BODY = measure(Bytes::size);

    /** The same for a byte in a string of the body, which is escaped twice. */
    private static final int[] IN_STRING = measure(GatewayResponse::sizeOf);

    /** The most that one byte of a string in the body needs. */
    public static final int LONGEST_IN_STRING = Arrays.stream(IN_STRING).max().orElseThrow();

    private GatewayResponse() {}

    /** Returns what a function answers. A reply without content gets an empty body: API Gateway does not accept null. */
    public static byte[] encode(ApiReply reply) {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        write(reply, response);
        return response.toByteArray();
    }

    /** Works like {@link #encode}, without a copy of the whole response. */
    public static void write(ApiReply reply, OutputStream response) {
        boolean isBinary = reply.isBinary();
        byte[] frame = withEmptyBody(reply, isBinary);
        int afterBody = ("\",\"isBase64Encoded\":" + isBinary + "}").length();
        Bytes body = reply.body();
        byte[] encoded = new byte[Math.min(body.size(), PART_BYTES) * LONGEST_IN_STRING];
        try {
            response.write(frame, 0, frame.length - afterBody);
            for (int from = 0; from < body.size(); from += PART_BYTES) {
                byte[] part = body.part(from, PART_BYTES).toByteArray();
                response.write(
                        encoded, 0, isBinary ? Base64.getEncoder().encode(part, encoded) : escape(part, encoded));
            }
            response.write(frame, frame.length - afterBody, afterBody);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns where the escaped text ends in the target. */
    private static int escape(byte[] text, byte[] target) {
        int at = 0;
        for (byte each : text) {
            if (IN_BODY[each & 0xff] == 1) {
                target[at++] = each;
            } else {
                for (byte escaped : ESCAPED[each & 0xff]) {
                    target[at++] = escaped;
                }
            }
        }
        return at;
    }

    private static byte[] withEmptyBody(ApiReply reply, boolean isBinary) {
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
            json.writeStringField("body", "");
            json.writeBooleanField("isBase64Encoded", isBinary);
            json.writeEndObject();
        });
    }

    /** Returns whether the body of a reply is within the limit, after base64 or escaping. */
    static boolean fits(ApiReply reply) {
        Bytes body = reply.body();
        if (reply.isBinary()) {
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
        for (int from = 0; from < text.size(); from += PART_BYTES) {
            size += sum(sizes, text.part(from, PART_BYTES).toByteArray());
        }
        return size;
    }

    private static int sum(int[] sizes, byte[] part) {
        int size = 0;
        for (byte each : part) {
            size += sizes[each & 0xff];
        }
        return size;
    }

    private static int[] measure(ToLongFunction<Bytes> sizeOfEscaped) {
        return Arrays.stream(ESCAPED)
                .mapToInt(escaped -> (int) sizeOfEscaped.applyAsLong(Bytes.wrap(escaped)))
                .toArray();
    }
}
