package io.tidemark.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.tidemark.concurrent.MemoryBudget;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory that no {@link HttpExchange} counts: the connections, unfinished heads, and pipelined requests that
 * wait for their turn. If it is used up, the connection that has been without a request for the longest time is closed.
 * On a server with logins, strangers are closed before that: connections on which nobody has logged in yet.
 * Vert.x runs all connections of a server on one event loop, and all methods run there.
 */
final class HttpConnections {
    /** An estimate of the objects of a connection. */
    static final int CONNECTION_BYTES = 4 * 1024;

    /** An estimate of what TLS adds to a connection. */
    static final int TLS_BYTES = 20 * 1024;

    /** The most that waits for a handshake or a login. What a stranger sends after a refusal is dropped. */
    private static final int MAX_STRANGER_BYTES = 192 * 1024;

    /** For how many ticks a connection may be a stranger. */
    private static final int MAX_LOGIN_TICKS = 10;

    /** An estimate of the objects of a parsed header, or of a part of a body. */
    private static final int PART_BYTES = 128;

    private static final byte LINE_END = '\n';
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnections.class);

    private final MemoryBudget budget;
    private final Duration maxLoginTime;
    private final Optional<HttpTls> tls;

    /** The oldest comes first. */
    private final Set<Connection> strangers = new LinkedHashSet<>();

    /** The connections without an open request, in the order in which they became so. */
    private final Set<Connection> idle = new LinkedHashSet<>();

    /** @param tls present on a server with logins */
    HttpConnections(HttpCapacity capacity, Optional<HttpTls> tls) {
        this.budget = capacity.connections();
        this.maxLoginTime = capacity.tick().multipliedBy(MAX_LOGIN_TICKS);
        this.tls = tls;
    }

    /** Starts to count a new connection. */
    void add(HttpConnection accepted) {
        // The API of Vert.x shows nothing of a request before it is its turn, so this reaches down to Netty.
        Channel channel = channel(accepted);
        String decoder = channel.pipeline().context(HttpRequestDecoder.class).name();
        Connection connection = new Connection(channel);
        channel.pipeline().addBefore(decoder, null, connection.new RawBytes()).addAfter(decoder, null, connection);
        channel.closeFuture().addListener(_ -> connection.closed());
        idle.add(connection);
        if (tls.isPresent()) {
            tls.get().addTo(channel.pipeline());
            connection.awaitLogin();
        }
        connection.count();
    }

    /** Notes that a user has logged in on this connection. */
    void loggedIn(HttpConnection carrier) {
        Connection connection = channel(carrier).pipeline().get(Connection.class);
        if (connection == null) {
            return;
        }
        boolean wasStranger = strangers.remove(connection);
        if (wasStranger) {
            connection.strangerBytes = 0;
            connection.count();
        }
    }

    /** Hands the next request of a connection over to its exchange. The connection stays open until that has ended. */
    void begin(HttpConnection carrier, HttpExchange exchange) {
        Connection connection = channel(carrier).pipeline().get(Connection.class);
        if (connection != null) {
            connection.begin(exchange);
        }
    }

    /** Strangers keep a quarter of the memory even if users need it, because every user begins as a stranger. */
    private Set<Connection> dispensable() {
        long ofStrangers = strangers.stream().mapToLong(each -> each.heldBytes).sum();
        return idle.isEmpty() || ofStrangers > budget.limitBytes() / 4 ? strangers : idle;
    }

    static InetAddress clientOf(HttpConnection connection) {
        return ((InetSocketAddress) channel(connection).remoteAddress()).getAddress();
    }

    private static Channel channel(HttpConnection connection) {
        return ((ConnectionBase) connection).channel();
    }

    /** Counts the bytes of one connection. As a handler, it sees what the decoder has parsed. */
    private final class Connection extends ChannelInboundHandlerAdapter {
        private final Channel channel;

        /** The size of each parsed request that has no exchange yet. */
        private final Deque<Long> waiting = new ArrayDeque<>(1);

        private final List<HttpExchange> exchanges = new ArrayList<>(1);
        private long heldBytes;
        private long unfinishedHeadBytes;
        private long strangerBytes;
        private boolean isInBody;
        private boolean isReleased;

        Connection(Channel channel) {
            this.channel = channel;
        }

        void awaitLogin() {
            strangers.add(this);
            channel.pipeline().addFirst(new StrangerBytes());
            Future<?> deadline =
                    channel.eventLoop().schedule(this::closeIfStranger, maxLoginTime.toMillis(), TimeUnit.MILLISECONDS);
            channel.closeFuture().addListener(_ -> deadline.cancel(false));
        }

        private void closeIfStranger() {
            if (strangers.contains(this)) {
                close("the client did not authenticate in time");
            }
        }

        /** Counts what a stranger sends. It can wait in a handshake, or behind a password that is being checked. */
        private final class StrangerBytes extends ChannelInboundHandlerAdapter {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (strangers.contains(Connection.this) && message instanceof ByteBuf bytes) {
                    strangerBytes = Math.min(MAX_STRANGER_BYTES, strangerBytes + 2L * bytes.readableBytes());
                }
                context.fireChannelRead(message);
                count();
            }
        }

        /** Sees the bytes before the decoder does. */
        private final class RawBytes extends ChannelInboundHandlerAdapter {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (!isInBody && message instanceof ByteBuf bytes) {
                    unfinishedHeadBytes += 2L * bytes.readableBytes() + lines(bytes) * PART_BYTES;
                }
                context.fireChannelRead(message);
                // Count afterwards, so that a request that arrives whole and starts at once needs no memory here.
                count();
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (isReleased) {
                ReferenceCountUtil.release(message);
                return;
            }
            if (message instanceof HttpRequest head) {
                isInBody = true;
                unfinishedHeadBytes = 0;
                waiting.add(sizeBytes(head));
            }
            if (message instanceof HttpContent part && !waiting.isEmpty()) {
                waiting.add(waiting.removeLast() + part.content().readableBytes() + PART_BYTES);
            }
            if (message instanceof LastHttpContent) {
                isInBody = false;
            }
            context.fireChannelRead(message);
        }

        void begin(HttpExchange exchange) {
            exchanges.add(exchange);
            idle.remove(this);
            waiting.poll();
            CompletableFuture<?> _ = exchange.ended().thenRun(() -> end(exchange));
        }

        /** Vert.x does not tell the running request about the close if a pipelined one is only partly received. */
        void closed() {
            release();
            List.copyOf(exchanges).forEach(HttpExchange::end);
        }

        private void end(HttpExchange exchange) {
            exchanges.remove(exchange);
            if (exchanges.isEmpty() && waiting.isEmpty() && !isReleased) {
                idle.add(this);
                count();
            }
        }

        void count() {
            long waitingBytes = waiting.stream().mapToLong(Long::longValue).sum();
            reserve(CONNECTION_BYTES
                    + (tls.isPresent() ? TLS_BYTES : 0)
                    + strangerBytes
                    + unfinishedHeadBytes
                    + waitingBytes);
        }

        /** Holds this many bytes in all. Closes others to get them, and this one if that is not enough. */
        void reserve(long bytes) {
            while (!isReleased) {
                if (budget.tryReserveWithinLimit(bytes - heldBytes)) {
                    heldBytes = bytes;
                    return;
                }
                Set<Connection> dispensable = dispensable();
                (dispensable.isEmpty() ? this : dispensable.iterator().next())
                        .close("the memory for connections is full");
            }
        }

        private void close(String reason) {
            LOG.info("closing a connection: {}, client={}", reason, channel.remoteAddress());
            release();
            // Netty lets go of a closed connection only after it has read from all others. Drop the unfinished head
            // now.
            channel.pipeline().remove(HttpRequestDecoder.class);
            // Close below Vert.x, which would first wait until the client has read its answers.
            var _ = channel.pipeline().firstContext().close();
        }

        void release() {
            isReleased = true;
            strangers.remove(this);
            idle.remove(this);
            budget.release(heldBytes);
            heldBytes = 0;
        }
    }

    private static long lines(ByteBuf bytes) {
        long lines = 0;
        int end = bytes.writerIndex();
        for (int at = bytes.indexOf(bytes.readerIndex(), end, LINE_END);
                at >= 0;
                at = bytes.indexOf(at + 1, end, LINE_END)) {
            lines++;
        }
        return lines;
    }

    private static long sizeBytes(HttpRequest head) {
        long bytes = (long) HttpExchange.OVERHEAD_BYTES + head.uri().length();
        for (Map.Entry<String, String> header : head.headers()) {
            bytes += PART_BYTES + header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }
}
