package io.tidemark.schemas.json;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the schemas that apply to a property of an object. Used by one thread. */
final class PropertySchemas {
    static final String DECLARED = "properties";
    static final String BY_PATTERN = "patternProperties";
    static final String OTHERS = "additionalProperties";

    /** Longer patterns and names are not tried. They could take too long. */
    private static final int MAX_CHARS = 200;

    /** Nor are patterns with counts, or with the flag i: RE2/J never finds the other case of some letters. */
    private static final Pattern COSTLY = Pattern.compile("\\{|\\(\\?[msU]*i");

    private final ComparisonBudget budget;

    PropertySchemas(ComparisonBudget budget) {
        this.budget = budget;
    }

    /** Returns the property's values in a writer's objects. */
    Values written(Values objects, String name) {
        return Values.ANY.and(
                objects.parts().stream()
                        .flatMap(object -> schemasFor(object, name, /* ifUnsure= */ false).stream())
                        .toList(),
                budget);
    }

    /** Returns all schemas that a reader may apply to the property. */
    List<Part> demanded(Part object, String name) {
        return schemasFor(object, name, /* ifUnsure= */ true);
    }

    private List<Part> schemasFor(Part object, String name, boolean ifUnsure) {
        List<Part> schemas = new ArrayList<>();
        boolean isOther = !object.value(DECLARED).has(name);
        if (!isOther) {
            schemas.add(object.inner(object.value(DECLARED).get(name)));
        }
        for (String pattern : object.names(BY_PATTERN)) {
            Optional<Boolean> matches = matches(pattern, name);
            if (matches.orElse(ifUnsure)) {
                schemas.add(object.inner(object.value(BY_PATTERN).get(pattern)));
            }
            isOther &= !matches.orElse(!ifUnsure);
        }
        if (isOther) {
            schemas.add(object.inner(object.value(OTHERS)));
        }
        return schemas;
    }

    private Optional<Boolean> matches(String pattern, String name) {
        budget.spend(1 + Math.min(MAX_CHARS, pattern.length() + name.length()));
        if (pattern.length() > MAX_CHARS
                || name.length() > MAX_CHARS
                || COSTLY.matcher(pattern).find()) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    Pattern.compile(PatternSyntax.toRe2(pattern)).matcher(name).find());
        } catch (PatternSyntaxException _) {
            return Optional.empty();
        }
    }
}
