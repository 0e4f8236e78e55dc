package io.tidemark.client;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the members of each {@code Map.of} and {@code Set.of}, whose order differs in each run of the JVM. It sorts the
 * written text, so the members need not be comparable, and Jackson's annotations still apply.
 */
final class FixedOrder extends JsonGeneratorDelegate {
    private static final List<Class<?>> SHUFFLED =
            List.of(Map.of().getClass(), Set.of().getClass(), Set.of(1).getClass());

    private final StringBuffer text;

    /** Where the members of each open collection of these classes begin, by its depth. */
    private final Map<Integer, Integer> starts = new HashMap<>();

    /** @param text what the generator writes to */
    FixedOrder(JsonGenerator generator, StringBuffer text) {
        super(generator, /* delegateCopyMethods= */ false);
        this.text = text;
    }

    @Override
    public void writeStartObject(@Nullable Object value) throws IOException {
        super.writeStartObject(value);
        begin(value);
    }

    @Override
    public void writeStartArray(@Nullable Object value, int size) throws IOException {
        super.writeStartArray(value, size);
        begin(value);
    }

    @Override
    public void writeEndObject() throws IOException {
        end();
        super.writeEndObject();
    }

    @Override
    public void writeEndArray() throws IOException {
        end();
        super.writeEndArray();
    }

    private void begin(@Nullable Object value) throws IOException {
        if (value != null && SHUFFLED.contains(value.getClass())) {
            flush();
            starts.put(getOutputContext().getNestingDepth(), text.length());
        }
    }

    private void end() throws IOException {
        Integer start = starts.remove(getOutputContext().getNestingDepth());
        if (start != null) {
            flush();
            text.replace(start, text.length(), sorted(text.substring(start)));
        }
    }

    private static String sorted(String json) {
        List<String> members = new ArrayList<>();
        int start = 0;
        int depth = 0;
        boolean isInString = false;
        for (int i = 0; i < json.length(); i += json.charAt(i) == '\\' ? 2 : 1) {
            char next = json.charAt(i);
            isInString ^= next == '"';
            if (isInString) {
                continue;
            }
            if (next == '{' || next == '[') {
                depth++;
            } else if (next == '}' || next == ']') {
                depth--;
            } else if (next == ',' && depth == 0) {
                members.add(json.substring(start, i));
                start = i + 1;
            }
        }
        members.add(json.substring(start));
        Collections.sort(members);
        return String.join(",", members);
    }
}
