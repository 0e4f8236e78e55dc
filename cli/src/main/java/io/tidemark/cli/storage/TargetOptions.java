package io.tidemark.cli.storage;

import io.tidemark.server.StorageBackend;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@link StorageOptions} for the target of a copy. It takes no default from the source. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class TargetOptions {
    @Spec(Spec.Target.MIXEE)
    CommandSpec command;

    @Option(
            names = "--to-data",
            paramLabel = "DIR",
            converter = StorageOptions.Directory.class,
            description = "the target data directory")
    Optional<Path> data = Optional.empty();

    @Option(names = "--to-table", paramLabel = "TABLE", description = "the target DynamoDB table, instead of --to-data")
    Optional<String> table = Optional.empty();

    @Option(names = "--to-bucket", paramLabel = "BUCKET", description = "the target S3 bucket")
    Optional<String> bucket = Optional.empty();

    @Option(
            names = "--to-region",
            paramLabel = "REGION",
            description = "the target's AWS region (default: from the environment)")
    Optional<String> region = Optional.empty();

    @Option(
            names = "--to-endpoint",
            paramLabel = "URL",
            converter = StorageOptions.Url.class,
            description = "URL of an AWS emulator for the target")
    Optional<URI> endpoint = Optional.empty();

    /** @throws ParameterException if the options do not fit together */
    public StorageBackend location() {
        if (data.isPresent() && Stream.of(table, bucket, region, endpoint).allMatch(Optional::isEmpty)) {
            return new StorageBackend.Directory(data.get());
        }
        if (data.isPresent() || table.isEmpty() || bucket.isEmpty()) {
            throw new ParameterException(
                    command.commandLine(), "specify either --to-data alone, or --to-table and --to-bucket");
        }
        return endpoint.isPresent()
                ? new StorageBackend.Endpoint(endpoint.get(), table.get(), bucket.get(), region)
                : new StorageBackend.Aws(table.get(), bucket.get(), region);
    }

    /** Returns the name of the bucket; an empty one for a directory. */
    public String bucket() {
        return bucket.orElse("");
    }
}
