package io.tidemark.schemas.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A union of a JSON Schema. Its branches have no names, and its values do not say to which they belong. So this class
 * names them, and finds a value's branch: by its type, and if several have that, by validation.
 */
final class JsonChoice implements Shape.Selector {
    /** A table stores them for each branch. */
    private static final int MAX_TRAITS = 6;

    /** @param type as JSON Schema spells it; empty for any */
    record Branch(JsonNode member, String type, Shape shape) {}

    interface Validator {
        /** @param onEnd is told the number of steps */
        boolean accepts(JsonNode member, JsonNode value, LongConsumer onEnd);
    }

    private record Named(String name, Branch branch, Set<String> properties) {}

    private final List<Branch> branches;
    private final Validator validator;

    /** Naming reads the properties of each branch, which can be unions again. So it waits until it is needed. */
    private volatile List<Named> named = List.of();

    private JsonChoice(List<Branch> branches, Validator validator) {
        this.branches = branches;
        this.validator = validator;
    }

    static Shape of(List<Branch> branches, Validator validator) {
        JsonChoice choice = new JsonChoice(branches, validator);
        return new Shape.Choice(choice::shapes, Optional.of(choice));
    }

    private Map<String, Shape> shapes() {
        Map<String, Shape> shapes = new LinkedHashMap<>();
        named().forEach(each -> shapes.putIfAbsent(each.name(), each.branch().shape()));
        return shapes;
    }

    private List<Named> named() {
        if (named.isEmpty()) {
            named = name();
        }
        return named;
    }

    private List<Named> name() {
        List<Set<String>> properties = branches.stream()
                .map(branch -> branch.shape() instanceof Shape.Struct struct
                        ? struct.fields().get().keySet()
                        : Set.<String>of())
                .toList();
        Map<String, Long> propertyUses = count(properties.stream().flatMap(Set::stream));
        Map<String, Long> nameUses = count(branches.stream()
                .flatMap(branch ->
                        branch.shape() instanceof Shape.Struct struct ? struct.names().stream() : Stream.of()));
        List<List<String>> traits = IntStream.range(0, branches.size())
                .mapToObj(i -> traitsOf(branches.get(i), properties.get(i), propertyUses))
                .toList();
        Map<String, Long> traitUses = count(traits.stream().flatMap(List::stream));
        // Formats are not validated, so they cannot tell strings apart.
        boolean hasMixedStrings = ofType("string").map(Branch::shape).distinct().count() > 1;
        Map<String, Shape> taken = new HashMap<>();
        List<Named> result = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++) {
            Branch branch = branches.get(i);
            Shape shape = hasMixedStrings && branch.type().equals("string") ? Shape.Scalar.STRING : branch.shape();
            String name = branch.type();
            if (shape instanceof Shape.Struct struct) {
                List<String> names = unique(struct.names().stream(), nameUses).toList();
                List<String> ids = names.isEmpty()
                        ? unique(traits.get(i).stream(), traitUses)
                                .limit(MAX_TRAITS)
                                .toList()
                        : names;
                shape = new Shape.Struct(struct.sources(), ids, struct.fields());
                name = Stream.concat(
                                names.stream(),
                                unique(properties.get(i).stream(), propertyUses).map(property -> "with_" + property))
                        .findFirst()
                        .orElse("option_" + (i + 1));
            }
            while (taken.containsKey(name) && !shape.equals(taken.get(name))) {
                name += "_" + (i + 1);
            }
            taken.put(name, shape);
            result.add(new Named(name, new Branch(branch.member(), branch.type(), shape), properties.get(i)));
        }
        return result;
    }

    /** Returns what can find an object without a name again in another version of its union, the surest first. */
    private static List<String> traitsOf(Branch branch, Set<String> properties, Map<String, Long> propertyUses) {
        List<String> required = branch.member()
                .path("required")
                .valueStream()
                .map(JsonNode::asText)
                .sorted()
                .toList();
        // Many branches can share long names. Java specifies these hash codes, so a table can store them.
        List<String> traits = new ArrayList<>(
                List.of("has " + properties.stream().sorted().toList().hashCode()));
        if (!required.isEmpty()) {
            traits.add("requires " + required.hashCode());
        }
        unique(properties.stream(), propertyUses).forEach(property -> traits.add("with_" + property));
        return traits;
    }

    private Stream<Branch> ofType(String type) {
        return branches.stream().filter(branch -> branch.type().equals(type));
    }

    private static Map<String, Long> count(Stream<String> names) {
        return names.collect(groupingBy(name -> name, counting()));
    }

    private static Stream<String> unique(Stream<String> names, Map<String, Long> uses) {
        return names.filter(name -> uses.getOrDefault(name, 0L) == 1);
    }

    @Override
    public String branchOf(String json, AtomicLong stepsLeft) {
        String type = typeOf(json);
        List<Named> candidates = named().stream()
                .filter(each -> each.branch().type().equals(type)
                        || each.branch().type().isEmpty())
                .toList();
        if (candidates.stream().map(Named::name).distinct().count() == 1) {
            return candidates.get(0).name();
        }
        AtomicReference<Optional<Named>> found = new AtomicReference<>(Optional.empty());
        JsonValues.withTree(json.getBytes(UTF_8), value -> found.set(select(candidates, value, stepsLeft)));
        return found.get()
                .orElseThrow(() -> new MisfitException("matches no branch of its union"))
                .name();
    }

    /** Several members of an anyOf can fit. The one that declares most of the value's properties loses the least. */
    private Optional<Named> select(List<Named> candidates, JsonNode value, AtomicLong stepsLeft) {
        Map<String, Long> declared = new HashMap<>();
        for (Named each : candidates) {
            spend(stepsLeft, 1 + each.properties().size());
            declared.put(
                    each.name(), each.properties().stream().filter(value::has).count());
        }
        return candidates.stream()
                .sorted(Comparator.comparingLong(each -> -declared.getOrDefault(each.name(), 0L)))
                .filter(each -> validator.accepts(each.branch().member(), value, steps -> spend(stepsLeft, steps)))
                .findFirst();
    }

    private static void spend(AtomicLong stepsLeft, long steps) {
        if (stepsLeft.addAndGet(-steps) < 0) {
            throw MisfitException.costly("resolving the record's unions takes too many steps");
        }
    }

    private String typeOf(String json) {
        return switch (json.charAt(0)) {
            case '{' -> "object";
            case '[' -> "array";
            case '"' -> "string";
            case 't', 'f' -> "boolean";
            default -> {
                boolean isWhole = json.chars().allMatch(each -> each == '-' || Character.isDigit(each));
                boolean isInteger = isWhole
                        ? ofType("integer").findAny().isPresent()
                        : ofType("number").findAny().isEmpty();
                yield isInteger ? "integer" : "number";
            }
        };
    }
}
