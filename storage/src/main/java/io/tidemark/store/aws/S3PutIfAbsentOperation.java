package io.tidemark.store.aws;

import io.tidemark.common.Bytes;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.aws.AwsRequestSender.Transmissions;
import java.util.Map;
import software.amazon.awssdk.awscore.AwsRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Creates one object in S3, unless its key already exists. Not thread-safe.
 *
 * <p>If a response is lost, the SDK retries, and S3 reports that the object already exists. To recognize its own object
 * in that case, this class stores a random id in the object's metadata.
 */
final class S3PutIfAbsentOperation {
    private static final String ANY = "*";

    /** S3 metadata key for the random id by which a writer recognizes its own object. */
    private static final String CREATION_ID = "creation";

    private static final int MAX_PUTS = 5;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;

    private final S3Bucket bucket;
    private final String key;
    private final String creationId;
    private final Transmissions transmissions = new Transmissions();

    S3PutIfAbsentOperation(S3Bucket bucket, String key, String creationId) {
        this.bucket = bucket;
        this.key = key;
        this.creationId = creationId;
    }

    /**
     * Returns the S3 metadata for the new object: a random id. If a retry finds that the object exists, this id shows
     * whether our earlier attempt created it.
     */
    Map<String, String> metadata() {
        return Map.of(CREATION_ID, creationId);
    }

    /**
     * Creates the object with this content. Returns false if another caller has already created an object with this
     * key.
     */
    boolean put(Bytes content) {
        PutObjectRequest.Builder request = PutObjectRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .metadata(metadata())
                .ifNoneMatch(ANY);
        for (int puts = 0; puts < MAX_PUTS; puts++) {
            Reply reply = send(request, () -> bucket.s3().putObject(request.build(), BytesRequestBody.of(content)));
            if (reply != Reply.CONFLICT) {
                return isCreatedByThisCaller(reply);
            }
        }
        throw conflict();
    }

    /**
     * Completes a multipart upload. Returns false if another caller has already created the object.
     *
     * @throws StoreUnavailableException if a concurrent request writes the same key. After such a conflict, S3 requires
     *     a new upload of all parts, so this method cannot retry.
     */
    boolean complete(CompleteMultipartUploadRequest.Builder request) {
        request.ifNoneMatch(ANY);
        Reply reply = send(request, () -> bucket.s3().completeMultipartUpload(request.build()));
        if (reply == Reply.CONFLICT) {
            throw conflict();
        }
        return isCreatedByThisCaller(reply);
    }

    private enum Reply {
        CREATED,
        EXISTS,
        /** S3 has rejected the request, because another request is creating an object with the same key right now. */
        CONFLICT
    }

    private Reply send(AwsRequest.Builder request, Runnable send) {
        return bucket.calls().call(bucket.writing("s3:PutObject"), request, transmissions, () -> {
            try {
                send.run();
                return Reply.CREATED;
            } catch (S3Exception e) {
                if (e.statusCode() == PRECONDITION_FAILED || isUploadCompletedBefore(e)) {
                    return Reply.EXISTS;
                }
                if (e.statusCode() == CONFLICT) {
                    return Reply.CONFLICT;
                }
                throw e;
            }
        });
    }

    /**
     * Returns whether an earlier attempt may have completed the multipart upload. S3 forgets a completed upload, so a
     * retry then fails with NoSuchUpload.
     */
    private boolean isUploadCompletedBefore(S3Exception failure) {
        return failure.statusCode() == NOT_FOUND
                && transmissions.count() > 1
                && failure.awsErrorDetails() != null
                && "NoSuchUpload".equals(failure.awsErrorDetails().errorCode());
    }

    private boolean isCreatedByThisCaller(Reply reply) {
        if (reply == Reply.CREATED) {
            return true;
        }
        // The object already exists. If the SDK has retried, our own earlier attempt may have created it. The random id
        // in the object's metadata shows whether it did.
        return transmissions.count() > 1 && isOwnObject();
    }

    private boolean isOwnObject() {
        HeadObjectRequest.Builder request =
                HeadObjectRequest.builder().bucket(bucket.name()).key(key);
        return bucket.read("s3:GetObject", request, () -> {
            try {
                Map<String, String> found =
                        bucket.s3().headObject(request.build()).metadata();
                return creationId.equals(found.get(CREATION_ID));
            } catch (S3Exception e) {
                if (e.statusCode() == NOT_FOUND) {
                    return false;
                }
                throw e;
            }
        });
    }

    private StoreUnavailableException conflict() {
        Effect effect = transmissions.count() > 1 ? Effect.UNKNOWN : Effect.NONE;
        return new StoreUnavailableException(effect, "another request is writing object " + key);
    }
}
