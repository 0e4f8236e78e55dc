package io.tidemark.api.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The responses of OTLP over HTTP. They have the media type of their request, even if they are errors. */
public final class OtlpReplies {
    private OtlpReplies() {}

    static MediaType typeOf(RequestHead head) {
        boolean isProtobuf = MediaType.PROTOBUF.isNamedBy(head.headers().getOrDefault("content-type", ""));
        return isProtobuf ? MediaType.PROTOBUF : MediaType.JSON;
    }

    /** Returns an {@code ExportLogsServiceResponse}, which is empty unless records were rejected. */
    public static ApiReply success(MediaType type, int rejected, String reason) {
        if (type == MediaType.PROTOBUF) {
            return protobuf(200, out -> {
                if (rejected > 0) {
                    out.writeBytes(1, encode(numberAndMessage(rejected, reason)));
                }
            });
        }
        ObjectNode json = StrictJsonMapper.object();
        if (rejected > 0) {
            json.putObject("partialSuccess")
                    .put("rejectedLogRecords", Integer.toString(rejected))
                    .put("errorMessage", reason);
        }
        return ApiReply.json(200, json);
    }

    /** Returns a {@code google.rpc.Status}. */
    static ApiReply error(MediaType type, HttpError error) {
        int code = rpcCode(error.status());
        ApiReply reply = type == MediaType.PROTOBUF
                ? protobuf(error.status(), numberAndMessage(code, error.message()))
                : ApiReply.json(
                        error.status(),
                        StrictJsonMapper.object().put("code", code).put("message", error.message()));
        return reply.with(error.headers());
    }

    private static int rpcCode(int status) {
        return switch (status) {
            case 401 -> 16; // UNAUTHENTICATED
            case 403 -> 7; // PERMISSION_DENIED
            case 404 -> 5; // NOT_FOUND
            case 413, 429 -> 8; // RESOURCE_EXHAUSTED
            case 500 -> 13; // INTERNAL
            case 503 -> 14; // UNAVAILABLE
            case 504 -> 4; // DEADLINE_EXCEEDED
            default -> 3; // INVALID_ARGUMENT
        };
    }

    private interface Message {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    /** Both a status and a partial success have these two fields. */
    private static Message numberAndMessage(int number, String message) {
        return out -> {
            out.writeInt32(1, number);
            out.writeString(2, message);
        };
    }

    private static ApiReply protobuf(int status, Message message) {
        return ApiReply.of(
                status, MediaType.PROTOBUF.value(), Bytes.wrap(encode(message).toByteArray()));
    }

    private static ByteString encode(Message message) {
        ByteString.Output bytes = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteString();
    }
}
