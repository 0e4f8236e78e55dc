package io.tidemark.functions;

import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.background.MaintenanceJob;
import io.tidemark.maintenance.MaintenanceHelpers;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.InvocationType;

/** Starts the helpers of maintenance: the function invokes its own alias, and does not wait for it. */
final class LambdaHelpers {
    static final String COUNT = "TIDEMARK_MAINTENANCE_HELPERS";

    private static final String FUNCTION = "AWS_LAMBDA_FUNCTION_NAME";
    private static final int MAX_COUNT = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private LambdaHelpers() {}

    static MaintenanceHelpers of(Map<String, String> environment) {
        EnvironmentVariables variables = new EnvironmentVariables(environment);
        int count = variables.number(COUNT, 0, MAX_COUNT, 0);
        if (count == 0) {
            return MaintenanceHelpers.NONE;
        }
        String alias = variables
                        .text(FUNCTION)
                        .orElseThrow(() -> EnvironmentVariables.wrong(FUNCTION, "", "the name of this function"))
                + ":live";
        // A retry after a lost reply would start more helpers than the operator allows.
        LambdaClient lambda = LambdaClient.builder()
                .httpClientBuilder(Apache5HttpClient.builder())
                .overrideConfiguration(
                        client -> client.apiCallTimeout(TIMEOUT).retryStrategy(AwsRetryStrategy.doNotRetry()))
                .build();
        return new MaintenanceHelpers(
                count,
                deadline -> lambda.invoke(request -> request.functionName(alias)
                        .invocationType(InvocationType.EVENT)
                        .payload(SdkBytes.fromUtf8String(MaintenanceJob.helperEvent(deadline)))));
    }
}
