package io.tidemark.store.aws;

import io.tidemark.common.Bytes;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Sends {@link Bytes} as the body of an HTTP request, without copying them. If the AWS SDK repeats the request, the
 * body begins again with the first byte.
 */
final class BytesRequestBody extends InputStream {
    private final ByteBuffer rest;

    private BytesRequestBody(Bytes bytes) {
        this.rest = bytes.asByteBuffer();
    }

    static RequestBody of(Bytes bytes) {
        return RequestBody.fromContentProvider(
                () -> new BytesRequestBody(bytes), bytes.size(), "application/octet-stream");
    }

    /** Sends the pieces one after the other. */
    static RequestBody of(List<Bytes> pieces) {
        return RequestBody.fromContentProvider(
                () -> new SequenceInputStream(Collections.enumeration(
                        pieces.stream().map(BytesRequestBody::new).toList())),
                pieces.stream().mapToLong(Bytes::size).sum(),
                "application/octet-stream");
    }

    @Override
    public int read() {
        return rest.hasRemaining() ? rest.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int from, int length) {
        Objects.checkFromIndexSize(from, length, target.length);
        if (length == 0) {
            return 0;
        }
        int taken = Math.min(length, rest.remaining());
        rest.get(target, from, taken);
        return taken == 0 ? -1 : taken;
    }

    @Override
    public int available() {
        return rest.remaining();
    }

    @Override
    public boolean markSupported() {
        return true;
    }

    @Override
    public synchronized void mark(int readLimit) {
        rest.mark();
    }

    @Override
    public synchronized void reset() {
        rest.reset();
    }
}
