package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.EventFilter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The options that select records by their key and their fields. A command includes them as a mixin. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ConditionOptions {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "only records with exactly this key: its text, or its JSON if it has a schema")
    Optional<String> key = Optional.empty();

    @Option(
            names = "--where",
            paramLabel = "CONDITION",
            converter = WhereConverter.class,
            description = "only records whose JSON meets this, such as city=Oslo, user.id!=7 or 'sum>100'."
                    + " Join conditions with \"and\" and \"or\". A record must meet each --where")
    List<Condition.AnyOf> where = new ArrayList<>();

    @Option(
            names = "--where-ignore-case",
            description =
                    "= in --where takes capital and small letters as equal. It goes neither with != nor with key=")
    boolean ignoresCase;

    @Option(
            names = "--filters",
            paramLabel = "JSON",
            converter = Filters.Converter.class,
            description = "only records that match one of these patterns, as in a subscription, such as"
                    + " '[{\"value\":{\"city\":[\"Oslo\"]}}]'")
    Filters filters = new Filters(JsonNodeFactory.instance.arrayNode());

    @Option(
            names = "--decimal-mark",
            paramLabel = "point|comma",
            description = "how the records write numbers in texts: point for 1,200.5, or comma for 1.200,5")
    Optional<Mark> decimalMark = Optional.empty();

    enum Mark {
        POINT,
        COMMA
    }

    /** Reads the value of {@code --where}. */
    static final class WhereConverter implements ITypeConverter<Condition.AnyOf> {
        @Override
        public Condition.AnyOf convert(String text) {
            try {
                return Condition.parse(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /** The value of {@code --filters}. */
    record Filters(ArrayNode patterns) {
        /** Reads the value of an option. */
        static final class Converter implements ITypeConverter<Filters> {
            @Override
            public Filters convert(String text) {
                if (StrictJsonMapper.isJson(text, 0) && StrictJsonMapper.read(text) instanceof ArrayNode patterns) {
                    return new Filters(patterns);
                }
                throw new TypeConversionException("is not a list of patterns in JSON. The help has an example");
            }
        }
    }

    /** Throws if the options do not go together. */
    void check() {
        if (ignoresCase && conditions().anyMatch(Condition::needsCase)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--where-ignore-case goes neither with != nor with key=. Leave it out, and name each spelling; --key finds an exact key");
        }
        if (ignoresCase && where.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--where-ignore-case needs --where. For --grep, use -i");
        }
        if (decimalMark.equals(Optional.of(Mark.COMMA))
                && conditions().anyMatch(condition -> condition.typed().matches("-?[1-9]\\d{0,2}\\.\\d{3}"))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "in a condition, a point is always the decimal mark. Write thousands as 1200, and a fraction as 1.2 or 1.2000");
        }
    }

    /** Returns the parameters of the API for these options; none if they select all records. */
    Map<String, String> parameters() {
        Map<String, String> parameters = new LinkedHashMap<>();
        key().ifPresent(wanted -> parameters.put("key", wanted));
        ArrayNode all = patterns();
        if (!all.isEmpty()) {
            parameters.put("filters", StrictJsonMapper.text(all));
            decimalMark.ifPresent(
                    mark -> parameters.put("decimal_mark", mark.name().toLowerCase(Locale.ROOT)));
        }
        return parameters;
    }

    /** As on the web page, the condition {@code key=…} stands for {@code --key}. */
    Optional<String> key() {
        return key.or(() -> keyCondition().map(Condition::text));
    }

    private Optional<Condition> keyCondition() {
        return conditions()
                .filter(condition -> key.isEmpty() && condition.isKey())
                .findFirst();
    }

    Stream<Condition> conditions() {
        return where.stream().flatMap(option -> option.alternatives().stream()).flatMap(List::stream);
    }

    ArrayNode patterns() {
        List<Condition> common = new ArrayList<>();
        where.stream()
                .filter(option -> option.alternatives().size() == 1)
                .forEach(option -> common.addAll(option.alternatives().get(0)));
        keyCondition().ifPresent(common::remove);
        ArrayNode all = filters.patterns();
        for (Condition.AnyOf option : where) {
            all = option.alternatives().size() == 1 ? all : anyOf(option.alternatives(), common, all);
        }
        return allOf(common, all);
    }

    /** A pattern has only one {@code $or}, so each alternative repeats the filters that must match too. */
    private ArrayNode anyOf(List<List<Condition>> alternatives, List<Condition> common, ArrayNode inner) {
        if ((long) StrictJsonMapper.text(inner).length() * alternatives.size() > EventFilter.MAX_CHARS) {
            throw new ParameterException(
                    spec.commandLine(), "the alternatives have too many combinations for one search. Use fewer");
        }
        ArrayNode patterns = JsonNodeFactory.instance.arrayNode();
        ArrayNode any = patterns.addObject().putArray("$or");
        for (List<Condition> own : alternatives) {
            Stream<Condition> bounds =
                    common.stream().filter(bound -> own.stream().anyMatch(bound::isOpposite));
            any.addAll(allOf(Stream.concat(own.stream(), bounds).toList(), inner));
        }
        return patterns;
    }

    private ArrayNode allOf(List<Condition> conditions, ArrayNode inner) {
        ArrayNode all = inner;
        for (Condition condition : conditions) {
            all = condition.and(all, conditions, ignoresCase);
        }
        return all;
    }
}
