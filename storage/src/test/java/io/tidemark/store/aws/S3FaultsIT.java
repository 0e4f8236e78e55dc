package io.tidemark.store.aws;

import static io.tidemark.store.aws.LossyAwsConnection.assertUnavailable;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.aws.AwsSettings.AwsCallLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which failed requests to S3 are retried, and which errors Tidemark reports for the others. */
@Exhaustive
class S3FaultsIT {
    private static final AwsCallLimits WITHOUT_RETRY = new AwsCallLimits(
            AwsTestEndpoint.LONG_TIMEOUT.connect(),
            AwsTestEndpoint.LONG_TIMEOUT.attempt(),
            AwsTestEndpoint.LONG_TIMEOUT.call(),
            1,
            1);
    private static final Bytes CONTENT = Bytes.utf8("content");

    private static final LossyAwsConnection WIRE = new LossyAwsConnection(InProcessS3.newBucket());
    private static final FaultProxy PROXY = WIRE.proxy();

    private final ObjectStore objects = WIRE.stores().objects();

    @AfterAll
    static void close() {
        WIRE.close();
    }

    @BeforeEach
    void resetProxy() {
        PROXY.reset();
    }

    @AfterEach
    void finishLateRequests() {
        PROXY.releaseLate();
    }

    @WithEachTemporaryFault
    void retriedPutReturnsTrueIfItsFirstAttemptHasStoredTheObject(AwsConnectionFault fault) {
        PROXY.injectOnce("PutObject", fault);
        assertThat(WIRE.stores(fault).objects().putIfAbsent("put/" + fault, CONTENT))
                .isTrue();
        PROXY.releaseLate();
        // Expected requests: 1 without a fault, and 2 with a fault (the attempt and its retry).
        assertThat(PROXY.sent("PutObject")).isEqualTo(fault == AwsConnectionFault.NONE ? 1 : 2);
        assertThat(objects.get("put/" + fault, 0, 99)).contains(CONTENT);
    }

    @WithEachTemporaryFault
    void retriedPutReturnsFalseIfAnotherObjectHasTheSameKey(AwsConnectionFault fault) {
        objects.putIfAbsent("taken/" + fault, Bytes.utf8("first"));
        PROXY.injectOnce("PutObject", fault);
        assertThat(WIRE.stores(fault).objects().putIfAbsent("taken/" + fault, CONTENT))
                .isFalse();
        PROXY.releaseLate();
        assertThat(objects.get("taken/" + fault, 0, 99)).contains(Bytes.utf8("first"));
    }

    @Test
    void putReportsUnknownOutcomeIfResponseIsLost() {
        PROXY.inject(operation ->
                operation.equals("PutObject") ? AwsConnectionFault.DROPPED_REPLY : AwsConnectionFault.NONE);
        assertUnavailable(() -> objects.putIfAbsent("never", CONTENT), Effect.UNKNOWN, Kind.OUTAGE);
        assertThat(PROXY.sent("PutObject")).isEqualTo(AwsTestEndpoint.LONG_TIMEOUT.attempts());
        assertThat(objects.get("never", 0, 99)).contains(CONTENT);
    }

    @Test
    void failedReadIsReportedAsSafeToRetry() {
        PROXY.inject(_ -> AwsConnectionFault.ERROR_503);
        assertUnavailable(() -> objects.get("o", 0, 9), Effect.NONE, Kind.OUTAGE);
        assertUnavailable(() -> objects.list("o", "", 9), Effect.NONE, Kind.OUTAGE);
        PROXY.inject(_ -> AwsConnectionFault.THROTTLED);
        assertUnavailable(() -> objects.get("o", 0, 9), Effect.NONE, Kind.THROTTLED);
    }

    @Test
    void putReportsThatNothingWasWrittenIfS3IsUnreachable() throws IOException {
        // Reserves a port on which no server listens, so that all connections to this port fail.
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            URI unreachable = URI.create("https://127.0.0.1:" + reserved.getLocalPort());
            try (AwsStores stores = AwsTestEndpoint.open(
                    WIRE.settings().withEndpoint(unreachable).withLimits(WITHOUT_RETRY))) {
                assertUnavailable(() -> stores.objects().putIfAbsent("o", CONTENT), Effect.NONE, Kind.OUTAGE);
            }
        }
    }

    /** Returns the retriable faults, except for the delays, which would make a test slow. */
    static Stream<AwsConnectionFault> quickFaults() {
        return Stream.of(AwsConnectionFault.values()).filter(fault -> fault.isTemporary() && !fault.isLate());
    }

    @ParameterizedTest
    @MethodSource("quickFaults")
    void temporaryFailureOfGetListOrDeleteIsRetried(AwsConnectionFault fault) {
        String key = "read/" + fault;
        objects.putIfAbsent(key, CONTENT);
        PROXY.injectOnce("GetObject", fault);
        assertThat(objects.get(key, 3, 4)).contains(Bytes.utf8("tent"));
        PROXY.injectOnce("ListObjectsV2", fault);
        assertThat(objects.list(key, "", 9)).hasSize(1);
        PROXY.injectOnce("DeleteObjects", fault);
        objects.delete(List.of(key));
        assertThat(objects.get(key, 0, 9)).isEmpty();
    }

    /**
     * Returns the faults to inject into large uploads. Each upload takes a second, so only thorough test runs try more
     * than two faults.
     */
    static Stream<AwsConnectionFault> faultsOfLargeUploads() {
        return SeededTestRunner.THOROUGH
                ? quickFaults()
                : Stream.of(AwsConnectionFault.DROPPED_REPLY, AwsConnectionFault.ERROR_503);
    }

    @ParameterizedTest
    @MethodSource("faultsOfLargeUploads")
    void multipartUploadSucceedsIfOneRequestOrReplyGetsLost(AwsConnectionFault fault) {
        Bytes part = Bytes.wrap(new byte[S3ObjectWriter.PART_BYTES]);
        for (String operation : List.of("CreateMultipartUpload", "UploadPart", "CompleteMultipartUpload")) {
            String key = "parts/" + operation + "/" + fault;
            PROXY.injectOnce(operation, fault);
            try (ObjectWriter writer = objects.write(key)) {
                writer.append(part);
                writer.append(CONTENT);
                assertThat(writer.commitIfAbsent()).as(key).isTrue();
            }
            assertThat(objects.get(key, part.size() - 1, 99))
                    .as(key)
                    .contains(Bytes.concat(List.of(Bytes.wrap(new byte[1]), CONTENT)));
        }
    }
}
