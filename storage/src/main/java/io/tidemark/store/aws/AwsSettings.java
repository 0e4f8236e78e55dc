package io.tidemark.store.aws;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings for storing data on AWS: the DynamoDB table, the S3 bucket, and the limits for calls.
 *
 * @param table name of the DynamoDB table for items. Its partition key must be the attribute {@code pk}, and its sort
 *     key the attribute {@code sk}, both of type text.
 * @param bucket name of the S3 bucket for objects
 * @param region the AWS region. If it is empty, the SDK finds the region in the environment of the process.
 * @param endpoint the URL of an AWS emulator or of another store with S3's API; empty for AWS
 * @param checksums whether S3 requests contain checksums. Some stores with S3's API reject such requests. Damaged
 *     record batches are always detected, because each batch has its own checksum.
 * @param limits timeouts, number of retries, and number of parallel calls
 */
public record AwsSettings(
        String table,
        String bucket,
        Optional<String> region,
        Optional<URI> endpoint,
        boolean checksums,
        AwsCallLimits limits) {

    public AwsSettings {
        if (table.isBlank() || bucket.isBlank()) {
            throw new IllegalArgumentException("stores on AWS need a table name and a bucket name");
        }
    }

    /** Returns settings for this table and this bucket on AWS. All other settings have their default values. */
    public static AwsSettings of(String table, String bucket) {
        return new AwsSettings(table, bucket, Optional.empty(), Optional.empty(), true, AwsCallLimits.DEFAULT);
    }

    public AwsSettings withEndpoint(URI otherEndpoint) {
        return new AwsSettings(table, bucket, region, Optional.of(otherEndpoint), checksums, limits);
    }

    public AwsSettings withRegion(String otherRegion) {
        return new AwsSettings(table, bucket, Optional.of(otherRegion), endpoint, checksums, limits);
    }

    public AwsSettings withLimits(AwsCallLimits otherLimits) {
        return new AwsSettings(table, bucket, region, endpoint, checksums, otherLimits);
    }

    public AwsSettings withoutChecksums() {
        return new AwsSettings(table, bucket, region, endpoint, false, limits);
    }

    /**
     * Timeouts and other limits for calls to AWS. One call consists of a first attempt and its retries.
     *
     * @param connect timeout for opening a connection
     * @param attempt timeout for one attempt: sending the request and receiving its response
     * @param call timeout for a whole call
     * @param attempts maximum number of attempts per call, at least 1. A call that is unsafe to repeat gets only one.
     * @param calls maximum number of concurrent calls to S3 and DynamoDB together. Additional calls wait, and fail
     *     after the {@code call} timeout.
     */
    public record AwsCallLimits(Duration connect, Duration attempt, Duration call, int attempts, int calls) {
        /**
         * The default limits. A call ends after 12 seconds at most, because a Lambda function has only 25 seconds for a
         * request.
         */
        public static final AwsCallLimits DEFAULT =
                new AwsCallLimits(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(12), 3, 128);

        public AwsCallLimits {
            if (connect.isZero() || connect.isNegative() || attempt.compareTo(connect) < 0) {
                throw new IllegalArgumentException("the timeout of an attempt (" + attempt
                        + ") must not be shorter than that of a connection (" + connect + "), which must be positive");
            }
            if (call.compareTo(attempt) < 0) {
                throw new IllegalArgumentException("the timeout of a call (" + call
                        + ") must not be shorter than that of an attempt (" + attempt + ")");
            }
            if (attempts < 1 || calls < 1) {
                throw new IllegalArgumentException(
                        "need 1 or more attempts and parallel calls, not " + attempts + " and " + calls);
            }
        }
    }
}
