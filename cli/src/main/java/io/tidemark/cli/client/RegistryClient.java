package io.tidemark.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.transport.Endpoints;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.wire.Registration;
import io.tidemark.wire.RegistryMode;
import io.tidemark.wire.SubjectVersionData;
import io.tidemark.wire.WireJson;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Calls a schema registry: Tidemark's, or any other with Confluent's API. Methods throw {@link CommandFailure}. */
public final class RegistryClient {
    private final ApiClient api;

    RegistryClient(ApiClient api) {
        this.api = api;
    }

    /**
     * Connects to a registry that is not this Tidemark. It never gets the credentials for Tidemark.
     *
     * @param user logs in with the password in TIDEMARK_SOURCE_PASSWORD. Without one, TIDEMARK_SOURCE_TOKEN is sent.
     */
    public static RegistryClient ofSource(String url, Optional<String> user, Optional<Path> ca) {
        Map<String, String> environment = System.getenv();
        URI base = Endpoints.parse(url, "https")
                .orElseThrow(() ->
                        new CommandFailure("The URL of the other registry must look like https://registry.example.org,"
                                + " without a user name or a query string. Specify a user with --source-user."));
        Login given = user.map(name -> ConnectionOptions.password(base, name, environment, "TIDEMARK_SOURCE_PASSWORD"))
                .or(() ->
                        Endpoints.variable(environment, "TIDEMARK_SOURCE_TOKEN").map(Login::token))
                .orElse(Login.NONE);
        Login login = new Login(
                given.credentials(),
                "rejected the credentials. Specify --source-user and set TIDEMARK_SOURCE_PASSWORD,"
                        + " or set TIDEMARK_SOURCE_TOKEN.");
        return new RegistryClient(
                new ApiClient(base, login, new ServerTrust(ca), ApiClient.Peer.OTHER_REGISTRY, environment));
    }

    public static String subjectPath(String subject) {
        return "/subjects/" + ApiCall.encode(subject);
    }

    /** @param kind {@code config} or {@code mode} */
    public static String settingPath(String kind, Optional<String> subject) {
        return "/" + kind + subject.map(name -> "/" + ApiCall.encode(name)).orElse("");
    }

    public JsonNode json(ApiCall call) {
        return api.json(call);
    }

    public <T extends Record> T call(ApiCall call, Class<T> response) {
        return api.call(call, response);
    }

    /** Returns the answer, or empty if its status is 404. */
    public Optional<JsonNode> find(String path) {
        return api.findBytes(path).map(api::parse);
    }

    public <T extends Record> Optional<T> find(String path, Class<T> response) {
        return api.find(path, response);
    }

    public List<String> subjects(boolean includeDeleted) {
        return find("/subjects?deleted=" + includeDeleted)
                .filter(JsonNode::isArray)
                .orElseThrow(api::strangeAnswer)
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    /** Returns the numbers of a subject's versions; none if there is no such subject. */
    public List<Integer> versions(String subject, boolean includeDeleted) {
        return find(subjectPath(subject) + "/versions?deleted=" + includeDeleted).stream()
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asInt)
                .toList();
    }

    /** @param version a number or {@code latest}. A soft-deleted version is found only by its number. */
    public SubjectVersionData version(String subject, String version) {
        return read(versionAsSent(subject, version));
    }

    public SubjectVersionData read(JsonNode version) {
        return WireJson.read(version, SubjectVersionData.class).orElseThrow(api::strangeAnswer);
    }

    /** Returns a version with all its fields, including those that only another registry knows. */
    public JsonNode versionAsSent(String subject, String version) {
        return json(ApiCall.get(subjectPath(subject) + "/versions/" + ApiCall.encode(version) + "?deleted="
                + !version.equalsIgnoreCase("latest")));
    }

    /** Registers a schema. That can be repeated, because the registry answers with the version that it has. */
    public Registration register(String subject, JsonNode schema) {
        return call(
                ApiCall.json("POST", subjectPath(subject) + "/versions", schema).repeatable(), Registration.class);
    }

    /** Returns the mode that a subject has set itself. */
    public Optional<String> ownMode(String subject) {
        return api.find(settingPath("mode", Optional.of(subject)), RegistryMode.class)
                .map(RegistryMode::mode);
    }

    public void setMode(Optional<String> subject, String mode) {
        json(ApiCall.json("PUT", settingPath("mode", subject), new RegistryMode(mode))
                .repeatable());
    }

    /** Sends a delete that can be repeated. Returns false if the registry answers that it is done already. */
    public boolean deleteUnlessDone(String path, SchemaError ifDone) {
        try {
            json(ApiCall.delete(path).repeatable());
            return true;
        } catch (ApiRefusal e) {
            if (e.is(ifDone)) {
                return false;
            }
            throw e;
        }
    }
}
