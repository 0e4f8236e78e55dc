package io.tidemark.store.aws;

import io.tidemark.common.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.zip.CRC32;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

/**
 * An HTTP client without a network. Its replies have the form of DynamoDB's, S3's and Lambda's, and a content without meaning.
 * Thread-safe.
 */
final class CannedAwsReplies implements SdkHttpClient {
    private static final String DATE = "Thu, 01 Jan 2026 00:00:00 GMT";

    /** An item with each type of value. */
    private static final String ITEM = """
        {"pk":{"S":"p"},"sk":{"S":"s"},"m":{"M":{"l":{"L":[{"N":"1"},{"B":"AA=="}]}}}}""";

    private static final Bytes CONDITION_FAILED = Bytes.utf8(
            "{\"__type\":\"com.amazonaws.dynamodb.v20120810#ConditionalCheckFailedException\",\"Item\":" + ITEM + "}");

    /** Some emulators send this although nobody has asked for it. */
    private static final String CAPACITY = "{\"CapacityUnits\":0.5}";

    /** Serves all operations but BatchGetItem, because the SDK skips the fields that an operation does not have. */
    private static final Bytes SUCCESS = Bytes.utf8("""
        {"Item":%1$s,"Attributes":%1$s,"Items":[%1$s],"LastEvaluatedKey":%1$s,"Count":1,"ConsumedCapacity":%2$s}""".formatted(ITEM, CAPACITY));

    /** Serves a listing, and the start of an upload. */
    private static final String XML = """
        <Result xmlns="s3"><UploadId>0</UploadId><IsTruncated>false</IsTruncated><Contents><Key>k</Key><Size>1</Size>
        <LastModified>2026-01-01T00:00:00.000Z</LastModified><ChecksumAlgorithm>CRC32</ChecksumAlgorithm></Contents></Result>""";

    private final Bytes batchOfItems;
    private final ThreadLocal<Boolean> failsCondition = ThreadLocal.withInitial(() -> false);

    CannedAwsReplies(String table) {
        this.batchOfItems = Bytes.utf8("""
            {"Responses":{"%s":[%s]},"UnprocessedKeys":{},"ConsumedCapacity":[%s]}""".formatted(table, ITEM, CAPACITY));
    }

    /** Chooses whether DynamoDB refuses the next requests of this thread. */
    void setConditionFails(boolean fails) {
        failsCondition.set(fails);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                if (request.contentStreamProvider().isPresent()) {
                    try (InputStream body =
                            request.contentStreamProvider().get().newStream()) {
                        body.transferTo(OutputStream.nullOutputStream());
                    }
                }
                SdkHttpRequest head = request.httpRequest();
                return head.firstMatchingHeader("X-Amz-Target")
                        .map(CannedAwsReplies.this::ofDynamoDb)
                        .orElseGet(() -> ofS3(head));
            }

            @Override
            public void abort() {}
        };
    }

    private HttpExecuteResponse ofDynamoDb(String operation) {
        Bytes success = operation.endsWith("BatchGetItem") ? batchOfItems : SUCCESS;
        Bytes body = failsCondition.get() ? CONDITION_FAILED : success;
        CRC32 checksum = new CRC32();
        checksum.update(body.asByteBuffer());
        return reply(
                SdkHttpResponse.builder()
                        .statusCode(failsCondition.get() ? 400 : 200)
                        .putHeader("x-amz-crc32", Long.toString(checksum.getValue())),
                body);
    }

    private static HttpExecuteResponse ofS3(SdkHttpRequest request) {
        return reply(
                SdkHttpResponse.builder()
                        .statusCode(200)
                        .putHeader("Last-Modified", DATE)
                        .putHeader("x-amz-server-side-encryption", "aws:kms")
                        .putHeader("x-amz-server-side-encryption-bucket-key-enabled", "true")
                        .putHeader("x-amz-meta-creation", "0"),
                Bytes.utf8(bodyOf(request)));
    }

    private static String bodyOf(SdkHttpRequest request) {
        if (request.encodedPath().endsWith("/invocations")) {
            return "null";
        }
        return request.method() == SdkHttpMethod.PUT ? "" : XML;
    }

    private static HttpExecuteResponse reply(SdkHttpResponse.Builder head, Bytes body) {
        return HttpExecuteResponse.builder()
                .response(head.putHeader("Date", DATE)
                        .putHeader("Content-Length", Integer.toString(body.size()))
                        .build())
                .responseBody(AbortableInputStream.create(new ByteArrayInputStream(body.toByteArray())))
                .build();
    }

    @Override
    public void close() {}
}
