package io.tidemark.functions.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.KafkaEvent;
import io.tidemark.Exhaustive;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.functions.FixedLambdaContext;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the handlers that the manual shows for subscriptions and for the functions of queues. */
class SubscriptionGuideTest {
    private static final Path DOCS = Path.of("..", "docs");

    /** The console blocks of the guide, or IdempotentHandlerIT, run the file. */
    @ParameterizedTest
    @CsvSource({"subscriptions.md, billing.py", "subscriptions.md, projection.py", "queue-functions.md, packing.py"})
    void guideShowsTheHandlerThatItRuns(String guide, String handler) throws Exception {
        String code = Files.readString(DOCS.resolve("examples").resolve(handler));

        assertThat(Files.readString(DOCS.resolve(guide))).contains("```python\n" + code + "```");
    }

    @Test
    @Exhaustive
    void javaExampleInReferenceCompilesAndHandlesAnEvent(@TempDir Path directory) throws Exception {
        String page = Files.readString(DOCS.resolve("reference/delivery.md"));
        Matcher code = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL).matcher(page);
        assertThat(code.find()).isTrue();
        Path source = Files.writeString(directory.resolve("Billing.java"), code.group(1));
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-cp", System.getProperty("java.class.path"), source.toString());
        assertThat(status).isZero();

        String printed;
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            @SuppressWarnings("unchecked") // the page says which types the function has
            RequestHandler<KafkaEvent, String> function = (RequestHandler<KafkaEvent, String>)
                    loader.loadClass("Billing").getConstructor().newInstance();
            printed = printedBy(() -> assertThat(function.handleRequest(
                            LambdaKafkaEventCodecTest.orders(), FixedLambdaContext.with(Duration.ZERO)))
                    .isNull());
        }

        assertThat(printed).isEqualTo("orders 15: {\"item\":\"tea\"}" + System.lineSeparator());
        assertThat(LambdaKafkaEventCodecTest.response("null")).isEqualTo(new Response.Handled());
    }

    private static String printedBy(Runnable action) {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            action.run();
        } finally {
            System.setOut(before);
        }
        return printed.toString(StandardCharsets.UTF_8);
    }
}
