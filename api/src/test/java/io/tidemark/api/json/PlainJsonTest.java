package io.tidemark.api.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.common.Bytes;
import io.tidemark.store.SeededTestRunner;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlainJsonTest {
    private static final String USUAL = """
            {"a":[1,-0.50,true,false,null,{},[]], "b": {"a":"Zürich €😀\\n\\u00e4\\"","b":10},"c":""}""";

    @Test
    void usualJsonNeedsNoParser() {
        assertThat(PlainJson.isObjectOrArray(Bytes.utf8(USUAL).toByteArray())).isTrue();
    }

    @Test
    void changedJsonIsTakenOnlyIfTheParserTakesIt() throws InterruptedException {
        byte[] usual = Bytes.utf8(USUAL).toByteArray();
        SeededTestRunner.forEach(1, 100, seed -> {
            Random random = new Random(seed);
            for (int i = 0; i < 50_000; i++) {
                Bytes text = Bytes.wrap(usual);
                for (int left = random.nextInt(3); left >= 0; left--) {
                    int at = random.nextInt(text.size());
                    byte[] added = {
                        random.nextInt(4) == 0 ? (byte) random.nextInt() : usual[random.nextInt(usual.length)]
                    };
                    text = Bytes.concat(List.of(
                            text.slice(0, at),
                            Bytes.wrap(added).slice(0, random.nextInt(2)),
                            text.part(at + random.nextLong(3), text.size())));
                }
                requireAgreement(text);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {19, 20, 21, 63, 64, 65, 97, 101, 1_001, 50_001})
    void jsonAroundEachLimitIsTakenOnlyIfTheParserTakesIt(int size) {
        String fields =
                IntStream.range(0, size).mapToObj(i -> "\"" + i + "\":1,").collect(Collectors.joining());
        Stream.of(
                        "[".repeat(size) + "]".repeat(size),
                        "[" + "1".repeat(size) + "]",
                        "{\"" + "n".repeat(size) + "\":1}",
                        "{" + fields + "\"0\":1}",
                        "{" + fields + "\"\\u0030\":1}")
                .map(Bytes::utf8)
                .forEach(PlainJsonTest::requireAgreement);
    }

    private static void requireAgreement(Bytes text) {
        if (PlainJson.isObjectOrArray(text.toByteArray())) {
            assertThat(StrictUtf8Codec.decode(text.toByteArray()).filter(json -> StrictJsonMapper.isJson(json, 4)))
                    .as(text::utf8)
                    .isPresent();
        }
    }
}
