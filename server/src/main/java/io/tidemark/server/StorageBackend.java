package io.tidemark.server;

import io.tidemark.store.aws.AwsSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/** Where the data is stored. */
public sealed interface StorageBackend {
    Path DEFAULT_DIRECTORY = Path.of(".tidemark");

    /** Returns the table and the bucket; empty if the data is on this machine. */
    default Optional<AwsSettings> awsSettings() {
        return switch (this) {
            case Endpoint endpoint -> Optional.of(endpoint.settings());
            case Aws aws -> Optional.of(aws.settings());
            case Directory _, Memory _ -> Optional.empty();
        };
    }

    /** The data is in a local directory. */
    record Directory(Path path) implements StorageBackend {}

    /** The data is in the memory of the process, and is lost when the process ends. */
    record Memory() implements StorageBackend {}

    /** The data is in an emulator of DynamoDB and S3, such as LocalStack. The default region is AWS_REGION. */
    record Endpoint(URI url, String table, String bucket, Optional<String> region) implements StorageBackend {
        private static final String DEFAULT_REGION = "us-east-1";

        public AwsSettings settings() {
            String fallback = Optional.ofNullable(System.getenv("AWS_REGION")).orElse(DEFAULT_REGION);
            return AwsSettings.of(table, bucket).withEndpoint(url).withRegion(region.orElse(fallback));
        }
    }

    /** The data is in DynamoDB and S3 on AWS. The AWS SDK takes the account and default region from the environment. */
    record Aws(String table, String bucket, Optional<String> region) implements StorageBackend {
        public AwsSettings settings() {
            AwsSettings settings = AwsSettings.of(table, bucket);
            return region.map(settings::withRegion).orElse(settings);
        }
    }
}
