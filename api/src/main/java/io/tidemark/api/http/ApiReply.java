package io.tidemark.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.route.MediaType;
import io.tidemark.common.Bytes;
import io.tidemark.wire.WireJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The response to an HTTP request.
 *
 * @param headers values by header name; the names are in lower case
 * @param next present only on a server, if the request goes on. The next reply of an event stream has its next part.
 *     Any other reply is replaced by the next one, and is sent only if the server cannot wait.
 */
public record ApiReply(int status, Map<String, String> headers, Bytes body, Optional<Next> next) {
    private static final String CONTENT_TYPE = "content-type";

    /**
     * A reply that can be made later. Nothing holds a thread until then.
     *
     * @param due completes when it is time for the reply. The host cancels it if the client has gone.
     */
    public record Next(CompletableFuture<?> due, Supplier<ApiReply> reply) {}

    public ApiReply {
        headers = Map.copyOf(headers);
    }

    public static ApiReply of(int status, String contentType, Bytes body) {
        return new ApiReply(status, Map.of(CONTENT_TYPE, contentType), body, Optional.empty());
    }

    public static ApiReply json(int status, Record body) {
        return json(status, WireJson.tree(body));
    }

    public static ApiReply json(int status, JsonNode body) {
        return json(status, Bytes.wrap(StrictJsonMapper.bytes(body)));
    }

    public static ApiReply json(int status, Bytes body) {
        return of(status, MediaType.JSON.value(), body);
    }

    public static ApiReply binary(Bytes body) {
        return of(200, MediaType.OCTETS.value(), body);
    }

    public static ApiReply empty(int status) {
        return new ApiReply(status, Map.of(), Bytes.EMPTY, Optional.empty());
    }

    /** Returns a response with status 204 and an empty body. */
    public static ApiReply noContent() {
        return empty(204);
    }

    public ApiReply with(Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(headers);
        all.putAll(more);
        return new ApiReply(status, all, body, next);
    }

    /** Adds the field {@code warning} to a successful reply whose body is a JSON object with at least one field. */
    public ApiReply withWarning(Optional<String> warning) {
        if (warning.isEmpty() || status >= 300 || !is(MediaType.JSON)) {
            return this;
        }
        Bytes field =
                Bytes.wrap(StrictJsonMapper.bytes(StrictJsonMapper.object().put("warning", warning.get())));
        List<Bytes> parts = List.of(field.slice(0, field.size() - 1), Bytes.utf8(","), body.slice(1, body.size() - 1));
        return new ApiReply(status, headers, Bytes.concat(parts), next);
    }

    public ApiReply followedBy(CompletableFuture<?> due, Supplier<ApiReply> reply) {
        return new ApiReply(status, headers, body, Optional.of(new Next(due, reply)));
    }

    /** Waits in this thread for the last of the replies that follow. For a host that cannot wait without a thread. */
    public ApiReply awaitLast() {
        ApiReply reply = this;
        while (reply.next().isPresent()) {
            reply.next().get().due().join();
            reply = reply.next().get().reply().get();
        }
        return reply;
    }

    /** Applies a change to this reply and to all that follow it. */
    public ApiReply mapAll(UnaryOperator<ApiReply> change) {
        ApiReply changed = change.apply(this);
        return next.map(later -> changed.followedBy(
                        later.due(), () -> later.reply().get().mapAll(change)))
                .orElse(changed);
    }

    boolean isBinary() {
        return Stream.of(MediaType.values()).anyMatch(type -> type.isBinary() && is(type));
    }

    public boolean is(MediaType type) {
        return type.value().equals(headers.get(CONTENT_TYPE))
                || (type == MediaType.JSON && is(MediaType.REGISTRY_JSON));
    }
}
