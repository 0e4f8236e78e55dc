package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.api.logformat.LogFormats;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --parse}, which extracts fields from lines of text. A command includes it as a mixin. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ParseOption {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--parse",
            paramLabel = "FORMAT",
            description = "the format of values that are not JSON: a pattern such as '<_> job <name> took <ms> ms',"
                    + " lambda, logfmt, access, json (after any prefix) or none. Repeat it to try several in order"
                    + " (default: lambda, logfmt, access)")
    List<String> formats = new ArrayList<>();

    void check() {
        try {
            var _ = LogFormats.of(formats);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--parse is invalid: " + e.getMessage());
        }
    }

    /** Returns the parameters of the API for this option; none for the default formats. */
    Map<String, String> parameters() {
        return formats.isEmpty()
                ? Map.of()
                : Map.of("parse", JsonNodeFactory.instance.pojoNode(formats).toString());
    }
}
