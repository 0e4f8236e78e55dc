package io.tidemark.server;

import io.tidemark.store.aws.AwsSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Where the data is stored, for the commands {@code tidemark local} and {@code tidemark audit}. */
sealed interface StorageBackend {
    Path DEFAULT_DIRECTORY = Path.of(".tidemark");

    /** The data is in a local directory. */
    record Directory(Path path) implements StorageBackend {}

    /** The data is in the memory of the process, and is lost when the process ends. */
    record Memory() implements StorageBackend {}

    /** The data is in an emulator of DynamoDB and S3, such as LocalStack. The default region is AWS_REGION. */
    record Endpoint(URI url, String table, String bucket, Optional<String> region) implements StorageBackend {
        private static final String DEFAULT_REGION = "us-east-1";

        AwsSettings settings() {
            String fallback = Optional.ofNullable(System.getenv("AWS_REGION")).orElse(DEFAULT_REGION);
            return AwsSettings.of(table, bucket).withEndpoint(url).withRegion(region.orElse(fallback));
        }
    }

    /** The data is in DynamoDB and S3 on AWS. The AWS SDK takes the account and default region from the environment. */
    record Aws(String table, String bucket, Optional<String> region) implements StorageBackend {
        AwsSettings settings() {
            AwsSettings settings = AwsSettings.of(table, bucket);
            return region.map(settings::withRegion).orElse(settings);
        }
    }

    /**
     * Returns the location that the options of a command select; the default directory if there are no options.
     *
     * @param options {@code --data}, {@code --in-memory}, {@code --table}, {@code --bucket}, {@code --region} and
     *     {@code --endpoint}
     * @throws IllegalArgumentException with the reason if an option is wrong or missing
     */
    static StorageBackend of(Map<String, String> options) {
        if (options.isEmpty()) {
            return new Directory(DEFAULT_DIRECTORY);
        }
        for (String single : List.of("--data", "--in-memory")) {
            if (options.containsKey(single)) {
                rejectOthers(single, options);
                return single.equals("--data") ? directory(options.getOrDefault(single, "")) : new Memory();
            }
        }
        if (!options.containsKey("--table") && !options.containsKey("--bucket")) {
            throw new IllegalArgumentException(Collections.min(options.keySet()) + " also needs --table and --bucket");
        }
        if (!options.containsKey("--table") || !options.containsKey("--bucket")) {
            throw new IllegalArgumentException("--table and --bucket must be given together");
        }
        String table = options.getOrDefault("--table", "");
        String bucket = options.getOrDefault("--bucket", "");
        Optional<URI> endpoint = Optional.ofNullable(options.get("--endpoint")).map(StorageBackend::url);
        Optional<String> region = Optional.ofNullable(options.get("--region"));
        return endpoint.isPresent()
                ? new Endpoint(endpoint.get(), table, bucket, region)
                : new Aws(table, bucket, region);
    }

    private static void rejectOthers(String option, Map<String, String> options) {
        TreeSet<String> others = new TreeSet<>(options.keySet());
        others.remove(option);
        if (!others.isEmpty()) {
            throw new IllegalArgumentException(option + " cannot be combined with " + String.join(", ", others));
        }
    }

    private static Directory directory(String text) {
        try {
            return new Directory(Path.of(text));
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("--data " + text + " is not a path", e);
        }
    }

    private static URI url(String text) {
        try {
            URI url = new URI(text);
            if (url.isAbsolute() && url.getHost() != null) {
                return url;
            }
        } catch (URISyntaxException e) {
            // Fall through to the exception below.
        }
        throw new IllegalArgumentException("--endpoint " + text + " is not a URL such as http://127.0.0.1:4566");
    }
}
