package io.tidemark.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.suite.BinaryRangePages;
import io.tidemark.common.Bytes;
import io.tidemark.range.RangeRecord;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.record.TimestampType;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BinaryRangePageTest {
    private static final Bytes ENCODED = Bytes.wrap(HexFormat.of().parseHex("""
        00000002 7b7d
        00000003 0000000000000007 0000000000000009 03 00000000 00000001 76 00000001 00000002 c3a4 ffffffff
        00000000 0000000000000008 ffffffffffffffff 04 ffffffff ffffffff 00000000
        """.replaceAll("\\s", "")));

    @Test
    void pageHasTheBytesThatTheApiDescribes() {
        StoredRecord record = new StoredRecord(
                7,
                9,
                Optional.of(Bytes.EMPTY),
                Optional.of(Bytes.utf8("v")),
                List.of(new RecordHeader("ä", Optional.empty())));
        BinaryRangePage page = new BinaryRangePage(
                Bytes.utf8("{}"),
                List.of(
                        new RangeRecord(3, record, TimestampType.LOG_APPEND_TIME, true, false),
                        new RangeRecord(
                                0, StoredRecord.withoutContent(8, -1), TimestampType.CREATE_TIME, false, true)));

        assertThat(page.encode(_ -> Optional.empty())).isEqualTo(ENCODED);
        assertThat(BinaryRangePages.decode(ENCODED)).hasValue(page);
    }

    @Test
    void jsonAndACutRecordAreNoPage() {
        assertThat(BinaryRangePages.decode(Bytes.utf8("{\"kind\":\"KafkaRecordPage\"}")))
                .isEmpty();
        assertThat(BinaryRangePages.decode(ENCODED.slice(0, ENCODED.size() - 1)))
                .isEmpty();
    }
}
