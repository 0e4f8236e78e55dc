package io.tidemark;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What the main code of each module may use. Reads the full names of types in the sources, because the other modules
 * are not compiled yet when the tests of storage run.
 */
final class ModuleRules {
    private static final Pattern TYPE = Pattern.compile("\\b(?:[a-z][a-z0-9]*+\\.)++[A-Z]\\w*");

    private static final String LAMBDA = "com.amazonaws software.amazon.awssdk.services.lambda io.tidemark.functions";
    private static final String QUARKUS = "io.quarkus jakarta";
    private static final String VERTX = "io.vertx io.netty";
    private static final String COMMAND_LINE = "picocli io.tidemark.cli";
    private static final String LOG_ITSELF =
            "io.tidemark.TidemarkServices io.tidemark.Log io.tidemark.Consumers io.tidemark.Operations"
                    + " io.tidemark.store io.tidemark.server io.tidemark.testing io.tidemark.lake"
                    + " software.amazon.awssdk.services";
    private static final String BEYOND_INPUT = "io.tidemark.cli.client io.tidemark.cli.load io.tidemark.cli.manage"
            + " io.tidemark.cli.records io.tidemark.cli.schemas";

    /** The packages and types that the files below a folder must not use. The folder is a regular expression. */
    private static final Map<String, List<String>> FORBIDDEN = Map.of(
            "storage/src/main/", packages(LAMBDA, QUARKUS, VERTX, COMMAND_LINE),
            "schemas/src/main/", packages(LAMBDA, QUARKUS, VERTX, COMMAND_LINE, "software.amazon"),
            "api/src/main/", packages(LAMBDA, QUARKUS, VERTX, COMMAND_LINE, "software.amazon.awssdk"),
            "functions/src/main/", packages(VERTX, COMMAND_LINE, "io.tidemark.server"),
            "cli/src/main/", packages(LAMBDA, QUARKUS),
            "cli/src/main/java/io/tidemark/cli/input/", packages(BEYOND_INPUT),
            "cli/src/main/java/io/tidemark/cli/(input|client|records|load|manage|schemas|check)/",
                    packages(VERTX, LOG_ITSELF),
            "server/src/main/", packages(LAMBDA, QUARKUS, COMMAND_LINE, "io.tidemark.client"),
            "benchmarks/src/main/", packages(LAMBDA, QUARKUS));

    /** Only a text in an answer: the server reports a failure under the name that it has on Lambda. */
    private static final String ERROR_TYPE = "server/src/main/java/io/tidemark/server/http/LambdaInvokeApi.java uses"
            + " io.tidemark.functions.MaintenanceFailedException";

    private ModuleRules() {}

    /** Returns each use of a forbidden type. The argument has the text of each file, by its path. */
    static List<String> violations(Map<String, String> sources) {
        List<String> violations = new ArrayList<>();
        sources.forEach((path, source) -> FORBIDDEN.forEach((folder, packages) -> {
            if (path.matches(folder + ".*")) {
                typesIn(source).stream()
                        .filter(type -> packages.stream().anyMatch(name -> (type + ".").startsWith(name + ".")))
                        .forEach(type -> violations.add(path + " uses " + type));
            }
        }));
        violations.remove(ERROR_TYPE);
        return violations;
    }

    private static List<String> typesIn(String source) {
        return TYPE.matcher(source).results().map(MatchResult::group).distinct().toList();
    }

    private static List<String> packages(String... groups) {
        return List.of(String.join(" ", groups).split(" "));
    }
}
