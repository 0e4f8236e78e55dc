package io.tidemark.api.schemas;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.invocation.Change;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.registry.Registrar;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.schemas.registry.SubjectReader;
import io.tidemark.wire.CompatibilityData;
import io.tidemark.wire.Registration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Handles the routes below {@code /subjects} and {@code /compatibility}. */
record SubjectRoutes(SchemaRegistry registry) {
    Map<String, Function<RegistryRequest, ApiReply>> byId() {
        return Map.ofEntries(
                entry("listSubjects", this::listSubjects),
                entry("findSchemaInSubject", this::find),
                entry("findVersionByMetadata", this::findByMetadata),
                entry("deleteSubject", this::deleteSubject),
                entry("listSubjectVersions", this::listVersions),
                entry("registerSchema", this::register),
                entry(
                        "getSubjectVersion",
                        request -> ApiReply.json(200, replies(request).version(request.subject(), version(request)))),
                entry(
                        "getSubjectVersionText",
                        request -> replies(request)
                                .bare(registry.lookup()
                                        .existing(version(request).id()))),
                entry("listReferrers", this::listReferrers),
                entry("deleteSubjectVersion", this::deleteVersion),
                entry("checkCompatibility", request -> check(request, _ -> Optional.empty())),
                entry(
                        "checkCompatibilityWithVersion",
                        request -> check(request, subject -> comparedVersion(request, subject))));
    }

    private ApiReply listSubjects(RegistryRequest request) {
        Predicate<Subject> isListed = request.flag("deletedOnly")
                ? subject ->
                        subject.liveVersions().isEmpty() && !subject.versions().isEmpty()
                : subject -> !subject.versions(request.flag("deleted")).isEmpty();
        Stream<String> names = registry.subjects()
                .withPrefix(request.text("subjectPrefix"))
                .filter(isListed)
                .map(Subject::name)
                .filter(request.permissions()::maySee);
        return replies(request).list(names, TextNode::valueOf);
    }

    private ApiReply listVersions(RegistryRequest request) {
        boolean onlyDeleted = request.flag("deletedOnly");
        boolean includeDeleted = onlyDeleted || request.flag("deleted");
        Stream<SubjectVersion> versions =
                registry
                        .subjects()
                        .existing(request.readableSubject(), includeDeleted)
                        .versions(includeDeleted)
                        .stream()
                        .filter(version -> version.deleted() || !onlyDeleted);
        return replies(request).list(versions, version -> IntNode.valueOf(version.number()));
    }

    private ApiReply register(RegistryRequest request) {
        String subject = request.subject();
        JsonNode body = request.body();
        Optional<Registrar.Origin> origin = SchemaRequestJson.origin(body);
        if (origin.isPresent()) {
            request.permissions().requireImport();
        } else {
            request.permissions().requireRegister(subject);
        }
        // The records of an imported id exist already, and have numbered its messages.
        SchemaDefinition definition = definition(request, body, origin.isEmpty() && request.flag("normalize"));
        SubjectVersion version = LoggedRegistration.run(
                registry,
                request.request(),
                subject,
                registrar -> origin.map(given -> registrar.importVersion(subject, definition, given))
                        .orElseGet(() -> registrar.register(subject, definition)));
        String guid = registry.lookup().existing(version.id()).guid().toString();
        // Without the text: clients would cache it for the id, in place of the format that they ask for.
        return ApiReply.json(
                200, new Registration(/* warning= */ Optional.empty(), version.id(), guid, subject, version.number()));
    }

    private ApiReply find(RegistryRequest request) {
        String subject = request.readableSubject();
        SubjectVersion found = registry.subjects().find(subject, definition(request), request.flag("deleted"));
        return ApiReply.json(200, replies(request).version(subject, found));
    }

    private ApiReply findByMetadata(RegistryRequest request) {
        String subject = request.readableSubject();
        SubjectVersion found =
                registry.subjects().withProperties(subject, request.properties(), request.flag("deleted"));
        return ApiReply.json(200, replies(request).version(subject, found));
    }

    private ApiReply listReferrers(RegistryRequest request) {
        Stream<Integer> ids = registry.subjects()
                .referrers(request.subject(), List.of(version(request)), false)
                .map(referrer -> referrer.version().id())
                .distinct()
                .sorted();
        return replies(request).list(ids, IntNode::valueOf);
    }

    private ApiReply deleteSubject(RegistryRequest request) {
        request.permissions().requireDelete(request.subject());
        request.request().describeChange(Change.of("permanent", request.flag("permanent")));
        ArrayNode numbers = JsonNodeFactory.instance.arrayNode();
        registry.deleter()
                .deleteSubject(request.subject(), request.flag("permanent"))
                .forEach(numbers::add);
        return ApiReply.json(200, numbers);
    }

    private ApiReply deleteVersion(RegistryRequest request) {
        request.permissions().requireDelete(request.subject());
        request.request().describeChange(Change.of("permanent", request.flag("permanent")));
        int number = registry.deleter().deleteVersion(request.subject(), request.version(), request.flag("permanent"));
        return ApiReply.json(200, IntNode.valueOf(number));
    }

    private ApiReply check(RegistryRequest request, Function<Subject, Optional<SubjectVersion>> compared) {
        Subject subject = registry.lookup().subject(request.readableSubject());
        List<String> messages = registry.registrar().check(subject, compared.apply(subject), definition(request));
        Optional<List<String>> shown = request.flag("verbose") ? Optional.of(messages) : Optional.empty();
        return ApiReply.json(200, new CompatibilityData(/* warning= */ Optional.empty(), messages.isEmpty(), shown));
    }

    /** A subject without versions has no latest one, and every schema is compatible with it. */
    private static Optional<SubjectVersion> comparedVersion(RegistryRequest request, Subject subject) {
        return request.version() == SchemaDefinition.LATEST
                ? subject.latest()
                : Optional.of(SubjectReader.version(subject, request.version(), false));
    }

    private SubjectVersion version(RegistryRequest request) {
        String subject = request.readableSubject();
        int number = request.version();
        return SubjectReader.version(registry.lookup().subject(subject), number, request.flag("deleted"));
    }

    private static SchemaDefinition definition(RegistryRequest request) {
        return definition(request, request.body(), request.flag("normalize"));
    }

    private static SchemaDefinition definition(RegistryRequest request, JsonNode body, boolean normalizes) {
        SchemaDefinition definition = SchemaRequestJson.definition(body, normalizes);
        request.permissions().requireReferences(definition);
        return definition;
    }

    private SchemaReplies replies(RegistryRequest request) {
        return new SchemaReplies(registry.lookup(), request);
    }
}
