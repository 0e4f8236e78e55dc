package io.tidemark.client.transport;

import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;

/** Signs requests for API Gateway. Only a signature loads the AWS SDK. */
public final class AwsSignature implements Credentials {
    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
    private final AwsCredentialsProvider credentials;
    private final Optional<String> region;

    private AwsSignature(Optional<String> region, AwsCredentialsProvider credentials) {
        this.region = region.or(AwsSignature::configuredRegion);
        this.credentials = credentials;
    }

    /** Takes the credentials that the AWS CLI would use. Without a region, takes that of the AWS configuration. */
    public static Credentials in(Optional<String> region) {
        return in(region, DefaultCredentialsProvider.builder().build());
    }

    public static Credentials in(Optional<String> region, AwsCredentialsProvider credentials) {
        return new AwsSignature(region, credentials);
    }

    private static Optional<String> configuredRegion() {
        try {
            return Optional.of(new DefaultAwsRegionProviderChain().getRegion().id());
        } catch (SdkException _) {
            return Optional.empty();
        }
    }

    @Override
    public Map<String, String> headersFor(String method, URI uri, byte[] body) {
        String regionName = region.orElseThrow(
                () -> new IllegalStateException("Signing requests requires the region of the API. Set AWS_REGION."));
        SdkHttpRequest request = SdkHttpRequest.builder()
                .method(SdkHttpMethod.fromValue(method))
                .uri(uri)
                .build();
        Map<String, String> headers = new HashMap<>();
        try {
            signer.sign(signing -> signing.identity(credentials.resolveCredentials())
                            .request(request)
                            .payload(ContentStreamProvider.fromByteArrayUnsafe(body))
                            .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "execute-api")
                            .putProperty(AwsV4HttpSigner.REGION_NAME, regionName))
                    .request()
                    .forEachHeader((name, values) -> headers.put(name, String.join(",", values)));
        } catch (SdkException e) {
            throw new IllegalStateException(
                    "No AWS credentials were found. Set AWS_PROFILE or log in with the AWS CLI, or set"
                            + " TIDEMARK_TOKEN. The reasons: " + e.getMessage());
        }
        return headers;
    }
}
