package io.tidemark.api.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.http.RouteMatch;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteTableTest {
    @ParameterizedTest
    @CsvSource({
        "POST, /v3/clusters/c/topics/t/records, PRODUCE",
        "POST, /v3/clusters/c/topics/t/records:batch, PRODUCE",
        "POST, /v3/clusters/c/topics/t/records%3Abatch, PRODUCE",
        "POST, /v3/clusters/c/topics/t/partitions/0/records, PRODUCE",
        "GET, /v3/clusters/c/topics/t/partitions/0/records, FETCH",
        "GET, /v3/clusters/c/topics/t/partitions/0/offset, LOOKUP",
        "POST, /v3/clusters/c/offsets:list, LOOKUP",
        "POST, /v3/clusters/c/topics/t/records:delete, ADMIN",
        "POST, /v3/clusters/c/topics/t/keys:erase, ADMIN",
        "DELETE, /v3/clusters/c/topics/t, ADMIN",
        "POST, /v3/clusters/c/producers, TRANSACTIONS",
        "POST, /v3/clusters/c/transactions/t:end, TRANSACTIONS",
        "POST, /v3/clusters/c/transactions/t%3Aend, TRANSACTIONS",
        "GET, /v3/clusters/c/transactions/t%2Fu, TRANSACTIONS",
    })
    void methodAndPathSelectTheLambdaFunction(String method, String path, HttpLambdaFunction function) {
        assertThat(((RouteMatch.Found) RouteMatch.of(RouteTable.ALL, method, path))
                        .route()
                        .function())
                .contains(function);
    }

    @Test
    void noTwoRoutesMatchTheSameRequest() {
        assertThat(RouteTable.ALL)
                .extracting(route -> route.method() + route.operationId())
                .doesNotHaveDuplicates();
        for (Route route : RouteTable.ALL) {
            List<String> segments = Arrays.asList(route.path().text().split("/", -1));
            assertThat(RouteTable.at(RouteTable.ALL, segments))
                    .filteredOn(other -> other.method().equals(route.method()))
                    .containsExactly(route);
        }
    }

    @Test
    void everyLambdaFunctionHasARoute() {
        assertThat(RouteTable.ON_LAMBDA)
                .extracting(route -> route.function().orElseThrow())
                .contains(HttpLambdaFunction.values());
        assertThat(HttpLambdaFunction.LOOKUP.handlerName()).isEqualTo("lookup");
    }

    @Test
    void pathTemplateReturnsPercentDecodedVariables() {
        PathTemplate template = new PathTemplate("/a/{x}/b/{y}");
        assertThat(PathTemplate.segmentsOf("/a/1%2F2/b/%20").flatMap(template::match))
                .contains(Map.of("x", "1/2", "y", " "));
    }

    @ParameterizedTest
    @CsvSource({"/a//b/2", "/a/1/b", "/a/1/b/2/", "/a/1/c/2", "a/1/b/2", "/a/1/b/2/3", "''"})
    void pathTemplateDoesNotMatchOtherPaths(String path) {
        PathTemplate template = new PathTemplate("/a/{x}/b/{y}");
        assertThat(PathTemplate.segmentsOf(path).flatMap(template::match)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"/t/a:end,a", "/t/a%3Aend,a", "/t/a:end:end,a:end", "/t/%2F:end,/"})
    void pathVariableDoesNotIncludeAnActionSuffixSuchAsColonEnd(String path, String value) {
        PathTemplate template = new PathTemplate("/t/{id}:end");
        assertThat(PathTemplate.segmentsOf(path).flatMap(template::match)).contains(Map.of("id", value));
        assertThat(template.deployed()).isEqualTo("/t/{id}");
    }

    @ParameterizedTest
    @CsvSource({"/t/a", "/t/:end", "/t/a:ends", "/t/aend", "/t/a/:end"})
    void pathDoesNotMatchIfTheSuffixAfterTheVariableIsMissing(String path) {
        PathTemplate template = new PathTemplate("/t/{id}:end");
        assertThat(PathTemplate.segmentsOf(path).flatMap(template::match)).isEmpty();
    }

    @Test
    void splittingAPathWithAMillionSlashesStopsEarly() {
        assertThat(PathTemplate.segmentsOf("/".repeat(1_000_000)).orElseThrow()).hasSizeLessThan(20);
    }
}
