import io.tidemark.layout.MaintenancePause;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.sweep.BucketOwnership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Writes the sample of release 0.11.0. Arguments: the sample's directory, and the release's script. It adds the directory
 * {@code restored} to what the sample of release 0.10.0 has. That is {@code deployment} under the name of another table, which
 * has adopted the bucket, and whose maintenance is paused. Both happened at the time of the deployment.
 */
public final class WriteRelease0110 {
    public static void main(String[] arguments) throws Exception {
        WriteRelease0100.main(arguments);
        Path sample = Path.of(arguments[0]);
        Path deployment = sample.resolve("deployment");
        Path restored = sample.resolve("restored");
        try (Stream<Path> files = Files.walk(deployment)) {
            for (Path file : files.toList()) {
                Files.copy(file, restored.resolve(deployment.relativize(file)));
            }
        }
        Instant now = Instant.ofEpochMilli(Long.parseLong(Files.readString(sample.resolve("deployment-time.txt"))));
        Clock clock = Clock.fixed(now, ZoneOffset.UTC);
        try (EmbeddedStore store = EmbeddedStore.open(restored)) {
            ItemStore table = asTable(store.items());
            new BucketOwnership(store.objects(), table)
                    .adopt(new RuntimeEnvironment(clock, new Random(110), pause -> {}, Runnable::run));
            MaintenancePause.begin(table, clock);
        }
    }

    private static ItemStore asTable(ItemStore items) {
        return new ForwardingItemStore(items) {
            @Override
            public Optional<String> tableName() {
                return Optional.of("orders-restored");
            }

            @Override
            public boolean isDirectory() {
                return false;
            }
        };
    }
}
