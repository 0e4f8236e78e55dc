package io.tidemark.cli.storage;

import io.tidemark.server.StorageBackend;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The options that say where the data is. Each command that opens the stores has them as a {@code Mixin}. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class StorageOptions {
    /** An option of the commands that can run without stored data. They declare it themselves. */
    public static final String IN_MEMORY = "--in-memory";

    private static final Set<String> NAMES =
            Set.of("--data", IN_MEMORY, "--table", "--bucket", "--region", "--endpoint");

    @Spec(Spec.Target.MIXEE)
    CommandSpec command;

    @Option(
            names = "--data",
            scope = ScopeType.INHERIT,
            paramLabel = "DIR",
            converter = Directory.class,
            description = "the data directory (default: .tidemark). Only one process can use it at a time")
    Path data = StorageBackend.DEFAULT_DIRECTORY;

    @Option(
            names = "--table",
            scope = ScopeType.INHERIT,
            paramLabel = "TABLE",
            description = "DynamoDB table of a deployment, instead of --data; credentials come from the environment")
    Optional<String> table = Optional.empty();

    @Option(
            names = "--bucket",
            scope = ScopeType.INHERIT,
            paramLabel = "BUCKET",
            description = "S3 bucket of the deployment")
    Optional<String> bucket = Optional.empty();

    @Option(
            names = "--region",
            scope = ScopeType.INHERIT,
            paramLabel = "REGION",
            description = "AWS region of the table and the bucket (default: from the environment)")
    Optional<String> region = Optional.empty();

    @Option(
            names = "--endpoint",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            converter = Url.class,
            description = "URL of an AWS emulator, such as LocalStack")
    Optional<URI> endpoint = Optional.empty();

    /**
     * Returns the location that the options select.
     *
     * @throws ParameterException if the options do not fit together
     */
    public StorageBackend location() {
        return location(bucket);
    }

    /** Works like {@link #location}, for a command that uses only items. It needs no {@code --bucket}. */
    public StorageBackend locationOfItems() {
        return location(bucket.or(() -> table.map(_ -> "unused")));
    }

    /** Returns the location of a second table beside {@code --table}. Call {@link #location} first. */
    public StorageBackend locationOfOtherTable(String name) {
        if (table.isEmpty() || table.get().equals(name)) {
            throw new ParameterException(
                    command.commandLine(), "--from-table requires --bucket, and a different table in --table");
        }
        return onAws(name, bucket.orElseThrow());
    }

    public boolean isGiven() {
        return !given().isEmpty();
    }

    private List<String> given() {
        return command.commandLine().getParseResult().asCommandLineList().stream()
                .flatMap(each -> each.getParseResult().matchedOptions().stream())
                .map(OptionSpec::longestName)
                .filter(NAMES::contains)
                .distinct()
                .sorted()
                .toList();
    }

    private StorageBackend location(Optional<String> bucket) {
        List<String> given = given();
        if (given.isEmpty() || given.contains("--data")) {
            rejectOthers("--data", given);
            return new StorageBackend.Directory(data);
        }
        if (given.contains(IN_MEMORY)) {
            rejectOthers(IN_MEMORY, given);
            return new StorageBackend.Memory();
        }
        if (table.isEmpty() && bucket.isEmpty()) {
            throw new ParameterException(command.commandLine(), given.get(0) + " also needs --table and --bucket");
        }
        if (table.isEmpty() || bucket.isEmpty()) {
            throw new ParameterException(command.commandLine(), "--table and --bucket must be given together");
        }
        return onAws(table.get(), bucket.get());
    }

    private StorageBackend onAws(String tableName, String bucketName) {
        return endpoint.isPresent()
                ? new StorageBackend.Endpoint(endpoint.get(), tableName, bucketName, region)
                : new StorageBackend.Aws(tableName, bucketName, region);
    }

    private void rejectOthers(String option, List<String> given) {
        List<String> others =
                given.stream().filter(name -> !name.equals(option)).toList();
        if (!others.isEmpty()) {
            throw new ParameterException(
                    command.commandLine(), option + " cannot be combined with " + String.join(", ", others));
        }
    }

    static final class Directory implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            try {
                return Path.of(text);
            } catch (InvalidPathException _) {
                throw new TypeConversionException(text + " is not a path");
            }
        }
    }

    public static final class Url implements ITypeConverter<URI> {
        @Override
        public URI convert(String text) {
            try {
                URI url = new URI(text);
                if (url.isAbsolute() && url.getHost() != null) {
                    return url;
                }
            } catch (URISyntaxException _) {
                // Fall through to the exception below.
            }
            throw new TypeConversionException(text + " is not a URL such as http://127.0.0.1:4566");
        }
    }
}
