package io.tidemark.api.search;

import io.tidemark.api.logformat.LogFormats;
import io.tidemark.api.search.FieldNode.Array;
import io.tidemark.api.search.FieldNode.Member;
import io.tidemark.api.search.FieldNode.Struct;
import io.tidemark.api.search.Fields.Header;
import io.tidemark.api.search.Fields.Part;
import io.tidemark.common.Bytes;
import io.tidemark.record.StoredRecord;
import io.tidemark.schemas.record.RecordDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** The parameter {@code fields} of a read: the fields that each record comes with. Thread-safe. */
public final class FieldSelection {
    public static final Bytes UNREADABLE = Bytes.utf8("null");

    private static final String ALL_LEAVES = "*";
    private static final int MAX_FIELDS = 200;

    /** Each leaf repeats the names of the objects around it, so deep JSON would need quadratic memory. */
    private static final int MAX_NAME_CHARS = 200;

    /** Limits the leaves, so that they still fit into a page together with their record. */
    private static final int MAX_CHARS_OF_LEAVES = 100_000;

    /** Extraction stops at this size, because the record is then too large for any page anyway. */
    private static final int MAX_CHARS = 8 << 20;

    private static final Pattern INDENTATION = Pattern.compile("[\\r\\n\\t]\\s*");

    /** The path of each name. */
    private final Map<String, String> paths = new LinkedHashMap<>();

    private final boolean hasAllLeaves;
    private final FieldScanner scanner;

    /**
     * @param names field names in the syntax of conditions, or {@code *}
     * @throws IllegalArgumentException if there are too many, or one is empty or too long
     */
    public FieldSelection(List<String> names, LogFormats formats) {
        if (names.size() > MAX_FIELDS + 1
                || names.stream().anyMatch(name -> name.isEmpty() || name.length() > MAX_NAME_CHARS)) {
            throw new IllegalArgumentException(
                    "can have at most " + MAX_FIELDS + " names, each with 1 to " + MAX_NAME_CHARS + " characters");
        }
        names.stream()
                .filter(name -> !name.equals(ALL_LEAVES))
                .forEach(name -> paths.put(name, Condition.fullPath(name)));
        this.hasAllLeaves = names.contains(ALL_LEAVES);
        this.scanner = FieldScanner.forRead(hasAllLeaves ? PathNode.EVERYTHING : PathNode.of(paths.values()), formats);
    }

    /** Returns an object with the JSON of each field as a string, so that no parser loses a digit. */
    public Bytes of(StoredRecord record, RecordDecoder decoder) {
        try (Fields fields = scanner.scan(record, decoder)) {
            return of(fields);
        } catch (TooCostlyException _) {
            return UNREADABLE;
        }
    }

    /**
     * Returns the JSON of each named field in the order of the names, or an empty string if the record lacks the field.
     *
     * @param record a record whose key and value have no schema, or have been replaced by their JSON
     */
    public List<String> valuesOfDecoded(StoredRecord record) {
        try (Fields fields = scanner.scanDecoded(record)) {
            List<String> found = new ArrayList<>(paths.size());
            for (String path : paths.values()) {
                List<String> values = valuesAt(fields, fields.meant(path));
                found.add(values.isEmpty() ? "" : FieldNode.joined(values));
            }
            return found;
        } catch (TooCostlyException _) {
            return Collections.nCopies(paths.size(), "");
        }
    }

    private Bytes of(Fields fields) {
        Map<String, List<String>> found = new LinkedHashMap<>();
        if (hasAllLeaves) {
            new Leaves(found).addAll(fields);
        }
        addNamed(fields, found);
        boolean hasOnlyText =
                fields.value().isPresent() && fields.value().get().tree().isEmpty();
        return found.isEmpty() && hasOnlyText ? UNREADABLE : write(found);
    }

    private void addNamed(Fields fields, Map<String, List<String>> found) {
        long chars = 0;
        for (Map.Entry<String, String> field : paths.entrySet()) {
            List<String> values = valuesAt(fields, fields.meant(field.getValue()));
            if (!values.isEmpty() && chars <= MAX_CHARS) {
                found.put(field.getKey(), values);
                for (int i = 0; i < values.size(); i++) {
                    chars += values.get(i).length();
                }
            }
        }
    }

    private static List<String> valuesAt(Fields fields, String path) {
        List<? extends Fields.Occurrence> found = fields.find(path).values();
        List<String> values = new ArrayList<>(found.size());
        for (int i = 0; i < found.size(); i++) {
            switch (found.get(i)) {
                case Member member when member.isShown() -> values.add(json(member.value()));
                case Member _ -> {}
                case Part whole -> values.add(asString(whole));
                case Header header -> values.add(json(header));
            }
        }
        return values;
    }

    private static String json(Header header) {
        return header.value().map(FieldSelection::asString).orElse("null");
    }

    private static String json(FieldNode node) {
        return node instanceof FieldNode.Scalar
                ? node.json()
                : INDENTATION.matcher(node.json()).replaceAll("");
    }

    private static String asString(Part part) {
        return FieldNode.quoted(part.text().orElseGet(part::textOrBase64));
    }

    private static Bytes write(Map<String, List<String>> found) {
        StringJoiner json = new StringJoiner(",", "{", "}");
        found.forEach(
                (name, values) -> json.add(FieldNode.quoted(name) + ":" + FieldNode.quoted(FieldNode.joined(values))));
        return Bytes.utf8(json.toString());
    }

    /** Collects the leaves of one record in its order, as far as they fit. An array is a leaf, and has leaves too. */
    private static final class Leaves {
        private final Map<String, List<String>> found;
        private long chars;

        Leaves(Map<String, List<String>> found) {
            this.found = found;
        }

        void addAll(Fields fields) {
            fields.value().flatMap(Part::tree).ifPresent(tree -> addInside("value", tree));
            fields.key().flatMap(Part::tree).ifPresent(tree -> addInside("key", tree));
            fields.headers().forEach(header -> add(EventFilter.HEADERS + "." + header.name(), json(header)));
        }

        private void addInside(String path, FieldNode node) {
            switch (node) {
                case Array array -> array.elements().forEach(element -> addInside(path, element));
                case Struct struct -> struct.members().forEach(member -> addMember(path, member));
                case FieldNode.Scalar _ -> {}
            }
        }

        private void addMember(String outer, Member member) {
            if (outer.length() + 1 + member.name().length() > MAX_NAME_CHARS) {
                return;
            }
            String path = outer + "." + member.name();
            if (!(member.value() instanceof Struct struct) || struct.members().isEmpty()) {
                add(path, json(member.value()));
            }
            addInside(path, member.value());
        }

        private void add(String path, String json) {
            if (chars + json.length() > MAX_CHARS_OF_LEAVES) {
                return;
            }
            String name = Condition.nameOf(path);
            if (found.size() < MAX_FIELDS || found.containsKey(name)) {
                found.computeIfAbsent(name, _ -> new ArrayList<>(1)).add(json);
                chars += json.length();
            }
        }
    }
}
