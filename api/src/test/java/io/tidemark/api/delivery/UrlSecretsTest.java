package io.tidemark.api.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UrlSecretsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://ann:secret@host:8/a?key=secret&b=/c@d | https://***@host:8/a?***
            http://secret@[::1]?secret                   | http://***@[::1]?***
            http://host/a@b#secret                       | http://host/a@b#***
            cannot connect to http://ann:secr…           | cannot connect to http://***…
            no route for /hook?key=secret here           | no route for /hook?*** here
            arn:aws:lambda:eu-west-1:1:function:a        | arn:aws:lambda:eu-west-1:1:function:a
            """)
    void onlyLoginQueryAndFragmentAreHidden(String text, String shown) {
        assertThat(UrlSecrets.hide(text)).isEqualTo(shown);
    }
}
