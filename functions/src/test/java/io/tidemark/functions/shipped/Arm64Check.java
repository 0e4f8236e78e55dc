package io.tidemark.functions.shipped;

import static io.tidemark.functions.shipped.SampleDeployment.JSON;
import static io.tidemark.functions.shipped.SampleDeployment.START_MS;
import static io.tidemark.functions.shipped.SampleDeployment.TOPICS;
import static io.tidemark.functions.shipped.SampleDeployment.call;
import static io.tidemark.functions.shipped.TestGatewayEvent.get;
import static io.tidemark.functions.shipped.TestGatewayEvent.post;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the deployment package on a Java for arm64. {@code system-tests/functions-on-arm64/run} starts it. */
@NeedsAws
class Arm64Check {
    private static final List<String> CODECS = List.of("uncompressed", "gzip", "snappy", "lz4", "zstd");

    /** This process writes the first orders of each topic, and the function the others. So each reads the other's batches. */
    private static final int FIRST_ORDERS = 300;

    private static final int ORDERS = 400;

    @Test
    void eachCodecIsWrittenMergedLookedUpAndSearchedWithNativeLibraries() throws IOException, InterruptedException {
        DeploymentPackage shipped = DeploymentPackage.unpack(Path.of("target"));
        try (SampleDeployment sample = new SampleDeployment()) {
            CODECS.forEach(codec -> sample.fill(codec, codec, FIRST_ORDERS / 3, _ -> 3));

            // The warm-up of this function is too slow on an emulated processor.
            try (PackagedFunction produce =
                    PackagedFunction.start(shipped, PackagedFunction.HANDLER, sample.environment("produce"))) {
                CODECS.forEach(codec -> write(produce, codec));
                assertThat(produce.mappedFiles())
                        .contains("arm64", "libamazonCorrettoCryptoProvider", "libsnappyjava", "libzstd-jni");
            }
            try (PackagedFunction maintenance = restore(sample, shipped, "maintenance")) {
                CODECS.forEach(codec -> merge(maintenance, codec));
            }
            try (PackagedFunction lookup = restore(sample, shipped, "lookup")) {
                CODECS.forEach(codec -> lookUp(lookup, codec));
            }
            try (PackagedFunction fetch = restore(sample, shipped, "fetch")) {
                CODECS.forEach(codec -> search(fetch, codec));
                assertThat(fetch.mappedFiles()).contains("arm64", "libsnappyjava", "libzstd-jni", "liblz4-java");
                // The library loads this class when it encrypts.
                assertThat(fetch.loadedClasses()).anyMatch(name -> name.contains(".NativeEvpCipherCtx "));
            }
            for (String codec : CODECS) {
                assertThat(sample.send("POST", TOPICS + codec + "/records:read", "{\"key\":\"order-199\"}"))
                        .contains(SampleDeployment.order(ORDERS - 1));
            }
        }
    }

    private static PackagedFunction restore(SampleDeployment sample, DeploymentPackage shipped, String handler)
            throws IOException, InterruptedException {
        return sample.restore(shipped, handler, "-Dtidemark.warmup.rounds=1");
    }

    private static void write(PackagedFunction produce, String topic) {
        String records = IntStream.range(FIRST_ORDERS, ORDERS)
                .mapToObj(n -> """
                    {"timestamp":%d,"key":{"type":"STRING","data":"order-%d"},"value":{"type":"JSON","data":%s}}""".formatted(START_MS + n, n / 2, SampleDeployment.order(n)))
                .collect(Collectors.joining());

        assertThat(call(produce, post(TOPICS + topic + "/records", records))
                        .path("body")
                        .asText())
                .contains("\"offset\":" + FIRST_ORDERS, "\"offset\":" + (ORDERS - 1));
    }

    private static void merge(PackagedFunction maintenance, String topic) {
        JsonNode report = call(
                maintenance,
                StrictJsonMapper.read("{\"topics\":[\"%s\"],\"steps\":[\"seal\",\"merge\"]}".formatted(topic)));

        assertThat(report.at("/done/merge").asInt()).as("%s", report).isPositive();
    }

    private static void lookUp(PackagedFunction lookup, String topic) {
        for (int order : List.of(0, 157, FIRST_ORDERS + 42)) {
            String target =
                    TOPICS + topic + "/partitions/0/offset?offset_type=timestamp&timestamp=" + (START_MS + order);

            assertThat(bodyOf(call(lookup, get(target, JSON)))
                            .findValue("offset")
                            .asInt(-1))
                    .as(topic)
                    .isEqualTo(order);
        }
    }

    private static void search(PackagedFunction fetch, String topic) {
        ObjectNode query = StrictJsonMapper.object().put("search", "Lisbon").put("limit", 20);
        List<Integer> found = new ArrayList<>();
        do {
            JsonNode page = bodyOf(call(fetch, post(TOPICS + topic + "/records:read", query.toString())));
            page.path("data").forEach(record -> found.add(record.path("offset").asInt()));
            query.put("page_token", page.path("next_page_token").textValue());
        } while (query.hasNonNull("page_token"));

        assertThat(found)
                .as(topic)
                .hasSizeGreaterThan(40)
                .isEqualTo(IntStream.range(0, ORDERS)
                        .filter(n -> SampleDeployment.order(n).contains("Lisbon"))
                        .boxed()
                        .toList());
    }

    private static JsonNode bodyOf(JsonNode response) {
        return StrictJsonMapper.read(response.path("body").asText());
    }
}
