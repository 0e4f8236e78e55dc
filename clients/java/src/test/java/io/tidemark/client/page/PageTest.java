package io.tidemark.client.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

final class PageTest {
    private static final List<Function<byte[], Optional<Page>>> BINARY_PARSERS =
            List.of(BinaryPage::parse, answer -> BinaryPage.parseShared(answer, /* needsDecoded= */ true));

    // BinaryRangePageTest of the module api has the same bytes.
    private static final String FIELDS = "00000002 7b7d";
    private static final String UP_TO_HEADERS = "00000003 0000000000000007 0000000000000009 03 00000000 00000001 76";
    private static final String RECORD = UP_TO_HEADERS + "00000001 00000002 c3a4 ffffffff";
    private static final String TOO_LARGE = "00000000 0000000000000008 ffffffffffffffff 04 ffffffff ffffffff 00000000";

    @Test
    void bytesThatTheApiDescribesGiveTheirRecord() {
        assertThat(BINARY_PARSERS)
                .map(parser -> parser.apply(bytes(FIELDS + RECORD)).orElseThrow())
                .flatMap(Page::records)
                .map(record -> List.of(
                                record.partition(),
                                record.offset(),
                                record.timestampMs(),
                                record.timestampType(),
                                record.key().isNull(),
                                record.key().size(),
                                record.value().shown(),
                                record.headers(),
                                record.flags())
                        .toString())
                .hasSize(2)
                .containsOnly("[3, 7, 9, LogAppendTime, false, 0, v, [{\"name\":\"ä\",\"value\":null}], [aborted]]");
    }

    @Test
    void jsonACutRecordAndATooLargeOneAreNoBinaryPage() {
        for (byte[] answer : List.of(
                "{\"kind\":\"KafkaRecordPage\"}".getBytes(UTF_8),
                bytes(FIELDS + RECORD.substring(0, RECORD.length() - 2)),
                bytes(FIELDS + UP_TO_HEADERS + "00000001 00000001 68 00000002 76"),
                bytes(FIELDS + RECORD + TOO_LARGE))) {
            assertThat(BINARY_PARSERS).allMatch(parser -> parser.apply(answer).isEmpty());
        }
    }

    @Test
    void valueThatMayHaveASchemaIsRefusedOnlyIfItMustBeDecoded() {
        byte[] answer = bytes(FIELDS + UP_TO_HEADERS.replace("00000001 76", "00000005 0000000001") + "00000000");

        assertThat(BINARY_PARSERS).allMatch(parser -> parser.apply(answer).isEmpty());
        assertThat(BinaryPage.parseShared(answer, /* needsDecoded= */ false)).isPresent();
    }

    @Test
    void manySmallHeadersNeedAboutTheMemoryThatTheirPageCounts() {
        String binary = UP_TO_HEADERS.replace(" 03 ", " 00 ") + "00000014" + "00000001 68 00000001 76".repeat(20);
        String json = "{'offset':7,'headers':[" + repeated(20, "{'name':'h','value':'dg==','text':'v'}") + "]}";
        String page = "{'kind':'KafkaRecordPage','data':[" + repeated(2_000, json) + "]}";

        BINARY_PARSERS.forEach(parser -> assertSmall(parser, bytes(FIELDS + binary.repeat(2_000))));
        assertSmall(Page::parse, page.replace('\'', '"').getBytes(UTF_8));
    }

    /** Counts the garbage too, and so allows three times as much. */
    private static void assertSmall(Function<byte[], Optional<Page>> parser, byte[] answer) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        assertThat(parser.apply(answer).orElseThrow().records())
                .hasSize(2_000)
                .allMatch(record -> record.headers().size() == 20);
        long before = threads.getCurrentThreadAllocatedBytes();

        Page page = parser.apply(answer).orElseThrow();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(3 * page.sizeBytes());
    }

    @Test
    void halfOfASurrogatePairStaysInADecodedValue() throws IOException {
        ObjectNode delivery = Page.JSON.createObjectNode();
        delivery.putObject("decoded_value").put("data", "a\uD83D");

        String data =
                ReadRecord.of(delivery).value().decoded().orElseThrow().data().orElseThrow();

        assertThat(Page.JSON.readTree(data).textValue()).isEqualTo("a\uD83D");
    }

    private static String repeated(int times, String json) {
        return String.join(",", Collections.nCopies(times, json));
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }
}
