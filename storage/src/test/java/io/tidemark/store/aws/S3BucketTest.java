package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectsRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;

/** Tests the errors that DeleteObjects reports for single keys. It uses a stub, because moto reports none. */
final class S3BucketTest {

    @ParameterizedTest
    @ValueSource(strings = {"NoSuchVersion", "NoSuchKey"})
    void repeatedDeleteSucceeds(String code) {
        assertThatCode(() -> deleteWithErrors(code, code)).doesNotThrowAnyException();
    }

    @Test
    void deniedKeyAfterAMissingVersionFailsTheDelete() {
        assertThatThrownBy(() -> deleteWithErrors("NoSuchVersion", "AccessDenied"))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("AccessDenied")
                .hasMessageNotContaining("NoSuchVersion");
    }

    private static void deleteWithErrors(String... codes) {
        List<S3Error> errors = Stream.of(codes)
                .map(code -> S3Error.builder().code(code).key("data/1").build())
                .toList();
        AwsRequestSender calls = new AwsRequestSender(1, Duration.ofMinutes(1));
        ObjectIdentifier version =
                ObjectIdentifier.builder().key("data/1").versionId("v1").build();
        new S3Bucket("log", new StubS3(errors), calls, /* checksums= */ false)
                .delete("s3:DeleteObjectVersion", List.of(version));
    }

    private record StubS3(List<S3Error> errors) implements S3Client {
        @Override
        public DeleteObjectsResponse deleteObjects(DeleteObjectsRequest request) {
            return DeleteObjectsResponse.builder().errors(errors).build();
        }

        @Override
        public String serviceName() {
            return SERVICE_NAME;
        }

        @Override
        public void close() {}
    }
}
