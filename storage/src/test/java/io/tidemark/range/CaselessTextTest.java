package io.tidemark.range;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CaselessTextTest {
    @ParameterizedTest
    @CsvSource({
        "error, An ERROR here, true",
        "MÜNCHEN, in münchen, true",
        "ΟΔΟΣ, οδος, true",
        "istanbul, İSTANBUL, true",
        "𐐀, 𐐨, true",
        "'', '', true",
        "munchen, München, false",
        "a.c, abc, false",
        "errors, ERROR, false"
    })
    void onlyLetterCaseIsIgnored(String text, String data, boolean occurs) {
        assertThat(new CaselessText(Bytes.utf8(text)).occursIn(Bytes.utf8(data)))
                .isEqualTo(occurs);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void longTextThatNearlyMatchesEverywhereIsFoundInLinearTime() {
        assertThat(new CaselessText(Bytes.utf8("a".repeat(500_000) + "b"))
                        .occursIn(Bytes.utf8("A".repeat(4_000_000) + "B")))
                .isTrue();
    }

    @Test
    void textBetweenInvalidBytesIsFound() {
        Bytes invalid = Bytes.wrap(new byte[] {(byte) 0xff, (byte) 0xe2});

        assertThat(new CaselessText(Bytes.utf8("tea"))
                        .occursIn(Bytes.concat(List.of(invalid, Bytes.utf8("TEA"), invalid))))
                .isTrue();
    }

    @Test
    void longerSpellingIsFoundAtEachPlaceAroundTheEndOfAPart() {
        String kelvinSigns = Character.toString(0x212a).repeat(4);
        CaselessText text = new CaselessText(Bytes.utf8("kkkk"));

        for (int before = CaselessText.STEP_BYTES - 16; before < CaselessText.STEP_BYTES + 16; before++) {
            assertThat(text.occursIn(Bytes.utf8("x".repeat(before) + kelvinSigns)))
                    .as("after %d bytes", before)
                    .isTrue();
        }
    }
}
