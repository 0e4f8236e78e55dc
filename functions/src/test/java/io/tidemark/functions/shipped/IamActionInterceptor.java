package io.tidemark.functions.shipped;

import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BatchGetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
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
     * @param partitionKey of the item, which IAM calls {@code dynamodb:LeadingKeys}
     */
    record IamAction(String name, String resource, Optional<String> partitionKey) {
        IamAction(String name, String resource) {
            this(name, resource, Optional.empty());
        }

        @Override
        public String toString() {
            return name + " on " + resource
                    + partitionKey.map(key -> " with the partition key " + key).orElse("");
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
            read.requestItems()
                    .forEach((table, items) -> items.keys().forEach(key -> add(operation, table, key.get("pk"))));
            return;
        }
        if (request instanceof DynamoDbRequest) {
            add(operation, field(request, "TableName").orElseThrow(), partitionKey(request));
            return;
        }
        if (request instanceof LambdaRequest) {
            add(
                    "lambda:" + (operation.equals("Invoke") ? "InvokeFunction" : operation),
                    field(request, "FunctionName")
                            .map(name -> "function:" + name)
                            .orElse("*"));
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

    /** Returns null for a request that names no item. */
    private static @Nullable AttributeValue partitionKey(SdkRequest request) {
        if (request instanceof QueryRequest query) {
            return Objects.requireNonNull(query.expressionAttributeValues().get(":p"));
        }
        return request.getValueForField("Key", Map.class)
                .or(() -> request.getValueForField("Item", Map.class))
                .map(item -> (AttributeValue) item.get("pk"))
                .orElse(null);
    }

    private static void add(String operation, String table, @Nullable AttributeValue partitionKey) {
        add(new IamAction(
                "dynamodb:" + operation,
                "table/" + table,
                Optional.ofNullable(partitionKey).map(AttributeValue::s)));
    }

    private static void add(String name, String resource) {
        add(new IamAction(name, resource));
    }

    private static void add(IamAction action) {
        synchronized (ACTIONS) {
            ACTIONS.add(action);
        }
    }
}
