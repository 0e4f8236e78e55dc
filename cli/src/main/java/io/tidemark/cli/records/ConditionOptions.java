package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.Condition;
import io.tidemark.api.search.Where;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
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
            description = "only records with exactly this key, given as text, or as JSON if the key has a schema")
    Optional<String> key = Optional.empty();

    @Option(
            names = "--where",
            paramLabel = "CONDITION",
            converter = WhereConverter.class,
            description = "only records whose fields meet this condition, such as city=Oslo, 'url=/api/*' or"
                    + " 'amount>100'. Combine conditions with \"and\" and \"or\"."
                    + " If the option is repeated, a record must meet each one")
    List<Condition.AnyOf> where = new ArrayList<>();

    @Option(
            names = "--where-ignore-case",
            description = "make = in --where case-insensitive. Cannot be combined with != or key=")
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
            description = "the decimal separator of numbers in strings: point for 1,200.5, or comma for 1.200,5")
    Optional<Mark> decimalMark = Optional.empty();

    @Mixin
    ParseOption parse = new ParseOption();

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
                throw new TypeConversionException(
                        e.getMessage() + (text.matches("[^=<>]*") ? ". To search for text, use --grep" : ""));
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
                throw new TypeConversionException("is not a JSON array of patterns. See --help for an example");
            }
        }
    }

    /** Throws if the options do not go together. */
    void check() {
        parse.check();
        if (ignoresCase && where.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "--where-ignore-case requires --where. For --grep, use -i");
        }
        try {
            together().check(decimalMark.equals(Optional.of(Mark.COMMA)));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage());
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
            parameters.putAll(parse.parameters());
        }
        return parameters;
    }

    Optional<String> key() {
        return together().key();
    }

    Stream<Condition> conditions() {
        return together().conditions();
    }

    ArrayNode patterns() {
        return together().patterns();
    }

    private Where together() {
        return new Where(where, ignoresCase, key, filters.patterns());
    }
}
