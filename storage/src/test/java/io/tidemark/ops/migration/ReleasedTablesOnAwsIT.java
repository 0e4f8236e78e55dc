package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.layout.StoreLayout;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.StoredObject;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.store.embedded.AllItems;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies the items and objects that the releases have written to a table and a bucket, and migrates them there. */
@NeedsAws
class ReleasedTablesOnAwsIT {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    @Nightly
    void migratedTableAnswersLikeItsReleaseAndWorkGoesOn(int layout) throws IOException {
        ReleasedSample sample = ReleasedSample.stopped(layout, directory);
        try (AwsStores stores = AwsTestEndpoint.open(AwsTestEndpoint.newStores());
                EmbeddedStore local = EmbeddedStore.openReadOnly(sample.data())) {
            AllItems.in(sample.data()).forEach((key, item) -> stores.items().put(key, item, List.of()));
            for (StoredObject object : local.objects().list("", "", ObjectStore.MAX_LISTED)) {
                stores.objects()
                        .putIfAbsent(
                                object.key(),
                                local.objects().get(object.key(), 0, 1 << 20).orElseThrow());
            }
            MigratedSample migrated = new MigratedSample(sample, stores.objects(), stores.items());

            Migration.Result result = migrated.migration().run(Migration.Mode.PACED, _ -> {});

            assertThat(result.from()).isEqualTo(layout);
            assertThat(result.damaged()).isEmpty();
            assertThat(migrated.migration().layout()).isEqualTo(StoreLayout.NEWEST);
            migrated.assertAnswersLikeItsRelease();
            migrated.assertWorkGoesOn();
        }
    }
}
