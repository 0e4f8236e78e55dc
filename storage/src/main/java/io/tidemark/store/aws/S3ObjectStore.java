package io.tidemark.store.aws;

import io.tidemark.common.Bytes;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoredObject;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Stores objects in an S3 bucket, or in another store with S3's API. Thread-safe. */
final class S3ObjectStore implements ObjectStore {
    private static final int MAX_DELETED_AT_ONCE = 1_000;
    private static final int RANGE_NOT_SATISFIABLE = 416;

    /**
     * IAM actions to name in the error message if a read is denied. Reads also need s3:ListBucket: without it, S3
     * reports a missing object as "access denied" instead of "not found".
     */
    private static final String READ_PERMISSIONS = "s3:GetObject or s3:ListBucket";

    private final S3Bucket bucket;
    private final RandomGenerator random;

    S3ObjectStore(S3Bucket bucket, RandomGenerator random) {
        this.bucket = bucket;
        this.random = random;
    }

    @Override
    public Optional<String> bucketName() {
        return Optional.of(bucket.name());
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        return creation(key).put(content);
    }

    @Override
    public ObjectWriter write(String key) {
        return new S3ObjectWriter(bucket, key, creation(key));
    }

    private S3PutIfAbsentOperation creation(String key) {
        String id = Long.toHexString(random.nextLong()) + "-" + Long.toHexString(random.nextLong());
        return new S3PutIfAbsentOperation(bucket, ObjectStore.checkKey(key), id);
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        ObjectStore.checkRange(position, length);
        GetObjectRequest.Builder request = GetObjectRequest.builder()
                .bucket(bucket.name())
                .key(ObjectStore.checkKey(key))
                .range("bytes=" + position + "-" + (position + length - 1));
        return bucket.read(READ_PERMISSIONS, request, () -> {
            try {
                return Optional.of(bucket.s3().getObject(request.build(), (head, body) -> read(head, body, length)));
            } catch (NoSuchKeyException _) {
                return Optional.empty();
            } catch (S3Exception e) {
                if (e.statusCode() == RANGE_NOT_SATISFIABLE) {
                    return Optional.of(Bytes.EMPTY);
                }
                throw e;
            }
        });
    }

    /** Reads straight into one array. The SDK's own way copies each byte about four times. */
    private static Bytes read(GetObjectResponse head, InputStream body, int wantedBytes) {
        try {
            byte[] content =
                    new byte[(int) Math.min(wantedBytes, Objects.requireNonNullElse(head.contentLength(), 0L))];
            Bytes announced = Bytes.wrap(content).slice(0, body.readNBytes(content, 0, content.length));
            // The SDK checks the checksum at the end of the stream.
            byte[] rest = body.readAllBytes();
            return rest.length == 0 ? announced : Bytes.concat(List.of(announced, Bytes.wrap(rest)));
        } catch (IOException e) {
            throw RetryableException.create("cannot read the response", e);
        }
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        ObjectStore.checkLimit(limit);
        List<StoredObject> listed = new ArrayList<>();
        ListObjectsV2Request.Builder request =
                ListObjectsV2Request.builder().bucket(bucket.name()).prefix(prefix);
        if (!after.isEmpty()) {
            request.startAfter(after);
        }
        // S3 can return fewer objects than requested, or none, although more objects exist. So repeat the request until
        // S3 says that the list is complete
        boolean more = true;
        while (more && listed.size() < limit) {
            request.maxKeys(limit - listed.size());
            ListObjectsV2Response page =
                    bucket.read("s3:ListBucket", request, () -> bucket.s3().listObjectsV2(request.build()));
            page.contents().forEach(object -> listed.add(new StoredObject(object.key(), object.size())));
            more = Boolean.TRUE.equals(page.isTruncated());
            request.continuationToken(page.nextContinuationToken());
        }
        return listed;
    }

    @Override
    public void delete(List<String> keys) {
        List<ObjectIdentifier> distinct = keys.stream()
                .distinct()
                .map(key -> ObjectIdentifier.builder()
                        .key(ObjectStore.checkKey(key))
                        .build())
                .toList();
        for (int from = 0; from < distinct.size(); from += MAX_DELETED_AT_ONCE) {
            bucket.delete(
                    "s3:DeleteObject", distinct.subList(from, Math.min(distinct.size(), from + MAX_DELETED_AT_ONCE)));
        }
    }
}
