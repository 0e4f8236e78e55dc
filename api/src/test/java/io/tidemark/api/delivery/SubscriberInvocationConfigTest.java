package io.tidemark.api.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriberInvocationConfigTest {
    private static final String BILLING = "arn:aws:lambda:eu-central-1:111122223333:function:billing";

    private final Function<String, Optional<String>> onlyBilling =
            SubscriberInvocationConfig.onlyListed(List.of(BILLING));

    @ParameterizedTest
    @ValueSource(strings = {BILLING, BILLING + ":live", BILLING + ":7"})
    void functionOnAllowListIsAcceptedWithAnyVersion(String function) {
        assertThat(onlyBilling.apply(function)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {BILLING + "2", "billing", "http://127.0.0.1/", ""})
    void errorExplainsHowToAllowAForbiddenFunction(String function) {
        assertThat(onlyBilling.apply(function))
                .hasValueSatisfying(reason -> assertThat(reason).contains(BILLING, "subscriber_functions"));
    }

    @Test
    void emptyAllowListForbidsDeliveryToAnyLambda() {
        assertThat(SubscriberInvocationConfig.onlyListed(List.of()).apply(BILLING))
                .hasValueSatisfying(reason -> assertThat(reason).contains("is not allowed to call any function"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://127.0.0.1:9000/",
                "https://example.com/a?b=c",
                "http://my_app:8000/",
                "http://a:b@my_app",
                "http://[::1]:65535/"
            })
    void localServerAcceptsHttpUrlAsSubscriptionFunction(String function) {
        assertThat(SubscriberInvocationConfig.refuseUnlessUrl(function)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BILLING,
                "ftp://example.com/",
                "http:///",
                "not a url",
                "",
                "http://a:99999/",
                "http://my_app:99999/",
                "http://a:0/",
                "http://a:b/",
                "http://:80/"
            })
    void localServerRejectsSubscriberThatIsNotAnHttpUrl(String function) {
        assertThat(SubscriberInvocationConfig.refuseUnlessUrl(function)).isPresent();
    }
}
