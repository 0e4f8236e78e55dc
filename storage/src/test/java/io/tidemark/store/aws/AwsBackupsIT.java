package io.tidemark.store.aws;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.store.Backups;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.StoredObject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

@NeedsAws
class AwsBackupsIT {
    private final AwsSettings settings = AwsTestEndpoint.newStores();
    private final FaultProxy proxy = new FaultProxy(settings.endpoint().orElseThrow());
    private final AwsStores stores = AwsTestEndpoint.open(settings.withEndpoint(proxy.uri()));
    private final Backups backups = stores.backups(/* versionsPerPage= */ 3);

    @AfterEach
    void close() {
        stores.close();
        proxy.close();
    }

    private void putAndDelete(List<String> keys) {
        keys.forEach(key -> stores.objects().putIfAbsent(key, Bytes.utf8(key)));
        stores.objects().delete(keys);
    }

    private List<String> keys() {
        return stores.objects().list("", "", 100).stream()
                .map(StoredObject::key)
                .toList();
    }

    @Test
    void onlyNewerMarkersGoFromAllPagesAlsoTwoOfOneKey() {
        AwsTestEndpoint.enableVersioning(settings);
        putAndDelete(List.of("data/0-old", "data/5-old"));
        Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        ConditionWaiter.holds("the next second has begun", () -> Instant.now().isAfter(time));
        List<String> newer = IntStream.range(0, 7).mapToObj(i -> "data/" + i).toList();
        putAndDelete(newer);
        stores.objects().delete(List.of("data/3"));
        List<Long> progress = new ArrayList<>();

        assertThat(backups.removeDeleteMarkers("segments/", time, _ -> {})).contains(0L);
        assertThat(backups.removeDeleteMarkers("", time, progress::add)).contains(8L);

        assertThat(keys()).isEqualTo(newer);
        assertThat(progress).hasSizeGreaterThan(3).isSorted();
        assertThat(backups.removeDeleteMarkers("", time, _ -> {})).contains(0L);
    }

    @Test
    void removalWhoseReplyIsLostKeepsTheObject() {
        AwsTestEndpoint.enableVersioning(settings);
        putAndDelete(List.of("data/0"));
        proxy.injectOnce("DeleteObjects", AwsConnectionFault.DROPPED_REPLY);

        assertThat(backups.removeDeleteMarkers("", Instant.EPOCH, _ -> {})).contains(1L);

        assertThat(proxy.reached("DeleteObjects")).isEqualTo(3);
        assertThat(keys()).containsExactly("data/0");
    }

    @Test
    void bucketWithoutVersioningIsNotListed() {
        assertThat(backups.removeDeleteMarkers("", Instant.EPOCH, _ -> {
                    throw new AssertionError("a page was listed");
                }))
                .isEmpty();
    }

    @Test
    @DisabledIfSystemProperty(named = "tidemark.localstack", matches = "true", disabledReason = "it restores no table")
    void restoreWhoseReplyIsLostHasBegun() {
        String restored = settings.table() + "-restored";
        assertThat(backups.window()).isEmpty();
        AwsTestEndpoint.enableBackups(settings);
        assertThat(backups.stateOf(restored)).isEqualTo(Backups.TableState.MISSING);
        proxy.injectOnce("RestoreTableToPointInTime", AwsConnectionFault.DROPPED_REPLY);

        backups.beginRestore(restored, backups.window().orElseThrow().latest());

        assertThat(proxy.reached("RestoreTableToPointInTime")).isEqualTo(2);
        // The emulator ignores this field.
        assertThat(proxy.requests("RestoreTableToPointInTime").get(0).body().utf8())
                .contains("\"BillingModeOverride\":\"PAY_PER_REQUEST\"");
        assertThat(backups.stateOf(restored)).isEqualTo(Backups.TableState.READY);
    }
}
