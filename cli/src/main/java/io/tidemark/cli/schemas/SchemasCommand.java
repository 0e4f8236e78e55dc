package io.tidemark.cli.schemas;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.RegistryClient;
import io.tidemark.registry.subject.RegistrySettings.Level;
import io.tidemark.registry.subject.RegistrySettings.Mode;
import io.tidemark.registry.subject.RegistrySettings.Policy;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.JsonText;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.wire.CompatibilityData;
import io.tidemark.wire.RegistryConfig;
import io.tidemark.wire.RegistryConfigChange;
import io.tidemark.wire.RegistryMode;
import io.tidemark.wire.SubjectVersionData;
import io.tidemark.wire.WireJson;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code tidemark schemas}. */
@Command(
        name = "schemas",
        description = "register and show schemas in Avro, Protobuf and JSON Schema",
        addMethodSubcommands = false,
        footer = {
            "  tidemark schemas register order.avsc --subject orders-value",
            "  tidemark schemas check order.avsc --subject orders-value",
            "  tidemark schemas describe orders-value",
            "  tidemark schemas import https://registry.example.org"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class SchemasCommand implements Runnable {
    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        list(false);
    }

    @Command(description = "list the subjects (default)")
    void list(@Option(names = "--deleted", description = "also list soft-deleted subjects") boolean deleted) {
        RegistryClient registry = connection.connectToRegistry();
        Set<String> live = new LinkedHashSet<>(registry.subjects(false));
        List<ObjectNode> rows = (deleted ? registry.subjects(true) : live)
                .stream()
                        .map(name -> object().put("subject", name).put("deleted", !live.contains(name)))
                        .toList();
        listing.printTrees(rows, deleted ? new String[] {"subject", "deleted"} : new String[] {"subject"});
    }

    @Command(description = "show the versions of a subject, and the text of the latest one")
    void describe(
            @Parameters(paramLabel = "SUBJECT") String subject,
            @Option(
                            names = "--version",
                            paramLabel = "VERSION",
                            description = "show only this version: a number or latest")
                    Optional<String> version) {
        RegistryClient registry = connection.connectToRegistry();
        SubjectVersionData shown = registry.version(subject, version.orElse("latest"));
        List<SubjectVersionData> rows = version.isPresent()
                ? List.of(shown)
                : registry.versions(subject, false).stream()
                        .map(number -> registry.version(subject, number.toString()))
                        .toList();
        if (!listing.isTable()) {
            listing.print(rows);
            return;
        }
        listing.printTrees(
                rows.stream()
                        .map(row -> WireJson.tree(row).put("type", row.schemaType()))
                        .toList(),
                "version",
                "id",
                "type",
                "guid");
        listing.note("");
        printSettings(registry, Optional.of(subject));
        listing.note("");
        listing.note("Version " + shown.version() + (shown.deleted() ? ", soft-deleted:" : ":"));
        readable(shown).replace("\t", "    ").lines().forEach(listing::note);
        shown.references()
                .forEach(reference -> listing.note(
                        reference.name() + " is version " + reference.version() + " of " + reference.subject() + "."));
    }

    private static String readable(SubjectVersionData version) {
        String text = version.schema();
        return version.schemaType().equals(SchemaType.PROTOBUF.name())
                ? text
                : JsonText.read(text).toPrettyString();
    }

    @Command(description = "register a schema as the next version of a subject, unless it is already registered there")
    void register(@Mixin SchemaFile schema) {
        ObjectNode body = schema.toJson();
        listing.print(
                List.of(connection.connectToRegistry().register(schema.subject, body)), "subject", "version", "id");
    }

    @Command(description = "test whether a schema is compatible with a subject; exit with status 1 if it is not")
    void check(@Mixin SchemaFile schema) {
        String path = "/compatibility" + RegistryClient.subjectPath(schema.subject) + "/versions?verbose=true";
        ApiCall call = ApiCall.json("POST", path, schema.toJson()).repeatable();
        RegistryClient registry = connection.connectToRegistry();
        CompatibilityData result = registry.call(call, CompatibilityData.class);
        if (!result.isCompatible()) {
            result.messages().orElse(List.of()).forEach(listing::say);
            throw new CommandFailure(schema.file + " is incompatible with " + schema.subject + ".");
        }
        listing.say(
                registry.versions(schema.subject, false).isEmpty()
                        ? schema.file + " is valid. The subject " + schema.subject
                                + " has no version to compare it with."
                        : schema.file + " is compatible with " + schema.subject + ".");
    }

    @Command(description = "show or change the compatibility level and mode of a subject, or of the whole registry")
    void configure(
            @Parameters(paramLabel = "SUBJECT", arity = "0..1") Optional<String> subject,
            @Option(
                            names = "--compatibility",
                            paramLabel = "LEVEL",
                            description = "none, backward, forward, full, backward_transitive,"
                                    + " forward_transitive or full_transitive")
                    Optional<Level> level,
            @Option(
                            names = "--policy",
                            paramLabel = "POLICY",
                            description =
                                    "strict, or lenient, which allows new properties in open objects of a JSON Schema")
                    Optional<Policy> policy,
            @Option(
                            names = "--mode",
                            paramLabel = "MODE",
                            description = "readwrite, readonly, readonly_override or import")
                    Optional<Mode> mode,
            @Option(names = "--reset", description = "first remove all settings, so that the defaults apply")
                    boolean reset) {
        RegistryClient registry = connection.connectToRegistry();
        if (reset) {
            registry.deleteUnlessDone(RegistryClient.settingPath("mode", subject), SchemaError.NO_OWN_MODE);
            registry.deleteUnlessDone(RegistryClient.settingPath("config", subject), SchemaError.NO_OWN_CONFIG);
        }
        // A read-only mode forbids a change of the config. So it is left first, and entered last.
        mode.filter(value -> !value.isReadOnly()).ifPresent(value -> registry.setMode(subject, value.name()));
        if (level.isPresent() || policy.isPresent()) {
            RegistryConfigChange config =
                    new RegistryConfigChange(level.map(Enum::name), policy.map(Enum::name), Optional.empty());
            registry.json(ApiCall.json("PUT", RegistryClient.settingPath("config", subject), config)
                    .repeatable());
        }
        mode.filter(Mode::isReadOnly).ifPresent(value -> registry.setMode(subject, value.name()));
        printSettings(registry, subject);
    }

    private void printSettings(RegistryClient registry, Optional<String> subject) {
        RegistryConfig config = registry.call(
                ApiCall.get(RegistryClient.settingPath("config", subject) + "?defaultToGlobal=true"),
                RegistryConfig.class);
        RegistryMode mode = registry.call(
                ApiCall.get(RegistryClient.settingPath("mode", subject) + "?defaultToGlobal=true"), RegistryMode.class);
        ObjectNode row = object().put("compatibility", config.compatibilityLevel())
                .put("policy", config.compatibilityPolicy().orElse(Policy.STRICT.name()))
                .put("mode", mode.mode());
        listing.printTrees(List.of(row), "compatibility", "policy", "mode");
    }

    @Command(description = "delete a subject or one version; its records can still be decoded, and its ACLs are kept")
    void delete(
            @Parameters(paramLabel = "SUBJECT") String subject,
            @Option(
                            names = "--version",
                            paramLabel = "VERSION",
                            description = "delete only this version: a number or latest")
                    Optional<String> version,
            @Option(
                            names = "--permanent",
                            description = "delete permanently instead of soft-deleting; this also removes a"
                                    + " subject's config")
                    boolean permanent) {
        RegistryClient registry = connection.connectToRegistry();
        // After the first step, "latest" would mean another version.
        Optional<String> number = version.map(
                given -> String.valueOf(registry.version(subject, given).version()));
        String path = RegistryClient.subjectPath(subject)
                + number.map(given -> "/versions/" + given).orElse("");
        String what = number.map(given -> "version " + given + " of ").orElse("") + subject;
        boolean wasLive = registry.deleteUnlessDone(
                path, number.isPresent() ? SchemaError.VERSION_SOFT_DELETED : SchemaError.SUBJECT_SOFT_DELETED);
        if (permanent) {
            registry.json(ApiCall.delete(path + "?permanent=true"));
            listing.say("Deleted " + what + " permanently.");
        } else {
            listing.say(
                    wasLive ? "Soft-deleted " + what + "." : "Nothing to do: " + what + " is already soft-deleted.");
        }
    }

    @Command(
            name = "import",
            description = "copy all schemas from another registry, keeping their ids; run it again to copy new ones")
    void importRegistry(
            @Parameters(paramLabel = "URL", description = "the URL of the source registry") String url,
            @Option(
                            names = "--source-user",
                            paramLabel = "NAME",
                            description = "the user or API key for the source registry."
                                    + " The password is read from TIDEMARK_SOURCE_PASSWORD, or from"
                                    + " a prompt. To use a token instead, set TIDEMARK_SOURCE_TOKEN")
                    Optional<String> user,
            @Option(
                            names = "--source-ca",
                            paramLabel = "FILE",
                            description = "for the source registry, trust only the certificates in this PEM file")
                    Optional<Path> ca) {
        RegistryImport.Result result =
                new RegistryImport(RegistryClient.ofSource(url, user, ca), connection.connectToRegistry()).run();
        result.problems().forEach(listing::say);
        listing.say("Subjects: " + result.subjects() + ". Versions copied: " + result.copied() + ". Already there: "
                + result.present() + ".");
        if (!result.problems().isEmpty()) {
            throw new CommandFailure(
                    "The import is incomplete. Problems: " + result.problems().size() + ".");
        }
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
