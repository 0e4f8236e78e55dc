package io.tidemark.cli.client;

import static io.tidemark.client.transport.Endpoints.CLUSTERS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.client.page.Page;
import io.tidemark.client.transport.Cluster;
import io.tidemark.client.transport.Endpoints;
import io.tidemark.client.transport.HttpTransport;
import io.tidemark.client.transport.HttpTransport.Response;
import io.tidemark.client.transport.LineWriter;
import io.tidemark.client.transport.Problem;
import io.tidemark.client.transport.Proxies;
import io.tidemark.client.transport.Retrier;
import io.tidemark.client.transport.Retrier.Outcome;
import io.tidemark.client.transport.Retrier.Patience;
import io.tidemark.client.transport.Retrier.Request;
import io.tidemark.common.Bytes;
import io.tidemark.wire.ClusterData;
import io.tidemark.wire.ClusterList;
import io.tidemark.wire.NewTopicData;
import io.tidemark.wire.PartitionData;
import io.tidemark.wire.PartitionList;
import io.tidemark.wire.ProblemData;
import io.tidemark.wire.ResourceList;
import io.tidemark.wire.SubscriptionData;
import io.tidemark.wire.SubscriptionList;
import io.tidemark.wire.TopicConfigData;
import io.tidemark.wire.TopicConfigList;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import javax.net.ssl.SSLException;

/** Calls the HTTP API of a server or an API Gateway. Methods throw {@link CommandFailure}. Thread-safe. */
public final class ApiClient implements Cluster {
    private static final Duration ATTEMPT_TIME = Duration.ofSeconds(60);
    private static final Patience PATIENCE = new Patience(8, 1, ATTEMPT_TIME, Duration.ofMillis(200), false);
    private static final Duration MAX_TIME = ATTEMPT_TIME.multipliedBy(PATIENCE.attempts());
    private static final Patience FOR_AN_OUTAGE =
            new Patience(Integer.MAX_VALUE, 1, ATTEMPT_TIME, PATIENCE.firstPause(), /* repeatsCrashes= */ true);

    /** A minute of errors, a pause, and the time of a page. */
    private static final Duration OUTAGE_TIME = Duration.ofSeconds(75);

    private static final int OVER_QUOTA = 42901;

    private final AtomicBoolean hasWaitedForQuota;
    private final Retrier retrier;
    private final Duration maxTime;
    private final ServerTrust trust;
    private final URI base;
    private final Login login;
    private final Peer peer;
    private final Map<String, String> environment;
    private final String root;
    /** What the path of each call is added to. */
    private final String prefix;

    /** What the client talks to. */
    enum Peer {
        /** The routes below Tidemark's cluster. */
        CLUSTER,
        /** Tidemark's schema registry, which is at the root. */
        REGISTRY,
        /** Another program's schema registry. */
        OTHER_REGISTRY
    }

    /** For a cluster, asks for its id, unless the URL ends with it. */
    ApiClient(URI base, Login login, ServerTrust trust, Peer peer, Map<String, String> environment) {
        this.environment = environment;
        this.hasWaitedForQuota = new AtomicBoolean();
        this.maxTime = MAX_TIME;
        this.retrier = new Retrier(
                new HttpTransport(trust.context(), proxy(base, environment)), login.credentials(), PATIENCE);
        this.trust = trust;
        this.base = base;
        this.login = login;
        this.peer = peer;
        this.root = Endpoints.root(base);
        if (peer == Peer.CLUSTER) {
            this.prefix = root.equals(base.toString()) ? findCluster() : base.toString();
        } else {
            this.prefix = root;
        }
    }

    private ApiClient(ApiClient other, Retrier retrier, Duration maxTime) {
        this.environment = other.environment;
        this.hasWaitedForQuota = other.hasWaitedForQuota;
        this.maxTime = maxTime;
        this.retrier = retrier;
        this.trust = other.trust;
        this.base = other.base;
        this.login = other.login;
        this.peer = other.peer;
        this.root = other.root;
        this.prefix = other.prefix;
    }

    /** Returns a client for a command that has had its first answer. It waits out a minute of temporary errors. */
    public ApiClient patient() {
        return new ApiClient(this, retrier.with(FOR_AN_OUTAGE, /* hasAnswered= */ true), OUTAGE_TIME);
    }

    /** Works like {@link #patient}, but fails at once as long as the URL has never answered. */
    public ApiClient patientAfterContact() {
        return new ApiClient(this, retrier.with(FOR_AN_OUTAGE, retrier.hasAnswered()), OUTAGE_TIME);
    }

    /** Returns a client that throws {@link ApiOutage} at the first temporary error. */
    @Override
    public ApiClient withoutRetries() {
        return new ApiClient(this, retrier.once(), MAX_TIME);
    }

    private static Optional<Proxies.Proxy> proxy(URI base, Map<String, String> environment) {
        try {
            return Proxies.forUrl(base, environment);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
    }

    /** Returns a client for the schema registry of the same server. */
    public RegistryClient registry() {
        return new RegistryClient(new ApiClient(base, login, trust, Peer.REGISTRY, environment));
    }

    public NameHints hints() {
        return new NameHints(this);
    }

    private String findCluster() {
        try {
            List<ClusterData> clusters = parse(
                            send(base + CLUSTERS, ApiCall.get(""), Response::isSuccess), ClusterList.class)
                    .data();
            String id =
                    clusters.stream().findFirst().map(ClusterData::clusterId).orElseThrow(this::strangeAnswer);
            return base + CLUSTERS + "/" + ApiCall.encode(id);
        } catch (ApiRefusal e) {
            throw switch (e.status()) {
                case 404 -> strangeAnswer();
                case 403 ->
                    e.blamesClock
                            ? e
                            : new CommandFailure(e.getMessage()
                                    + " If you do not have permission to list clusters, end the URL with " + CLUSTERS
                                    + "/CLUSTER_ID.");
                default -> e;
            };
        }
    }

    /** Returns the answer as JSON. An answer without a body gives a missing node. */
    public JsonNode json(ApiCall call) {
        return parse(bytes(call));
    }

    public <T extends Record> T call(ApiCall call, Class<T> response) {
        return parse(bytes(call), response);
    }

    public <T extends Record> T get(String path, Class<T> response) {
        return call(ApiCall.get(path), response);
    }

    /** Returns the body of the answer. */
    public byte[] bytes(ApiCall call) {
        return send(prefix, call, Response::isSuccess);
    }

    /**
     * Returns the reports of a write, also if they come with the status of an error.
     *
     * @param lines the number of records, or 0 for the route with lists
     */
    public byte[] reports(ApiCall write, int lines) {
        return send(prefix, write, response -> response.isSuccess() || response.hasReports(lines));
    }

    @Override
    public byte[] read(String path, Map<String, String> headers, JsonNode body) {
        return bytes(ApiCall.json("POST", path, body).withHeaders(headers).repeatable());
    }

    @Override
    public byte[] write(String path, Map<String, String> headers, byte[] body, int lines, Duration time) {
        ApiCall call = new ApiCall("POST", path, headers, Bytes.wrap(body), headers.containsKey(LineWriter.KEY_HEADER));
        String type = headers.getOrDefault("Content-Type", "application/json");
        return reports(call.withHeader("Content-Type", type), lines);
    }

    @Override
    public Problem problemOf(RuntimeException failure) {
        boolean isTemporary = failure instanceof ApiOutage;
        boolean mayHaveApplied = !(failure instanceof ApiOutage outage) || outage.mayHaveApplied;
        String message = String.valueOf(failure.getMessage());
        return (isTemporary ? failure.getCause() : failure) instanceof ApiRefusal refusal
                ? new Problem(message, refusal.status(), refusal.body(), isTemporary, refusal.mayHaveApplied)
                : new Problem(message, 0, ProblemData.NONE, isTemporary, mayHaveApplied);
    }

    @Override
    public Duration timeout() {
        return OUTAGE_TIME;
    }

    @Override
    public Duration pause(int attempt) {
        return retrier.pause(attempt);
    }

    /** Sends a call once, with a path from the root. Returns the answer, also an error of Tidemark other than 401. */
    public ApiReply relay(ApiCall call) {
        Response response = responseOf(retrier.sendOnce(request(root, call), ATTEMPT_TIME), /* mayHaveApplied= */ true);
        if (!response.isSuccess()) {
            ApiRefusal refusal = refusal(root, call, response, /* mayHaveApplied= */ false);
            if (response.status() == 401 || refusal.isFromGateway()) {
                throw refusal;
            }
        }
        return ApiReply.json(response.status(), Bytes.wrap(response.body()))
                .with(response.user().map(name -> Map.of("tidemark-user", name)).orElse(Map.of()));
    }

    /** Returns the response, or empty if its status is 404. */
    public <T extends Record> Optional<T> find(String path, Class<T> response) {
        return findBytes(path).map(body -> parse(body, response));
    }

    public boolean exists(String path) {
        return findBytes(path).isPresent();
    }

    Optional<byte[]> findBytes(String path) {
        try {
            return Optional.of(bytes(ApiCall.get(path)));
        } catch (ApiRefusal e) {
            if (e.status() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns the entries of a list; none if the user may not see it. */
    public <T, L extends Record & ResourceList<T>> List<T> listIfAllowed(String path, Class<L> page) {
        try {
            return list(path, page);
        } catch (ApiRefusal e) {
            if (e.is("TOPIC_AUTHORIZATION_FAILED")) {
                return List.of();
            }
            throw e;
        }
    }

    /** Returns the entries of a list, from all its pages. */
    public <T, L extends Record & ResourceList<T>> List<T> list(String path, Class<L> pageType) {
        List<T> entries = new ArrayList<>();
        Optional<String> query = Optional.of("");
        while (query.isPresent()) {
            L page = get(path + query.get(), pageType);
            entries.addAll(page.data());
            query = page.metadata().nextQuery();
        }
        return entries;
    }

    public List<PartitionData> partitions(String topic) {
        return list(ApiCall.topicPath(topic) + "/partitions", PartitionList.class);
    }

    public PartitionData partition(String topic, int partition) {
        return get(ApiCall.topicPath(topic) + "/partitions/" + partition, PartitionData.class);
    }

    public List<TopicConfigData> configs(String topic) {
        return list(ApiCall.topicPath(topic) + "/configs", TopicConfigList.class);
    }

    /** Returns the value of one config of a topic. */
    public String config(String topic, String name) {
        return get(ApiCall.topicPath(topic) + "/configs/" + name, TopicConfigData.class)
                .value();
    }

    public List<SubscriptionData> subscriptions(String topic) {
        return list(ApiCall.topicPath(topic) + "/subscriptions", SubscriptionList.class);
    }

    /** Creates the topic, unless it exists. Returns whether it is new. */
    public boolean createTopic(String name, Optional<Integer> partitions, Map<String, String> configs) {
        try {
            bytes(ApiCall.json("POST", "/topics", NewTopicData.of(name, partitions, configs))
                    .repeatable());
            return true;
        } catch (ApiRefusal e) {
            if (e.is("TOPIC_ALREADY_EXISTS")) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public JsonNode parse(byte[] json) {
        try {
            return Page.JSON.readTree(json);
        } catch (IOException _) {
            throw strangeAnswer();
        }
    }

    private byte[] send(String prefix, ApiCall call, Predicate<Response> isResult) {
        Outcome outcome = retrier.send(request(prefix, call), maxTime, this::isOverQuota);
        boolean mayHaveApplied = outcome.mayHaveApplied();
        // A quota can ask for more time or attempts than an outage gets. The attempt has had no effect.
        while (outcome.response().filter(this::isOverQuota).isPresent()) {
            Response refused = outcome.response().orElseThrow();
            if (!hasWaitedForQuota.getAndSet(true)) {
                System.err.println("tidemark: waiting. "
                        + Terminal.safe(ProblemData.in(errorIn(refused.body())).message()));
            }
            LockSupport.parkNanos(refused.retryAfter().toNanos());
            outcome = retrier.send(request(prefix, call), maxTime, this::isOverQuota);
            mayHaveApplied |= outcome.mayHaveApplied();
        }
        Response response = responseOf(outcome, mayHaveApplied);
        if (isResult.test(response)) {
            return response.body();
        }
        boolean isOutage = outcome.isTemporary() && (call.isRepeatable() || !outcome.mayHaveApplied());
        ApiRefusal refusal = refusal(prefix, call, response, mayHaveApplied);
        throw isOutage ? new ApiOutage(refusal) : refusal;
    }

    private boolean isOverQuota(Response response) {
        return response.status() == 429
                && !response.retryAfter().isZero()
                && ProblemData.in(errorIn(response.body())).errorCode() == OVER_QUOTA;
    }

    private static Request request(String prefix, ApiCall call) {
        requireNoInterrupt();
        return new Request(
                call.method(),
                URI.create(prefix + call.path()),
                call.headers(),
                call.body().toByteArray(),
                call.isRepeatable());
    }

    private Response responseOf(Outcome outcome, boolean mayHaveApplied) {
        if (outcome.isTemporary()) {
            requireNoInterrupt();
        }
        if (outcome.problem().isPresent()) {
            throw switch (outcome.problem().get()) {
                case IOException broken -> unreachable(broken, mayHaveApplied);
                case Exception other -> new CommandFailure(String.valueOf(other.getMessage()));
            };
        }
        return outcome.response().orElseThrow();
    }

    private static void requireNoInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new CommandFailure("Interrupted.");
        }
    }

    private ApiRefusal refusal(String prefix, ApiCall call, Response response, boolean mayHaveApplied) {
        int status = response.status();
        JsonNode error = errorIn(response.body());
        ProblemData problem = ProblemData.in(error);
        // The errors of a gateway also have a message.
        String message = error.path("message").asText("");
        if (problem.errorCode() == 0) {
            message = base + " responded with status " + status
                    + (message.isEmpty() ? "." : ": " + message.replaceAll("\\.$", "") + ".")
                    + (status == 403 ? " It rejected " + routeOf(prefix, call) + "." : "") + gatewayAdvice(response);
        }
        if (status == 401 && (problem.errorCode() != 0 || peer == Peer.OTHER_REGISTRY)) {
            message = base + " " + login.refusal();
        }
        return new ApiRefusal(
                response,
                problem,
                message,
                mayHaveApplied || status >= 500,
                () -> peer == Peer.OTHER_REGISTRY ? "" : hints().path(call.path()));
    }

    /** Returns what an IAM policy must allow. The query is no part of that, and can have a user's data. */
    private static String routeOf(String prefix, ApiCall call) {
        return call.method() + " " + URI.create(prefix + call.path()).getRawPath();
    }

    private String gatewayAdvice(Response response) {
        if (response.status() == 407) {
            return " " + HttpTransport.PROXY_LOGIN_ADVICE;
        }
        if ((response.status() != 401 && response.status() != 403) || peer == Peer.OTHER_REGISTRY) {
            return "";
        }
        return response.blamesClock()
                ? " " + HttpTransport.CLOCK_ADVICE
                : " Check the permissions of your AWS credentials, or the token in TIDEMARK_TOKEN."
                        + " A custom domain needs --sign.";
    }

    private JsonNode errorIn(byte[] body) {
        try {
            return Page.JSON.readTree(body);
        } catch (IOException _) {
            return MissingNode.getInstance();
        }
    }

    private CommandFailure unreachable(IOException problem, boolean mayHaveApplied) {
        return switch (problem) {
            case HttpTransport.ProxyException _ -> new ApiOutage(String.valueOf(problem.getMessage()), mayHaveApplied);
            case SocketTimeoutException _ -> {
                String advice = ". It may be starting or overloaded. The last request may have taken effect.";
                yield new ApiOutage(base + " gave " + problem.getMessage() + advice, mayHaveApplied);
            }
            case ConnectException _ -> {
                String advice = peer == Peer.OTHER_REGISTRY
                        ? "Check the URL of the other registry."
                        : "Start one with \"tidemark local\" in another terminal, or specify one with --url or"
                                + " TIDEMARK_URL.";
                yield new ApiOutage("Cannot connect to a server at " + base + ". " + advice, mayHaveApplied);
            }
            case SSLException handshake -> new CommandFailure(explain(handshake));
            default -> {
                String reason = Objects.requireNonNullElse(problem.getMessage(), "closed unexpectedly");
                String text = "The connection to " + base + " was lost (" + reason
                        + "). The last request may have taken effect.";
                yield retrier.hasAnswered() ? new ApiOutage(text, mayHaveApplied) : strangeAnswer();
            }
        };
    }

    private String explain(SSLException handshake) {
        if (peer != Peer.OTHER_REGISTRY) {
            return trust.explain(base, handshake);
        }
        return "Cannot establish a TLS connection to " + base + ". If it does not use TLS, begin the URL with http://."
                + " Otherwise, specify its CA certificate with --source-ca FILE. Reason: " + handshake.getMessage();
    }

    @Override
    public CommandFailure strangeAnswer() {
        return new CommandFailure(
                peer == Peer.OTHER_REGISTRY
                        ? base + " does not respond like a schema registry with Confluent's API. Check the URL."
                        : base + " does not respond like Tidemark's HTTP API."
                                + " Check the port in --url or TIDEMARK_URL.");
    }
}
