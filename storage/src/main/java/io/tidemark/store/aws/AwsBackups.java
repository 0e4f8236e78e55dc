package io.tidemark.store.aws;

import io.tidemark.store.Backups;
import io.tidemark.store.StoreUnavailableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.DescribeContinuousBackupsRequest;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.PointInTimeRecoveryStatus;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.RestoreTableToPointInTimeRequest;
import software.amazon.awssdk.services.dynamodb.model.TableAlreadyExistsException;
import software.amazon.awssdk.services.dynamodb.model.TableInUseException;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;

/** The {@link Backups} of a deployment on AWS. It uses the connections of its {@link AwsStores}. Thread-safe. */
public final class AwsBackups implements Backups {
    /** One request can also remove this many. */
    private static final int VERSIONS_PER_PAGE = 1_000;

    private final String table;
    private final DynamoDbClient dynamo;
    private final S3Bucket bucket;
    private final int versionsPerPage;

    AwsBackups(String table, DynamoDbClient dynamo, S3Bucket bucket, int versionsPerPage) {
        this.table = table;
        this.dynamo = dynamo;
        this.bucket = bucket;
        this.versionsPerPage = versionsPerPage;
    }

    public static Backups of(AwsStores stores) {
        return stores.backups(VERSIONS_PER_PAGE);
    }

    @Override
    public Optional<Window> window() {
        DescribeContinuousBackupsRequest.Builder request =
                DescribeContinuousBackupsRequest.builder().tableName(table);
        return Optional.ofNullable(bucket.calls()
                        .call(
                                onTable("DescribeContinuousBackups", table, false),
                                request,
                                () -> dynamo.describeContinuousBackups(request.build()))
                        .continuousBackupsDescription()
                        .pointInTimeRecoveryDescription())
                .filter(backups -> backups.pointInTimeRecoveryStatus() == PointInTimeRecoveryStatus.ENABLED)
                .map(backups -> new Window(backups.earliestRestorableDateTime(), backups.latestRestorableDateTime()));
    }

    @Override
    public TableState stateOf(String name) {
        DescribeTableRequest.Builder request = DescribeTableRequest.builder().tableName(name);
        return bucket.calls().call(onTable("DescribeTable", name, false), request, () -> {
            try {
                TableStatus status =
                        dynamo.describeTable(request.build()).table().tableStatus();
                // A table in any other state answers requests, or refuses them with its reason.
                return status == TableStatus.CREATING || status == TableStatus.DELETING
                        ? TableState.CHANGING
                        : TableState.READY;
            } catch (ResourceNotFoundException _) {
                return TableState.MISSING;
            }
        });
    }

    @Override
    public void beginRestore(String newTable, Instant time) {
        RestoreTableToPointInTimeRequest.Builder request = RestoreTableToPointInTimeRequest.builder()
                .sourceTableName(table)
                .targetTableName(newTable)
                // A forgotten copy of a fixed capacity would be billed for that capacity.
                .billingModeOverride(BillingMode.PAY_PER_REQUEST)
                .restoreDateTime(time);
        try {
            bucket.calls()
                    .call(
                            onTable("RestoreTableToPointInTime", table, true),
                            request,
                            () -> dynamo.restoreTableToPointInTime(request.build()));
        } catch (StoreUnavailableException e) {
            // This is also the answer to a second attempt, if the reply to the first one was lost.
            if (!(e.getCause() instanceof TableAlreadyExistsException || e.getCause() instanceof TableInUseException)) {
                throw e;
            }
        }
    }

    private static AwsCall onTable(String action, String name, boolean writes) {
        return new AwsCall("dynamodb:" + action, "table " + name, writes);
    }

    @Override
    public Optional<Long> removeDeleteMarkers(String prefix, Instant since, LongConsumer progress) {
        if (!hasHadVersioning()) {
            return Optional.empty();
        }
        long removed = 0;
        Optional<ListObjectVersionsResponse> page = Optional.of(list(prefix, ListObjectVersionsRequest.builder()));
        while (page.isPresent()) {
            // A deletion that was sent twice has left two markers, so not only the latest one of a key must go.
            List<ObjectIdentifier> markers = page.get().deleteMarkers().stream()
                    .filter(marker -> !marker.lastModified().isBefore(since))
                    .map(marker -> ObjectIdentifier.builder()
                            .key(marker.key())
                            .versionId(marker.versionId())
                            .build())
                    .toList();
            // The next page begins behind a version of this one. So it is listed while that version still exists.
            page = page.filter(last -> Boolean.TRUE.equals(last.isTruncated()))
                    .map(last -> list(
                            prefix,
                            ListObjectVersionsRequest.builder()
                                    .keyMarker(last.nextKeyMarker())
                                    .versionIdMarker(last.nextVersionIdMarker())));
            if (!markers.isEmpty()) {
                bucket.delete("s3:DeleteObjectVersion", markers);
            }
            removed += markers.size();
            progress.accept(removed);
        }
        return Optional.of(removed);
    }

    private boolean hasHadVersioning() {
        GetBucketVersioningRequest.Builder request =
                GetBucketVersioningRequest.builder().bucket(bucket.name());
        return bucket.read("s3:GetBucketVersioning", request, () -> bucket.s3().getBucketVersioning(request.build()))
                        .status()
                != null;
    }

    private ListObjectVersionsResponse list(String prefix, ListObjectVersionsRequest.Builder request) {
        request.bucket(bucket.name()).prefix(prefix).maxKeys(versionsPerPage);
        return bucket.read("s3:ListBucketVersions", request, () -> bucket.s3().listObjectVersions(request.build()));
    }
}
