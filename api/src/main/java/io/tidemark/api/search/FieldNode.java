package io.tidemark.api.search;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.record.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A value in the tree of {@link Fields}. The tree has only the paths of one query. It keeps arrays and repeated names,
 * because a nested pattern must hold within one element.
 */
sealed interface FieldNode {
    /** Returns the value as JSON. An object or array has its JSON only if a path of the query ends at it. */
    String json();

    /** Returns a string as JSON. */
    static String quoted(String text) {
        StringBuilder json = new StringBuilder(text.length() + 2).append('"');
        JsonStringEncoder.getInstance().quoteAsString(text, json);
        return json.append('"').toString();
    }

    /** Returns the JSON of a field's values. Several, as of a repeated name or of {@code items.sku}, are an array. */
    static String joined(List<String> values) {
        return values.size() == 1 ? values.getFirst() : "[" + String.join(",", values) + "]";
    }

    /** A string, a number, a boolean or null. */
    record Scalar(String text, Kind kind, ValueType type) implements FieldNode {
        enum Kind {
            /** A number, a boolean or null. */
            LITERAL,
            STRING,
            /** The bare NaN or Infinity of Python's JSON. */
            NOT_FINITE,
            /** A string from a log line, which cannot show whether it is meant as a number. */
            UNTYPED
        }

        boolean isNull() {
            return kind == Kind.LITERAL && text.equals("null");
        }

        @Override
        public String json() {
            return kind == Kind.STRING || kind == Kind.UNTYPED ? quoted(text) : text;
        }
    }

    /**
     * An object, or the fields of a log line.
     *
     * @param meaning what the schema says that the object stands for: the branch of a union, or a number or time
     */
    record Struct(List<Member> members, ValueType type, Bytes source, Optional<FieldNode> meaning)
            implements FieldNode {
        static Struct ofLine(List<Member> members) {
            return new Struct(members, ValueType.ANY, Bytes.EMPTY, Optional.empty());
        }

        /** Returns the fields of a log line that begin with this name and a dot, as if they were an object in it. */
        Optional<Struct> lineFieldsIn(String name) {
            List<Member> inner = new ArrayList<>(0);
            for (int i = 0; i < members.size(); i++) {
                Member member = members.get(i);
                boolean isOfLine = member.value() instanceof Scalar scalar && scalar.kind() == Scalar.Kind.UNTYPED;
                if (isOfLine && member.name().startsWith(name + ".")) {
                    inner.add(new Member(member.name().substring(name.length() + 1), member.value(), member.isShown()));
                }
            }
            return inner.isEmpty() ? Optional.empty() : Optional.of(ofLine(inner));
        }

        @Override
        public String json() {
            return source.utf8();
        }
    }

    /** @param size the number of all elements, also of those that no path needs */
    record Array(List<FieldNode> elements, int size, ValueType type, Bytes source) implements FieldNode {
        @Override
        public String json() {
            return source.utf8();
        }
    }

    /** @param isShown false for a field that the JSON leaves out because it has its default value, as in Protobuf */
    record Member(String name, FieldNode value, boolean isShown) implements Fields.Occurrence {
        /**
         * Returns where a path continues after this name, or -1 if the path does not have it at this index. At the end
         * of the path, the result is above its length.
         */
        int after(String path, int from) {
            int end = from + name.length();
            boolean isOnPath = path.startsWith(name, from) && (end == path.length() || path.charAt(end) == '.');
            return isOnPath ? end + 1 : -1;
        }
    }
}
