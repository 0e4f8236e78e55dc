package io.tidemark.store.aws;

import java.net.URI;
import java.util.UUID;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.nio2blob.TransientNio2BlobStore;

/**
 * S3 emulator that keeps its objects in the memory of the test process. All tests share it. Conditional puts are
 * atomic, as in S3.
 */
final class InProcessS3 {
    private InProcessS3() {}

    /**
     * Creates a bucket, and returns settings for it. With these settings, only the object store works, because there is
     * no table for items.
     */
    static AwsSettings newBucket() {
        String bucket = "tidemark-test-" + UUID.randomUUID();
        AwsTestEndpoint.createBucket(SharedS3Endpoint.ENDPOINT, bucket);
        return AwsTestEndpoint.settings("none", bucket, SharedS3Endpoint.ENDPOINT);
    }

    private static URI start() {
        try {
            S3Proxy proxy = S3Proxy.builder()
                    .blobStore(new TransientNio2BlobStore())
                    .endpoint(URI.create("http://127.0.0.1:0"))
                    .awsAuthentication(AuthenticationType.NONE, "", "")
                    .build();
            proxy.start();
            return URI.create("http://127.0.0.1:" + proxy.getPort());
        } catch (Exception cannotStart) {
            throw new IllegalStateException("cannot start the S3 store", cannotStart);
        }
    }

    private static final class SharedS3Endpoint {
        private static final URI ENDPOINT = start();
    }
}
