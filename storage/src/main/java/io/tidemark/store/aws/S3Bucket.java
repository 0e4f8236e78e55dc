package io.tidemark.store.aws;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.AwsRequest;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Delete;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/**
 * The S3 bucket that stores the objects, and the client to access it. Thread-safe.
 *
 * @param checksums whether requests contain checksums, in addition to the checksum in each record batch
 */
record S3Bucket(String name, S3Client s3, AwsRequestSender calls, boolean checksums) {
    /** S3 reports a repeated delete as a success, but LocalStack and other S3-compatible stores report these errors. */
    private static final Set<String> ALREADY_DELETED = Set.of("NoSuchVersion", "NoSuchKey");

    /** Sends a request to S3 that only reads data, and returns its result. */
    <R> R read(String permission, AwsRequest.Builder request, Supplier<R> send) {
        return calls.call(new AwsCall(permission, resource(), false), request, send);
    }

    /**
     * Sends a request to S3 that can change data, and returns its result. If the request fails, the exception says
     * whether data may have changed anyway.
     */
    <R> R write(String permission, AwsRequest.Builder request, Supplier<R> send) {
        return calls.call(writing(permission), request, send);
    }

    /** Deletes up to 1,000 objects, or versions of them. Throws if one of them stays. */
    void delete(String permission, List<ObjectIdentifier> objects) {
        DeleteObjectsRequest.Builder request = DeleteObjectsRequest.builder()
                .bucket(name)
                .delete(Delete.builder().objects(objects).quiet(true).build());
        List<S3Error> errors = write(
                permission, request, () -> s3.deleteObjects(request.build()).errors());
        for (S3Error error : errors) {
            if (!ALREADY_DELETED.contains(error.code())) {
                throw AwsErrorConverter.ofOneKey(
                        error.code(), error.key() + ": " + error.message(), writing(permission));
            }
        }
    }

    AwsCall writing(String permission) {
        return new AwsCall(permission, resource(), true);
    }

    private String resource() {
        return "bucket " + name;
    }
}
