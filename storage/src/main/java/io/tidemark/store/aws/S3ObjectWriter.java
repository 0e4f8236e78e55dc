package io.tidemark.store.aws;

import io.tidemark.common.Bytes;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoreUnavailableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedMultipartUpload;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/**
 * Writes an object to S3. A small object needs only one put request. A larger object is uploaded in parts, and only one
 * part at a time is in memory. Not thread-safe.
 */
final class S3ObjectWriter implements ObjectWriter {
    /**
     * Size of each uploaded part of an object, except the last part. S3 requires at least 5 MiB, and allows 10,000
     * parts.
     */
    static final int PART_BYTES = 8 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(S3ObjectWriter.class);

    private final S3Bucket bucket;
    private final String key;
    private final S3PutIfAbsentOperation creation;
    private final List<Bytes> buffer = new ArrayList<>();
    private final List<CompletedPart> parts = new ArrayList<>();
    private int bufferBytes;
    private Optional<String> uploadId = Optional.empty();

    S3ObjectWriter(S3Bucket bucket, String key, S3PutIfAbsentOperation creation) {
        this.bucket = bucket;
        this.key = key;
        this.creation = creation;
    }

    @Override
    public void append(Bytes part) {
        int position = 0;
        while (position < part.size()) {
            if (bufferBytes == PART_BYTES) {
                uploadBuffer();
            }
            int size = Math.min(PART_BYTES - bufferBytes, part.size() - position);
            buffer.add(part.slice(position, size));
            bufferBytes += size;
            position += size;
        }
    }

    @Override
    public boolean commitIfAbsent() {
        if (uploadId.isEmpty()) {
            return creation.put(Bytes.concat(takeBuffer()));
        }
        if (bufferBytes > 0) {
            uploadBuffer();
        }
        boolean created = creation.complete(CompleteMultipartUploadRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .uploadId(uploadId.get())
                .multipartUpload(CompletedMultipartUpload.builder().parts(parts).build()));
        if (created) {
            uploadId = Optional.empty();
        }
        return created;
    }

    /**
     * Cancels the upload if no object was created. If this fails, S3 keeps the uploaded parts until the lifecycle rule
     * of the bucket deletes them.
     */
    @Override
    public void close() {
        uploadId.ifPresent(this::abort);
        uploadId = Optional.empty();
    }

    private void uploadBuffer() {
        String id = uploadId.orElseGet(this::startUpload);
        uploadId = Optional.of(id);
        int number = parts.size() + 1;
        List<Bytes> content = takeBuffer();
        UploadPartRequest.Builder request = UploadPartRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .uploadId(id)
                .partNumber(number);
        CompletedPart.Builder part = CompletedPart.builder().partNumber(number);
        if (bucket.checksums()) {
            // S3 needs the checksum of a part twice: now with the part, and later when the upload is completed
            String checksum = crc32(content);
            request.checksumCRC32(checksum);
            part.checksumCRC32(checksum);
        }
        String tag = bucket.write(
                "s3:PutObject",
                request,
                () -> bucket.s3()
                        .uploadPart(request.build(), BytesRequestBody.of(content))
                        .eTag());
        parts.add(part.eTag(tag).build());
    }

    private String startUpload() {
        CreateMultipartUploadRequest.Builder request = CreateMultipartUploadRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .metadata(creation.metadata());
        if (bucket.checksums()) {
            // without this setting, S3 rejects parts that have checksums
            request.checksumAlgorithm(ChecksumAlgorithm.CRC32);
        }
        return bucket.write(
                "s3:PutObject",
                request,
                () -> bucket.s3().createMultipartUpload(request.build()).uploadId());
    }

    private void abort(String id) {
        AbortMultipartUploadRequest.Builder request = AbortMultipartUploadRequest.builder()
                .bucket(bucket.name())
                .key(key)
                .uploadId(id);
        try {
            bucket.write("s3:AbortMultipartUpload", request, () -> bucket.s3().abortMultipartUpload(request.build()));
        } catch (StoreUnavailableException e) {
            LOG.warn("cannot abort upload, key={} upload={}", key, id, e);
        }
    }

    /** Returns the CRC-32 checksum of the content in the format that S3 expects: 4 bytes, big-endian, as Base64. */
    private static String crc32(List<Bytes> content) {
        CRC32 crc = new CRC32();
        content.forEach(piece -> crc.update(piece.asByteBuffer()));
        byte[] bigEndian =
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
        return Base64.getEncoder().encodeToString(bigEndian);
    }

    private List<Bytes> takeBuffer() {
        List<Bytes> content = List.copyOf(buffer);
        buffer.clear();
        bufferBytes = 0;
        return content;
    }
}
