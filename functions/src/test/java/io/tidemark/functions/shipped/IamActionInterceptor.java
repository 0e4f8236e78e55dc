package io.tidemark.functions.shipped;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbRequest;
import software.amazon.awssdk.services.lambda.model.LambdaRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * AWS SDK interceptor that records the IAM actions that this process needs. It is registered in the file
 * {@code execution.interceptors}. Thread-safe.
 */
public final class IamActionInterceptor implements ExecutionInterceptor {
    /**
     * Maps S3 operations to their IAM actions, where the names differ. For example, HeadObject needs
     * {@code s3:GetObject}.
     */
    private static final Map<String, String> S3_ACTIONS = Map.of(
            "HeadObject", "GetObject",
            "CreateMultipartUpload", "PutObject",
            "UploadPart", "PutObject",
            "CompleteMultipartUpload", "PutObject",
            "ListObjectsV2", "ListBucket");

    private static final Set<IamAction> ACTIONS = new HashSet<>();

    /**
     * An IAM action on a resource.
     *
     * @param name such as {@code s3:GetObject}
     * @param resource the last part of the ARN, such as {@code table/tidemark-log}, or bucket and key
     */
    record IamAction(String name, String resource) {
        @Override
        public String toString() {
            return name + " on " + resource;
        }
    }

    /** Returns the actions that were recorded since this method was last called. */
    static Set<IamAction> take() {
        synchronized (ACTIONS) {
            Set<IamAction> taken = Set.copyOf(ACTIONS);
            ACTIONS.clear();
            return taken;
        }
    }

    @Override
    public void beforeExecution(Context.BeforeExecution context, ExecutionAttributes attributes) {
        SdkRequest request = context.request();
        String operation = attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME);
        if (request instanceof BatchGetItemRequest read) {
            read.requestItems().keySet().forEach(table -> add("dynamodb:" + operation, "table/" + table));
            return;
        }
        if (request instanceof DynamoDbRequest) {
            add("dynamodb:" + operation, "table/" + field(request, "TableName").orElseThrow());
            return;
        }
        if (request instanceof LambdaRequest) {
            add(
                    "lambda:InvokeFunction",
                    "function:" + field(request, "FunctionName").orElseThrow());
            return;
        }
        String bucket = field(request, "Bucket").orElseThrow();
        if (request instanceof DeleteObjectsRequest deletion) {
            deletion.delete().objects().forEach(object -> add("s3:DeleteObject", bucket + "/" + object.key()));
            return;
        }
        String resource = field(request, "Key").map(key -> bucket + "/" + key).orElse(bucket);
        add("s3:" + S3_ACTIONS.getOrDefault(operation, operation), resource);
    }

    /**
     * Records {@code s3:ListBucket} as needed if S3 reports a missing object (404). Without this IAM permission, S3
     * would return 403 instead.
     */
    @Override
    public void onExecutionFailure(Context.FailedExecution context, ExecutionAttributes attributes) {
        if (context.exception() instanceof S3Exception failure && failure.statusCode() == 404) {
            add("s3:ListBucket", field(context.request(), "Bucket").orElseThrow());
        }
    }

    private static Optional<String> field(SdkRequest request, String name) {
        return request.getValueForField(name, String.class);
    }

    private static void add(String name, String resource) {
        synchronized (ACTIONS) {
            ACTIONS.add(new IamAction(name, resource));
        }
    }
}
