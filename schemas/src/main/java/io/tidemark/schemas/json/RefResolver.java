package io.tidemark.schemas.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.schemas.format.SchemaPath;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;

/** Checks each part of a JSON Schema and of its references, and finds the target of each {@code $ref} among them. */
final class RefResolver {
    /** The address of a document without {@code $id}. Addresses are only compared. */
    private static final URI UNNAMED = URI.create("tidemark:/");

    /** A document, or a part of one with its own {@code $id}. */
    private record Resource(URI address, JsonNode root, Draft draft, Map<String, JsonNode> anchors) {
        Resource(URI address, JsonNode root, Draft draft) {
            this(address, root, draft, new HashMap<>());
        }
    }

    /**
     * @param targets the target for each part that has a {@code $ref}
     * @param draft that of the schema itself
     * @param otherDrafts the parts of references that have another draft
     */
    record Result(
            IdentityHashMap<JsonNode, JsonNode> targets, Draft draft, IdentityHashMap<JsonNode, Draft> otherDrafts) {}

    /** @param bases what its address can be relative to. The first one that leads to a target counts. */
    private record Ref(JsonNode schema, String keyword, List<Resource> bases, SchemaPath path) {}

    /** By the name of the reference, and by address. */
    private final Map<String, Resource> resources = new HashMap<>();

    private final IdentityHashMap<JsonNode, Resource> visited = new IdentityHashMap<>();
    private final Queue<Ref> unresolved = new ArrayDeque<>();

    private RefResolver() {}

    /** @throws SchemaException if a part is invalid, or a target is missing */
    static Result resolve(JsonNode root, Map<String, JsonNode> references) {
        RefResolver resolver = new RefResolver();
        Resource main = resolver.addDocument(root, UNNAMED, SchemaPath.ROOT, Draft.V7);
        references.forEach((name, document) -> {
            URI address = resolved(main.address(), name).orElse(UNNAMED);
            Resource resource = resolver.addDocument(document, address, SchemaPath.ROOT.child(name), main.draft());
            resolver.resources.put(withoutFragment(name), resource);
        });
        IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
        while (!resolver.unresolved.isEmpty()) {
            Ref ref = resolver.unresolved.remove();
            JsonNode target = resolver.find(ref);
            if (ref.keyword().equals(Keywords.REF)) {
                targets.put(ref.schema(), target);
            }
        }
        IdentityHashMap<JsonNode, Draft> otherDrafts = new IdentityHashMap<>();
        resolver.visited.forEach((part, resource) -> {
            if (resource.draft() != main.draft()) {
                otherDrafts.put(part, resource.draft());
            }
        });
        return new Result(targets, main.draft(), otherDrafts);
    }

    private Resource addDocument(JsonNode document, URI address, SchemaPath path, Draft usual) {
        Resource outer = new Resource(address, document, Draft.of(document, path, usual));
        visit(document, outer, path);
        Resource resource = visited.getOrDefault(document, outer);
        resources.putIfAbsent(address.toString(), resource);
        return resource;
    }

    private void visit(JsonNode schema, Resource outer, SchemaPath path) {
        Keywords.require(schema.isObject() || schema.isBoolean(), path, "a schema: an object, true or false");
        if (schema.isBoolean() || visited.containsKey(schema)) {
            return;
        }
        Resource resource = enter(schema, outer);
        visited.put(schema, resource);
        Keywords.forEachPart(schema, path, (part, at) -> visit(part, resource, at));
        // Up to draft 7, an $id beside a $ref does not count. Many schemas rely on it all the same.
        List<Resource> bases = outer.draft().ignoresKeywordsBesideRef() ? List.of(outer, resource) : List.of(resource);
        for (String keyword : List.of(Keywords.REF, "$dynamicRef", "$recursiveRef")) {
            if (schema.has(keyword)) {
                unresolved.add(new Ref(schema, keyword, bases, path.child(keyword)));
            }
        }
    }

    /** Notes the address and the anchors of a schema. Returns the resource that it belongs to. */
    private Resource enter(JsonNode schema, Resource outer) {
        JsonNode given = schema.has("$id") ? schema.get("$id") : schema.path("id");
        String id = given.isTextual() ? given.asText() : "";
        Resource resource = Optional.of(withoutFragment(id))
                .filter(address -> !address.isEmpty())
                .flatMap(address -> resolved(outer.address(), address))
                .map(address -> new Resource(address, schema, outer.draft()))
                .orElse(outer);
        resources.putIfAbsent(resource.address().toString(), resource);
        Stream.of(
                        fragment(id),
                        schema.path("$anchor").asText(),
                        schema.path("$dynamicAnchor").asText())
                .filter(anchor -> !anchor.isEmpty())
                .forEach(anchor -> resource.anchors().putIfAbsent(anchor, schema));
        return resource;
    }

    private JsonNode find(Ref ref) {
        String text = ref.schema().get(ref.keyword()).asText();
        List<Resource> candidates = ref.bases().stream()
                .flatMap(base -> resourceOf(withoutFragment(text), base).stream())
                .toList();
        if (candidates.isEmpty()) {
            throw missing(
                    ref,
                    "is neither in the schema nor the name of one of its references."
                            + " Tidemark does not fetch URLs. Register that schema, and add a reference to it.");
        }
        String fragment = decoded(fragment(text));
        for (Resource resource : candidates) {
            JsonNode target = fragment.isEmpty() || fragment.startsWith("/")
                    ? resource.root().at(JsonPointer.compile(fragment))
                    : resource.anchors().get(fragment);
            if (target != null && !target.isMissingNode()) {
                // A pointer can lead below an unknown keyword, where nothing has been checked yet.
                visit(target, resource, SchemaPath.ROOT.child(text));
                return target;
            }
        }
        throw missing(ref, "cannot be resolved.");
    }

    private Optional<Resource> resourceOf(String address, Resource user) {
        if (address.isEmpty()) {
            return Optional.of(user);
        }
        return resolved(user.address(), address)
                .map(absolute -> resources.get(absolute.toString()))
                .or(() -> Optional.ofNullable(resources.get(address)));
    }

    private static SchemaException missing(Ref ref, String cause) {
        String text = ref.schema().get(ref.keyword()).asText();
        return SchemaException.badSchema("at " + ref.path() + ": " + SchemaException.quoted(text) + " " + cause);
    }

    private static Optional<URI> resolved(URI base, String address) {
        try {
            URI absolute = base.resolve(new URI(withoutFragment(address)));
            SchemaLimits.checkName(absolute.toString());
            return Optional.of(absolute);
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private static String withoutFragment(String address) {
        return address.split("#", 2)[0];
    }

    private static String fragment(String address) {
        return address.contains("#") ? address.split("#", 2)[1] : "";
    }

    private static String decoded(String fragment) {
        try {
            return URLDecoder.decode(fragment.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException _) {
            return fragment;
        }
    }
}
