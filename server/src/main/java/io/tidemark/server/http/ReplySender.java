package io.tidemark.server.http;

import io.tidemark.common.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;

/** Writes a reply piece by piece, so that a slow reader can be told from a stalled one. Runs on the event loop. */
final class ReplySender {
    private static final int PIECE_BYTES = 64 * 1024;

    private final HttpServerResponse response;
    private long sentBytes;

    ReplySender(HttpServerResponse response) {
        this.response = response;
    }

    /** Returns how many bytes of bodies the operating system has accepted. */
    long sentBytes() {
        return sentBytes;
    }

    /** Sends the body of a whole reply. Runs {@code then} when that has succeeded or failed. */
    void sendAll(Bytes body, Runnable then) {
        if (body.size() <= PIECE_BYTES) {
            response.end(Buffer.buffer(body.toByteArray())).onComplete(_ -> then.run());
            return;
        }
        response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.size()));
        sendPart(body, () -> response.end().onComplete(_ -> then.run()));
    }

    /** Sends some bytes of the body. Runs {@code then} only if the client is still there. */
    void sendPart(Bytes part, Runnable then) {
        Bytes piece = part.part(0, PIECE_BYTES);
        Bytes rest = part.part(piece.size(), part.size());
        response.write(Buffer.buffer(piece.toByteArray())).onSuccess(_ -> {
            sentBytes += piece.size();
            if (rest.isEmpty()) {
                then.run();
            } else {
                sendPart(rest, then);
            }
        });
    }
}
