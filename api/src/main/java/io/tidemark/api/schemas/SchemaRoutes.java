package io.tidemark.api.schemas;

import static java.util.Map.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.schemas.registry.SubjectNames;
import io.tidemark.schemas.registry.SubjectReader;
import io.tidemark.wire.ContextAndId;
import io.tidemark.wire.RegistryId;
import io.tidemark.wire.VersionName;
import io.tidemark.wire.WireJson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Handles the routes below {@code /schemas}, and those that clients call for features that this registry lacks. */
record SchemaRoutes(SchemaRegistry registry, String clusterId) {
    Map<String, Function<RegistryRequest, ApiReply>> byId() {
        return Map.ofEntries(
                entry("listSchemas", this::listSchemas),
                entry(
                        "listSchemaTypes",
                        request -> replies(request)
                                .list(Stream.of(SchemaType.values()), type -> TextNode.valueOf(type.name()))),
                entry(
                        "getSchema",
                        request -> ApiReply.json(200, replies(request).schema(withId(request)))),
                entry("getSchemaText", request -> replies(request).bare(withId(request))),
                entry("listSubjectsOfSchema", this::listSubjects),
                entry(
                        "listVersionsOfSchema",
                        request -> replies(request).list(uses(request), SchemaRoutes::nameAndNumber)),
                entry(
                        "getSchemaByGuid",
                        request -> ApiReply.json(200, replies(request).schema(withGuid(request)))),
                entry(
                        "listIdsOfGuid",
                        request -> replies(request).list(Stream.of(withGuid(request)), SchemaRoutes::contextAndId)),
                entry("getRegistryId", _ -> ApiReply.json(200, registryId())),
                entry("listContexts", request -> replies(request).list(Stream.of("."), TextNode::valueOf)),
                entry("listAssociations", _ -> ApiReply.json(200, JsonNodeFactory.instance.arrayNode())));
    }

    private ApiReply listSubjects(RegistryRequest request) {
        return replies(request)
                .list(uses(request).map(SubjectReader.Entry::subject).distinct(), TextNode::valueOf);
    }

    private static JsonNode contextAndId(StoredSchema schema) {
        return WireJson.tree(new ContextAndId(".", schema.id()));
    }

    private RegistryId registryId() {
        Map<String, String> clusters =
                new TreeMap<>(Map.of("kafka-cluster", clusterId, "schema-registry-cluster", "schema-registry"));
        return new RegistryId("", new RegistryId.Scope(List.of(), clusters));
    }

    private ApiReply listSchemas(RegistryRequest request) {
        Stream<SubjectReader.Entry> entries = registry.subjects()
                .withPrefix(request.text("subjectPrefix"))
                .filter(subject -> request.permissions().maySee(subject.name()))
                .flatMap(subject -> {
                    List<SubjectVersion> versions = subject.versions(request.flag("deleted"));
                    return versions.stream()
                            .skip(request.flag("latestOnly") ? Math.max(0, versions.size() - 1) : 0)
                            .map(version -> new SubjectReader.Entry(subject.name(), version));
                });
        SchemaReplies replies = replies(request);
        return replies.list(entries, entry -> WireJson.tree(replies.version(entry.subject(), entry.version())));
    }

    private Stream<SubjectReader.Entry> uses(RegistryRequest request) {
        int id = withId(request).id();
        return registry.subjects()
                .entries(request.flag("deleted"))
                .filter(entry ->
                        entry.version().id() == id && request.permissions().maySee(entry.subject()));
    }

    private static JsonNode nameAndNumber(SubjectReader.Entry entry) {
        return WireJson.tree(new VersionName(entry.subject(), entry.version().number()));
    }

    private StoredSchema withId(RegistryRequest request) {
        // In another context, the same id is another schema. The default context is written ":.:".
        if (request.text("subject").matches("(?s):\\.[^:].*")) {
            SubjectNames.check(request.text("subject"));
        }
        String id = request.variable("id");
        return RegistryRequest.positive(id).flatMap(registry.lookup()::stored).orElseThrow(() -> missing("id", id));
    }

    /** A schema can have several GUIDs after an import. The answer has the one that was asked for. */
    private StoredSchema withGuid(RegistryRequest request) {
        String text = request.variable("guid");
        return RegistryRequest.guid(text)
                .flatMap(guid -> registry.lookup()
                        .idOf(guid)
                        .map(id -> new StoredSchema(
                                id, guid, registry.lookup().existing(id).content())))
                .orElseThrow(() -> missing("GUID", text));
    }

    private static SchemaException missing(String key, String value) {
        return SchemaError.NO_SCHEMA.exception(
                "There is no schema with the " + key + " " + SchemaException.quoted(value) + ".");
    }

    private SchemaReplies replies(RegistryRequest request) {
        return new SchemaReplies(registry.lookup(), request);
    }
}
