package io.tidemark.server.http;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.HttpLimits;
import io.tidemark.api.http.RequestHead;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.LogText;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.RequiredPermission;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import io.tidemark.server.access.Login;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP request and its response. Only the API runs on other threads. All methods run on the event loop of the
 * connection, except for {@link #tick} and {@link #stop}.
 */
final class HttpExchange {
    /** An estimate of the objects that an open request needs, beside its head and body. */
    static final int OVERHEAD_BYTES = 2 * 1024;

    /** How many ticks a client may send nothing, while other requests need its memory. */
    private static final int MAX_SENDER_STALL = 2;

    /** How many ticks a client may read nothing, while other requests need its memory. */
    private static final int MAX_READER_STALL = 10;

    /** How many ticks a request waits for memory before it is rejected. */
    private static final int MAX_MEMORY_WAIT = 30;

    /** How long a client may continue to send its request after the server has rejected it. */
    private static final Duration MAX_DISCARD = Duration.ofSeconds(5);

    /** The header Priority of RFC 9218. Clients send the splits of a read with it. */
    private static final Pattern LOWEST_PRIORITY = Pattern.compile("(^|,)\\s*u=7\\s*($|[,;])");

    private static final Bytes NEWLINE = Bytes.utf8("\n");
    private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);

    private enum State {
        LOGGING_IN,
        RECEIVING,
        WAITING_FOR_MEMORY,
        WORKING,
        WAITING_FOR_RECORDS,
        SENDING
    }

    private final Context context;
    private final HttpServerRequest request;
    private final HttpRequestDispatcher requests;
    private final HttpAccessSettings access;
    private final Optional<HttpLogins> logins;
    private final RequestHead head;
    private final RequestBodyReceiver body;
    private final ReplySender sender;
    private final MemoryQueue.Share headMemory;
    private final MemoryQueue.Share splitPermit;
    private final MemoryQueue.Share splitReply;
    private final long startNanos;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private MemoryQueue replyBudget;
    private MemoryQueue.Share replyMemory;
    private State state = State.RECEIVING;

    /** The latest reply of a long poll, or the latest part of a stream without its body. */
    private Optional<ApiReply> unfinished = Optional.empty();

    private Optional<Login> login = Optional.empty();
    private Caller caller;
    private boolean isLarge;
    private boolean isSplit;
    private boolean isStopping;
    private long progress;
    private int ticksWithoutProgress;

    HttpExchange(
            Context context,
            HttpServerRequest request,
            HttpRequestDispatcher requests,
            HttpAccessSettings access,
            Optional<HttpLogins> logins) {
        this.context = context;
        this.request = request;
        this.requests = requests;
        this.startNanos = requests.environment().nanoTime();
        this.access = access;
        this.logins = logins;
        this.caller = logins.isPresent()
                ? Caller.STRANGER
                : Caller.withoutLogin(
                        Caller.ANONYMOUS.name(),
                        HttpConnections.clientOf(request.connection()).getHostAddress());
        this.head = head(request);
        this.body = new RequestBodyReceiver(request, this::onEventLoop, requests.capacity());
        this.sender = new ReplySender(request.response());
        this.headMemory = requests.capacity().requests().newShare();
        this.splitReply = requests.splitReplies().newShare();
        this.splitPermit = requests.splitPermits().newShare();
        this.replyBudget = requests.capacity().requests();
        this.replyMemory = replyBudget.newShare();
    }

    private static RequestHead head(HttpServerRequest request) {
        PathAndQuery target = PathAndQuery.of(request.uri());
        Map<String, String> headers = new HashMap<>();
        for (Map.Entry<String, String> header : request.headers()) {
            headers.merge(
                    header.getKey().toLowerCase(Locale.ROOT), header.getValue(), (some, more) -> some + "," + more);
        }
        RandomGenerator random = ThreadLocalRandom.current();
        return new RequestHead(
                new UUID(random.nextLong(), random.nextLong()).toString(),
                target.rawPath(),
                target.rawQuery(),
                headers,
                RouteMatch.of(RouteTable.ALL, request.method().name(), target.rawPath()),
                true);
    }

    /** Returns a future that completes when the client has received the response or has disconnected. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** @param onLogin runs if the request has the credentials of a user */
    void start(Runnable onLogin) {
        request.response().closeHandler(_ -> end());
        request.exceptionHandler(_ -> end());
        request.handler(this::receive);
        request.endHandler(_ -> received());
        Optional<HttpError> rejection = RequestHeaderValidator.rejection(request, access, logins.isPresent());
        if (rejection.isPresent()) {
            reject(rejection.get());
        } else if (!headMemory.tryAdd(OVERHEAD_BYTES + 2 * RequestHeaderValidator.sizeBytes(request))) {
            reject(RequestBodyReceiver.NO_MEMORY);
        } else if (logins.isPresent() && needsLogin()) {
            logIn(logins.get(), onLogin);
        } else {
            askForBody();
        }
    }

    /** Browsers send no credentials with a preflight. A body always needs a login, because it takes memory. */
    private boolean needsLogin() {
        boolean isOpen = head.route().map(Route::permission).equals(Optional.of(RequiredPermission.NO_LOGIN))
                || crossOrigin().preflight(request).isPresent();
        return !isOpen || RequestHeaderValidator.announcesBody(request);
    }

    /** Reads nothing of the body until the credentials are checked. */
    private void logIn(HttpLogins users, Runnable onLogin) {
        InetAddress from = HttpConnections.clientOf(request.connection());
        CompletableFuture<Login> check =
                users.check(Optional.ofNullable(head.headers().get("authorization")), from);
        Runnable goOn = () -> {
            try {
                Login user = check.join();
                login = Optional.of(user);
                caller = users.callerOf(user, from);
                onLogin.run();
                askForBody();
            } catch (CompletionException e) {
                reject(e.getCause() instanceof HttpErrorException refused ? refused.problem() : failed(e));
            }
        };
        if (check.isDone()) {
            goOn.run();
            return;
        }
        enter(State.LOGGING_IN);
        request.pause();
        CompletableFuture<?> _ = check.whenComplete((_, _) -> onEventLoop(() -> {
            if (!ended.isDone()) {
                goOn.run();
            }
            request.resume();
        }));
    }

    private void askForBody() {
        enter(State.RECEIVING);
        if ("100-continue".equalsIgnoreCase(request.getHeader(HttpHeaders.EXPECT))) {
            request.response().writeContinue();
        }
    }

    private boolean hasLoginEnded() {
        return login.filter(user -> !user.isValid()).isPresent();
    }

    /** A login can end while a body arrives, and between the rounds of a stream or a long poll. */
    private ApiReply whileLoggedIn(Supplier<ApiReply> answer) {
        return hasLoginEnded() ? replyTo(HttpLogins.LOGIN_ENDED) : answer.get();
    }

    private void receive(Buffer part) {
        if (state == State.RECEIVING && !ended.isDone()) {
            body.add(part).ifPresent(this::reject);
        }
    }

    /** Rejects a request before its body is complete. Ignores the rest of the body, and closes the connection. */
    private void reject(HttpError error) {
        send(replyTo(error).with(Map.of("connection", "close")));
        Runnable close = () -> request.connection().close();
        if (request.isEnded()) {
            var _ = ended.thenRun(close);
        } else {
            request.endHandler(_ -> close.run());
            context.owner().setTimer(MAX_DISCARD.toMillis(), _ -> close.run());
        }
        body.release();
    }

    private void received() {
        if (state != State.RECEIVING || ended.isDone()) {
            return;
        }
        Optional<ApiReply> preflight = crossOrigin().preflight(request);
        if (preflight.isPresent()) {
            send(preflight.get());
            return;
        }
        Bytes content = body.take();
        Supplier<ApiReply> answer = () -> requests.answer(head, content, caller);
        if (hasTrait(Route.Trait.INSTANT)) {
            answered(whileLoggedIn(answer));
            return;
        }
        // A small compressed body can become large when it is decompressed.
        isLarge = body.isLarge() || head.headers().containsKey("content-encoding") || hasTrait(Route.Trait.LARGE);
        isSplit = hasTrait(Route.Trait.LARGE)
                && LOWEST_PRIORITY
                        .matcher(head.headers().getOrDefault("priority", ""))
                        .find();
        if (isLarge) {
            replyBudget = requests.capacity().replies();
            String topic = head.match() instanceof RouteMatch.Found found
                    ? found.variables().getOrDefault("topic_name", "")
                    : "";
            replyMemory = replyBudget.newShare(new MemoryQueue.Owner(caller.name(), topic));
        }
        schedule(answer);
    }

    private boolean hasTrait(Route.Trait trait) {
        return head.route().filter(route -> route.is(trait)).isPresent();
    }

    /** Lets a worker thread make a reply. A large request first waits until there is memory for the largest reply. */
    private void schedule(Supplier<ApiReply> answer) {
        if (!isLarge) {
            work(() -> replyBudget.isOverdrawn() ? replyTo(RequestBodyReceiver.NO_MEMORY) : answer.get());
            return;
        }
        enter(State.WAITING_FOR_MEMORY);
        Runnable start = () -> whenGranted(replyMemory, HttpLimits.MAX_CARRIED_BYTES, () -> work(answer));
        if (isSplit) {
            whenGranted(splitPermit, 1, () -> whenGranted(splitReply, HttpLimits.MAX_CARRIED_BYTES, start));
        } else {
            start.run();
        }
    }

    private void whenGranted(MemoryQueue.Share share, long amount, Runnable next) {
        share.addWhenFree(
                amount,
                () -> onEventLoop(() -> {
                    if (state == State.WAITING_FOR_MEMORY && !ended.isDone()) {
                        next.run();
                    }
                }));
    }

    private void work(Supplier<ApiReply> answer) {
        enter(State.WORKING);
        try {
            Supplier<ApiReply> allowed = () -> whileLoggedIn(answer);
            CompletableFuture<?> _ = (isSplit ? requests.workOnSplit(allowed) : requests.work(isLarge, allowed))
                    .exceptionally(failure -> replyTo(failed(failure)))
                    .thenAccept(reply -> onEventLoop(() -> answered(reply)));
        } catch (RejectedExecutionException _) {
            answered(replyTo(HttpError.unavailable("The server is stopping")));
        }
    }

    private ApiReply replyTo(HttpError error) {
        return head.replyTo(error);
    }

    private HttpError failed(Throwable failure) {
        LOG.error("{} {} failed, request={}", request.method(), head.path(), head.id(), failure);
        return new HttpError(50000, "Internal Server Error");
    }

    private void answered(ApiReply reply) {
        enter(State.SENDING);
        splitPermit.set(0);
        splitReply.set(isSplit && reply.next().isEmpty() ? reply.body().size() : 0);
        body.release();
        if (ended.isDone()) {
            unfinished = Optional.of(reply);
            release();
            return;
        }
        boolean isPart = reply.is(MediaType.EVENTS);
        if (reply.next().isPresent() && unfinished.isEmpty()) {
            boolean mayContinue = tryToGoOn(reply, isPart);
            if (!mayContinue) {
                return;
            }
        }
        if (isPart) {
            sendPart(reply);
        } else if (request.response().headWritten()) {
            // The stream has already sent its status. The client sees the error when it connects again.
            endStream();
        } else if (reply.next().isPresent()) {
            unfinished = Optional.of(reply);
            awaitNext(reply.next().get());
        } else {
            send(reply);
        }
    }

    /** Counts this request as a stream or a long poll. If there are too many, rejects it and returns false. */
    private boolean tryToGoOn(ApiReply reply, boolean isStream) {
        WaitingRequests waiting = requests.waiting(isStream);
        String user = caller.name();
        if (waiting.tryAdd(user)) {
            CompletableFuture<?> _ = ended.thenRun(() -> waiting.remove(user));
            return true;
        }
        reply.next().ifPresent(next -> next.due().cancel(false));
        String limit = isStream
                ? HttpRequestDispatcher.MAX_STREAMS + " event streams"
                : HttpRequestDispatcher.MAX_LONG_POLLS + " requests that wait for records";
        send(replyTo(HttpError.unavailable("The server is busy: it handles at most " + limit + " at a time")));
        return false;
    }

    private void sendPart(ApiReply part) {
        boolean isFirst = !request.response().headWritten();
        if (isFirst) {
            writeHead(part, 0).setChunked(true);
        }
        Optional<ApiReply.Next> next = part.next();
        unfinished = Optional.of(new ApiReply(part.status(), part.headers(), Bytes.EMPTY, next));
        replyMemory.set(part.body().size());
        Runnable goOn = () -> next.ifPresentOrElse(this::awaitNext, this::endStream);
        if (isFirst || !part.body().isEmpty()) {
            sender.sendPart(part.body(), goOn);
        } else {
            goOn.run();
        }
    }

    private void awaitNext(ApiReply.Next next) {
        enter(State.WAITING_FOR_RECORDS);
        replyMemory.set(0);
        if (isStopping) {
            stopWaiting();
            return;
        }
        CompletableFuture<?> _ = next.due()
                .thenRun(() -> onEventLoop(() -> {
                    if (state == State.WAITING_FOR_RECORDS && !ended.isDone()) {
                        schedule(next.reply());
                    }
                }));
    }

    /** Ends a stream, or answers a long poll without records. */
    private void stopWaiting() {
        if (request.response().headWritten()) {
            endStream();
        } else {
            send(unfinished.orElseGet(() -> replyTo(RequestBodyReceiver.NO_MEMORY)));
        }
    }

    private void endStream() {
        enter(State.SENDING);
        replyMemory.set(0);
        request.response().end().onComplete(_ -> end());
    }

    private void send(ApiReply reply) {
        enter(State.SENDING);
        if (request.response().closed()) {
            end();
            return;
        }
        Bytes content = request.method().equals(HttpMethod.HEAD) ? Bytes.EMPTY : withNewline(reply);
        replyMemory.set(content.size());
        writeHead(reply, content.size());
        sender.sendAll(content, this::end);
    }

    /** Ends the JSON of the REST API with a newline. It separates the output of curl from the next shell prompt. */
    private Bytes withNewline(ApiReply reply) {
        Bytes json = reply.body();
        boolean isRest = head.route()
                .map(route -> route.path().text().startsWith("/v3/") || route.is(Route.Trait.TOLERANT))
                .orElse(true);
        return isRest && reply.is(MediaType.JSON) && !json.isEmpty() && json.at(json.size() - 1) != '\n'
                ? Bytes.concat(List.of(json, NEWLINE))
                : json;
    }

    private HttpServerResponse writeHead(ApiReply reply, int sizeBytes) {
        HttpServerResponse response = request.response().setStatusCode(reply.status());
        reply.headers().forEach(response::putHeader);
        response.putHeader("Apigw-Requestid", head.id());
        login.ifPresent(user -> response.putHeader("Tidemark-User", RestResourcePathAndName.encode(user.user())));
        if (isStranger()) {
            // The server would soon close the connection, perhaps just when the client uses it again.
            response.putHeader(HttpHeaders.CONNECTION, "close");
        }
        crossOrigin().addTo(request, response);
        long elapsedNanos = requests.environment().nanoTime() - startNanos;
        requests.metrics().add(head.route(), reply.status(), elapsedNanos);
        LOG.info(
                "{} {} status={} bytes={} ms={} client={}{}",
                request.method(),
                // The query can have keys, search texts and credentials.
                head.path(),
                reply.status(),
                sizeBytes,
                elapsedNanos / 1_000_000,
                request.remoteAddress(),
                login.map(user -> " user=" + LogText.of(user.user())).orElse(""));
        return response;
    }

    private boolean isStranger() {
        return logins.isPresent() && login.isEmpty();
    }

    private CrossOriginHeaders crossOrigin() {
        return new CrossOriginHeaders(access.allowedOrigins());
    }

    private void enter(State next) {
        state = next;
        ticksWithoutProgress = 0;
    }

    /** Ends the exchange: its response is sent, or its connection is closed. */
    void end() {
        // A worker thread still needs the memory. It is released when the reply arrives.
        if (state != State.WORKING) {
            release();
        }
        ended.complete(null);
    }

    private void release() {
        unfinished.flatMap(ApiReply::next).ifPresent(next -> next.due().cancel(false));
        body.release();
        replyMemory.set(0);
        splitPermit.set(0);
        splitReply.set(0);
        headMemory.set(0);
    }

    /**
     * Tells the exchange that a tick has passed. It gives up if it waits too long for its client or for memory.
     *
     * @return a future that completes when the tick is counted
     */
    CompletableFuture<Void> tick() {
        return CompletableFuture.runAsync(
                () -> {
                    long now = body.sizeBytes() + sender.sentBytes();
                    ticksWithoutProgress = now == progress ? ticksWithoutProgress + 1 : 0;
                    progress = now;
                    if (!ended.isDone()) {
                        giveUpIfStuck();
                    }
                },
                this::onEventLoop);
    }

    private void giveUpIfStuck() {
        if (state == State.WAITING_FOR_RECORDS && hasLoginEnded()) {
            answered(replyTo(HttpLogins.LOGIN_ENDED));
        } else if (body.waitsForMemory()) {
            if (ticksWithoutProgress > MAX_MEMORY_WAIT) {
                reject(RequestBodyReceiver.NO_MEMORY);
            }
        } else if (state == State.WAITING_FOR_MEMORY) {
            if (ticksWithoutProgress > MAX_MEMORY_WAIT) {
                splitPermit.set(0);
                splitReply.set(0);
                body.release();
                stopWaiting();
            }
        } else if ((state == State.RECEIVING && ticksWithoutProgress > MAX_SENDER_STALL && body.isInTheWay())
                || (state == State.SENDING
                        && ticksWithoutProgress > MAX_READER_STALL
                        && (replyBudget.isShort()
                                || (isSplit && requests.splitReplies().isShort())))) {
            LOG.info("closing the connection of a stalled client, client={}", request.remoteAddress());
            end();
            request.connection().close();
        }
    }

    /** Tells the exchange that the server stops. Streams and long polls would not end by themselves. */
    void stop() {
        onEventLoop(() -> {
            isStopping = true;
            if (state == State.WAITING_FOR_RECORDS && !ended.isDone()) {
                stopWaiting();
            }
        });
    }

    private void onEventLoop(Runnable task) {
        try {
            context.runOnContext(_ -> task.run());
        } catch (RejectedExecutionException e) {
            LOG.debug("the server stopped before the response was ready", e);
        }
    }
}
