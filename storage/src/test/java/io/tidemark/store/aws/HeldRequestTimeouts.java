package io.tidemark.store.aws;

import java.time.Duration;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

/** Gives a short timeout only to the request that a proxy holds back. On a busy machine, the others can be slow too. */
final class HeldRequestTimeouts implements SdkHttpClient {
    private final SdkHttpClient impatient = client(Duration.ofSeconds(2));
    private final SdkHttpClient patient = client(AwsTestEndpoint.LONG_TIMEOUT.attempt());
    private final FaultProxy proxy;

    HeldRequestTimeouts(FaultProxy proxy) {
        this.proxy = proxy;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return (isHeld(request.httpRequest()) ? impatient : patient).prepareRequest(request);
    }

    private boolean isHeld(SdkHttpRequest request) {
        return request.firstMatchingHeader("X-Amz-Target")
                .map(target -> proxy.holdsNext(target.substring(target.indexOf('.') + 1)))
                .orElseGet(() -> request.method() == SdkHttpMethod.PUT && proxy.holdsNext("PutObject"));
    }

    @Override
    public void close() {
        impatient.close();
        patient.close();
    }

    private static SdkHttpClient client(Duration timeout) {
        return Apache5HttpClient.builder()
                .socketTimeout(timeout)
                .expectContinueEnabled(false)
                .build();
    }
}
