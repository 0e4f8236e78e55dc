package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent.RequestContext;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.maintenance.CapturedLogMessages;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // captures the log
final class ChangeLogOnLambdaTest {
    private static final String TOPICS = "/v3/clusters/test/topics";
    private static final String ROLE = "arn:aws:sts::111122223333:assumed-role/ops/ann";

    private final FaultInjector faults = new FaultInjector();
    private final LambdaApiHost host = new LambdaApiHost();
    private final RequestContext.Authorizer authorizer = new RequestContext.Authorizer();

    @BeforeEach
    void start() {
        TopicEnvironment env = TopicEnvironment.inMemory(1);
        host.start(TestDependencies.of(env.process(faults), "test", Clock.systemUTC()));
    }

    @Test
    void signedChangeIsLoggedWithItsRoleAndARefusedOneIsNot() {
        authorizer.setIam(RequestContext.IAM.builder().withUserArn(ROLE).build());

        assertThat(linesOf("POST", TOPICS, "{\"topic_name\":\"new\"}"))
                .containsExactly("INFO createTopic user=" + ROLE + " address=192.0.2.7 topic=new");
        assertThat(linesOf("POST", TOPICS, "{\"topic_name\":\"new\"}")).isEmpty();
    }

    @Test
    void changeWithATokenDuringAFailureOfTheStoreHasAnUnknownOutcome() {
        authorizer.setJwt(new RequestContext.Authorizer.JWT(Map.of("sub", "job"), List.of()));
        faults.fail(_ -> true);

        assertThat(linesOf("DELETE", TOPICS + "/old", ""))
                .containsExactly("INFO deleteTopic user=jwt:job address=192.0.2.7 topic=old outcome=unknown");
    }

    @Test
    void erasureIsLoggedWithItsOffsetAndNoLineHasItsKey() {
        authorizer.setIam(RequestContext.IAM.builder().withUserArn(ROLE).build());
        linesOf("POST", TOPICS, "{\"topic_name\":\"people\"}");
        String path = TOPICS + "/people/keys:erase";
        String body = "{\"partition_id\":0,\"key\":{\"type\":\"STRING\",\"data\":\"secret\"}}";
        String line = "INFO eraseKey user=" + ROLE + " address=192.0.2.7 topic=people partition=0 ";

        try (CapturedLogMessages all = new CapturedLogMessages()) {
            assertThat(linesOf("POST", path, body)).containsExactly(line + "offset=0");
            assertThat(linesOf("POST", path, body.replace("STRING", "secret"))).isEmpty();
            faults.fail(_ -> true);
            assertThat(linesOf("POST", path, body)).containsExactly(line + "outcome=unknown");

            assertThat(Stream.of(Level.FINE, Level.INFO, Level.WARNING, Level.SEVERE)
                            .flatMap(level -> all.lines(level).stream()))
                    .isNotEmpty()
                    .noneMatch(each -> each.contains("secret"));
        }
    }

    private List<String> linesOf(String method, String path, String body) {
        APIGatewayV2HTTPEvent event =
                LambdaApiHost.event(method, path, Map.of("content-type", "application/json"), body, false);
        event.getRequestContext().setAuthorizer(authorizer);
        event.getRequestContext().getHttp().setSourceIp("192.0.2.7");
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            host.response(HttpLambdaFunction.ADMIN, event, Duration.ofSeconds(25));
            return log.lines(Level.INFO).stream()
                    .filter(line -> line.contains(" user="))
                    .toList();
        }
    }
}
