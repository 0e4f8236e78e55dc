package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.CpuLimitException;
import io.tidemark.store.StoreUnavailableException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.requests.RequestContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the exception of a failed request into a Kafka exception, which decides the error code that the client gets.
 */
public final class KafkaExceptionConverter {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaExceptionConverter.class);

    private KafkaExceptionConverter() {}

    public static ApiException toKafka(Throwable failure, RequestContext context) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return switch (cause) {
            case KafkaStorageException storage -> retriable(context, String.valueOf(storage.getMessage()));
            case ApiException refused -> refused;
            case StoreUnavailableException unavailable -> {
                LOG.warn("store unavailable, request={} reason={}", context.header.apiKey(), unavailable.toString());
                yield RetriedErrors.of(context.header.apiKey(), unavailable.kind())
                        .exception(unavailable.advice());
            }
            case CpuLimitException limit -> {
                String message = String.valueOf(limit.getMessage());
                yield limit.isBusy() ? retriable(context, message) : new InvalidRequestException(message);
            }
            case RejectedExecutionException _ -> {
                LOG.debug("the server stopped during a request, request={}", context.header, cause);
                yield retriable(context, "The server is stopping.");
            }
            default -> {
                LOG.error("unexpected failure, request={}", context.header, cause);
                yield new UnknownServerException(
                        "The server failed unexpectedly. Your request is not the cause. The server log has the details.");
            }
        };
    }

    private static ApiException retriable(RequestContext context, String message) {
        return RetriedErrors.of(context.header.apiKey()).exception(message);
    }
}
