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
            description = "how to extract fields from values that are not JSON: lambda (AWS Lambda logs),"
                    + " logfmt, access (nginx or Apache access logs), json (a JSON object after any"
                    + " prefix), none, or a pattern. In a pattern such as '<_> job <name> took <ms> ms',"
                    + " <name> captures a field and <_> skips text. Repeat the option to try several"
                    + " formats in order (default: lambda, logfmt, access)")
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
