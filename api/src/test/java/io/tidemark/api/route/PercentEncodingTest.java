package io.tidemark.api.route;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PercentEncodingTest {
    @ParameterizedTest
    @CsvSource({"plain,plain", "a%20b,a b", "%C3%A4,ä", "%c3%a4x,äx", "ä%2F,ä/", "a+b,a+b", "%25,%"})
    void validPercentEncodingIsDecoded(String encoded, String decoded) {
        assertThat(PercentEncoding.decode(encoded)).contains(decoded);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%", "a%2", "%zz", "%2z", "%-1", "%+1", "%C3", "%C0%80", "%ED%A0%80", "%٣٣"})
    void invalidPercentEncodingIsNotDecoded(String encoded) {
        assertThat(PercentEncoding.decode(encoded)).isEmpty();
    }

    @Test
    void textWithUnpairedSurrogateCannotBeEncodedAsUtf8() {
        assertThat(StrictUtf8Codec.encode("a\ud800")).isEmpty();
        assertThat(StrictUtf8Codec.encode("\ud83d\ude00"))
                .map(bytes -> bytes.length)
                .contains(4);
    }

    @Test
    void invalidUtf8CannotBeDecoded() {
        assertThat(StrictUtf8Codec.decode(new byte[] {(byte) 0xff})).isEmpty();
        assertThat(StrictUtf8Codec.decode(new byte[] {'o', 'k'})).contains("ok");
    }
}
