package io.tidemark.lake.aws;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DeleteItemRequest;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;

/** Lets a test act at each request of every AWS client. The file {@code execution.interceptors} registers it. */
public final class AwsCalls implements ExecutionInterceptor {
    private static final Map<String, String> IAM_NAMES = Map.of(
            "HeadObject", "GetObject",
            "DeleteObjects", "DeleteObject",
            "ListObjectsV2", "ListBucket");

    static volatile Consumer<Call> beforeRequest = _ -> {};
    static volatile Consumer<Call> afterReply = _ -> {};

    /**
     * @param action the IAM action, such as {@code s3:GetObject}
     * @param scope the first folder of an object's key, or the partition key of a written item; else empty
     */
    record Call(String action, String scope) {}

    static void reset() {
        beforeRequest = _ -> {};
        afterReply = _ -> {};
    }

    @Override
    public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes attributes) {
        beforeRequest.accept(call(context.request(), attributes));
    }

    @Override
    public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes attributes) {
        afterReply.accept(call(context.request(), attributes));
    }

    private static Call call(SdkRequest request, ExecutionAttributes attributes) {
        String service = attributes.getAttribute(SdkExecutionAttribute.SERVICE_NAME);
        String operation = attributes.getAttribute(SdkExecutionAttribute.OPERATION_NAME);
        return new Call(
                service.toLowerCase(Locale.ROOT) + ":" + IAM_NAMES.getOrDefault(operation, operation),
                key(request, service).orElse("").split("/", -1)[0]);
    }

    private static Optional<String> key(SdkRequest request, String service) {
        if (request instanceof PutItemRequest put) {
            return Optional.ofNullable(put.item().get("pk")).map(AttributeValue::s);
        }
        if (request instanceof DeleteItemRequest delete) {
            return Optional.ofNullable(delete.key().get("pk")).map(AttributeValue::s);
        }
        if (request instanceof DeleteObjectsRequest delete) {
            return Optional.of(delete.delete().objects().get(0).key());
        }
        return service.equals("S3") ? request.getValueForField("Key", String.class) : Optional.empty();
    }
}
