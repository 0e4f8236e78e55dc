package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.api.delivery.Comparison;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.cli.client.ApiRefusal;
import io.tidemark.cli.client.Terminal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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
            converter = Condition.Converter.class,
            description = "only records whose JSON meets this, such as city=Oslo, user.id!=7 or 'sum>100'."
                    + " Repeat it, or write and, for more conditions")
    List<Condition.All> where = new ArrayList<>();

    @Option(
            names = "--filters",
            paramLabel = "JSON",
            converter = Filters.Converter.class,
            description = "only records that match one of these patterns, as in a subscription, such as"
                    + " '[{\"value\":{\"city\":[\"Oslo\"]}}]'")
    Filters filters = new Filters(JsonNodeFactory.instance.arrayNode());

    private volatile boolean apiCompares = true;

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

    void warnOfMistakes() {
        conditions()
                .flatMap(condition -> condition.warning().stream())
                .forEach(warning -> spec.commandLine().getErr().println("tidemark: " + Terminal.safe(warning)));
    }

    /** Returns the parameters of the API for these options; none if they select all records. */
    Map<String, String> parameters() {
        Map<String, String> parameters = new LinkedHashMap<>();
        key().ifPresent(wanted -> parameters.put("key", wanted));
        ArrayNode all = patterns();
        if (!all.isEmpty()) {
            parameters.put("filters", StrictJsonMapper.text(all));
        }
        return parameters;
    }

    /** As on the web page, the condition {@code key=…} stands for {@code --key}. */
    Optional<String> key() {
        return key.or(() -> keyCondition().map(Condition::text));
    }

    private Optional<Condition> keyCondition() {
        return conditions()
                .filter(condition -> key.isEmpty()
                        && condition.path().equals("key")
                        && condition.operator().equals("="))
                .findFirst();
    }

    private Stream<Condition> conditions() {
        return where.stream().flatMap(option -> option.conditions().stream());
    }

    ArrayNode patterns() {
        List<Condition> others = new ArrayList<>(conditions().toList());
        keyCondition().ifPresent(others::remove);
        ArrayNode all = filters.patterns();
        for (Condition condition : others) {
            all = condition.and(all, others, apiCompares);
        }
        return all;
    }

    /** Makes a request with the {@link #parameters}. Repeats it with others if the API is of 0.6.0. */
    <T> T call(Function<Map<String, String>, T> request) {
        try {
            return request.apply(parameters());
        } catch (ApiRefusal e) {
            boolean isUnknown = String.valueOf(e.getMessage()).contains("Unrecognized match type " + Comparison.NAME);
            if (!isUnknown || !apiCompares || where.isEmpty()) {
                throw e;
            }
            apiCompares = false;
            spec.commandLine()
                    .getErr()
                    .println("tidemark: the API is of an older release, so --where can miss records: it compares no"
                            + " text as a number or a time, and does not see the zeros of Protobuf");
            return request.apply(parameters());
        }
    }
}
