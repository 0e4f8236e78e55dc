package io.tidemark.cli.records;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option that limits how many splits a command reads at once. A command includes it as a mixin. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ParallelOption {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec;

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description = "the maximum number of concurrent requests for a large range (default: as many as the"
                    + " API allows)")
    int requests = Integer.MAX_VALUE;

    void check() {
        if (requests < 1) {
            throw new ParameterException(spec.commandLine(), "--parallel must be 1 or more");
        }
    }
}
