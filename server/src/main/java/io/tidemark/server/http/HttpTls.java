package io.tidemark.server.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.tidemark.server.access.Certificate;
import io.tidemark.server.access.CertificateFiles;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds Netty's TLS to connections, each with the certificate of that moment. Thread-safe.
 *
 * <p>The TLS option of Vert.x shows a connection only after its handshake. So {@link HttpConnections} could not limit
 * unfinished handshakes, and a client that speaks plain HTTP would get no answer.
 */
final class HttpTls implements AutoCloseable {
    /** Further handshakes run on the event loop, which slows down their arrival. */
    private static final int MAX_WAITING_HANDSHAKES = 128;

    /** Java would keep 20,000 sessions for clients that come back. */
    private static final int MAX_SESSIONS = 512;

    private static final Logger LOG = LoggerFactory.getLogger(HttpTls.class);

    private final ExecutorService handshakes;
    private volatile SslContext context;

    HttpTls(CertificateFiles certificate, ThreadFactory threads) {
        this.handshakes = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING_HANDSHAKES),
                threads,
                new ThreadPoolExecutor.CallerRunsPolicy());
        this.context = contextOf(certificate.current());
        certificate.onChange(next -> context = contextOf(next));
    }

    private static SslContext contextOf(Certificate certificate) {
        try {
            return SslContextBuilder.forServer(certificate.key(), certificate.chain())
                    .sslProvider(SslProvider.JDK)
                    .protocols("TLSv1.3", "TLSv1.2")
                    .sessionCacheSize(MAX_SESSIONS)
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("the HTTP port cannot use the " + certificate, e);
        }
    }

    /** Lets a new connection speak TLS if its first bytes do. Requests on any other connection must be rejected. */
    void addTo(ChannelPipeline pipeline) {
        pipeline.addFirst(new CloseOnFailure()).addFirst(new OptionalSslHandler(context) {
            @Override
            protected SslHandler newSslHandler(ChannelHandlerContext channel, SslContext tls) {
                return tls.newHandler(channel.alloc(), handshakes);
            }
        });
    }

    /** Vert.x would log each failed handshake as an error, so every stranger could fill the log. */
    private static final class CloseOnFailure extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext channel, Throwable failure) {
            // The message can quote what the client has sent.
            LOG.debug(
                    "closing a connection after {}, client={}",
                    failure.getClass().getSimpleName(),
                    channel.channel().remoteAddress());
            var _ = channel.close();
        }
    }

    @Override
    public void close() {
        handshakes.shutdownNow();
    }
}
