package io.tidemark.cli.client;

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

/** Signs requests for API Gateway, with the credentials that the AWS CLI would use. */
final class AwsSignature implements Credentials {
    private final AwsV4HttpSigner signer = AwsV4HttpSigner.create();
    private final AwsCredentialsProvider credentials =
            DefaultCredentialsProvider.builder().build();
    private final String region;

    private AwsSignature(String region) {
        this.region = region;
    }

    /** Without a region, takes that of the AWS configuration. */
    static Credentials in(Optional<String> region) {
        try {
            return new AwsSignature(region.orElseGet(
                    () -> new DefaultAwsRegionProviderChain().getRegion().id()));
        } catch (SdkException e) {
            throw new CommandFailure("A signature needs the region of the API. Set AWS_REGION.");
        }
    }

    @Override
    public Map<String, String> headersFor(String method, URI uri, byte[] body) {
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
                            .putProperty(AwsV4HttpSigner.REGION_NAME, region))
                    .request()
                    .forEachHeader((name, values) -> headers.put(name, String.join(",", values)));
        } catch (SdkException e) {
            throw new CommandFailure("No AWS credentials were found. Set AWS_PROFILE or log in with the AWS CLI, or set"
                    + " TIDEMARK_TOKEN. The reasons: " + e.getMessage());
        }
        return headers;
    }

    @Override
    public String refusal() {
        return "is a server with logins, and takes no signature of AWS. Give --user instead of --sign.";
    }
}
