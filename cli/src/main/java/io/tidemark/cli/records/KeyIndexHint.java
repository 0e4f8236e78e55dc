package io.tidemark.cli.records;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Terminal;
import java.util.Optional;

/** Names the config of the key index after a scan for a key that one request could not finish. The page does so in records.js. */
final class KeyIndexHint {
    private static final String CONFIG = "tidemark.key.index";

    private KeyIndexHint() {}

    static Optional<String> afterLongScan(ApiClient api, SourceOptions source, ConditionOptions conditions) {
        if (conditions.key().isEmpty() || !Terminal.showsErrors()) {
            return Optional.empty();
        }
        try {
            return Optional.of(api.config(source.topic, CONFIG))
                    .filter(value -> value.equalsIgnoreCase("false"))
                    .map(_ -> "tidemark: this search for a key scans the topic. An index makes it faster:"
                            + " tidemark topics configure " + source.topic + " " + CONFIG + "=true");
        } catch (CommandFailure hintsNeverFailACommand) {
            return Optional.empty();
        }
    }
}
