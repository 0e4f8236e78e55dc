package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class HttpListenerIT {
    private static final String GROUPS = "/v3/clusters/test/consumer-groups/";
    private static final String READ = GROUPS + "a";
    private static final String WRITE = READ + "/offsets:reset";
    private static final AtomicInteger CALLS = new AtomicInteger();
    private static ServerApiHost server;
    private static RawHttpClient http;

    @BeforeAll
    static void start() throws IOException {
        server = new ServerApiHost().started();
        server.dispatcher()
                .add(Map.of(
                        "getConsumerGroup", HttpListenerIT::echo, "resetConsumerGroupOffsets", HttpListenerIT::echo));
        http = new RawHttpClient(server.url());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static ApiReply echo(ApiRequest request) {
        CALLS.incrementAndGet();
        return ApiReply.binary(Bytes.utf8(request.variable("consumer_group_id") + " body "
                + request.body().size()));
    }

    @Test
    void healthCheckAnswersGetAndHead() throws IOException {
        assertThat(get("/healthz").body()).hasValue("{\"status\":\"ready\"}");
        assertThat(request("HEAD", "/healthz", "").status()).hasValue(200);
        assertThat(request("HEAD", "/healthz", "").body()).hasValue("");
        assertThat(request("DELETE", "/healthz", "").status()).hasValue(405);
    }

    @Test
    void pathIsDecodedOnceAndNotNormalized() throws IOException {
        Map<String, String> decoded =
                Map.of("a%2Fb", "a/b", "..", "..", "%252F", "%2F", "a+b", "a+b", "a:b", "a:b", "%00", "\0");
        for (Map.Entry<String, String> name : decoded.entrySet()) {
            assertThat(get(GROUPS + name.getKey()).body()).hasValue(name.getValue() + " body 0");
        }
        assertThat(get(GROUPS + "b/../a").status()).hasValue(404);
    }

    @Test
    void routesOfGroupsAndPagesIgnoreQueryMediaTypesAndATrailingSlash() throws IOException {
        assertThat(request("GET", READ + "/?x=1", "Accept: text/html\r\n").body())
                .hasValue("a body 0");
        assertThat(request("GET", "/healthz?probe", "Accept: text/html\r\n").status())
                .hasValue(200);
    }

    @Test
    void jsonOfTheRestApiEndsWithANewline() throws IOException {
        assertThat(get("/v3/clusters").text())
                .containsIgnoringCase("Apigw-Requestid: ")
                .endsWith("}\n");
        assertThat(get("/nothing").text()).endsWith("}\n");
    }

    @Test
    void unknownHttpMethodReturns405() throws IOException {
        for (String method : new String[] {"PUT", "OPTIONS", "POST", "PATCH", "TRACE", "X-OTHER"}) {
            assertThat(request(method, READ, "").text())
                    .startsWith("HTTP/1.1 405")
                    .contains("allow: DELETE, GET");
        }
        assertThat(request("HEAD", READ, "").body()).hasValue("");
    }

    @Test
    void refusalBeforeRoutingBelowIcebergHasItsErrorObject() throws IOException {
        Map<String, Integer> statuses =
                Map.of("Authorization: Bearer " + "x".repeat(11_000), 431, "Transfer-Encoding: gzip", 501);
        for (Map.Entry<String, Integer> header : statuses.entrySet()) {
            assertThat(request("GET", "/iceberg/v1/config", header.getKey() + "\r\n")
                            .text())
                    .contains("\"error\":{\"message\":", "\"code\":" + header.getValue());
        }
        assertThat(get("/iceberg/v1/%zz").text()).contains("\"code\":400");
    }

    /** The server waits some seconds for the announced body before it closes the connection. */
    @Test
    @Exhaustive
    void largeBodyBelowIcebergHasItsErrorObject() throws IOException {
        assertThat(request("GET", "/iceberg/v1/config", "Content-Length: 99999999\r\n")
                        .text())
                .contains("\"error\":{\"message\":", "\"code\":413");
    }

    @Test
    void onlyThePagesOwnFilesAreServed() throws IOException {
        assertThat(get("/ui/app.js").status()).hasValue(200);
        assertThat(get("/ui/none.js").status()).hasValue(404);
        assertThat(get("/ui/..%2Fui%2Fapp.js").status()).hasValue(404);
    }

    @Test
    void chartLibraryIsServedWithItsLicenceUnderTheContentSecurityPolicy() throws IOException {
        assertThat(get("/ui/uplot.js").text())
                .contains("text/javascript", "default-src 'self'", "MIT Licensed", "export { uPlot as default }");
        assertThat(get("/ui/uplot.css").text()).contains("text/css", ".uplot");
    }

    @Test
    void everyRouteHasAHandler() throws IOException {
        for (Route route : RouteTable.ALL) {
            String path = route.path()
                    .text()
                    .replace("{cluster_id}", "test")
                    .replace("{file}", "app.js")
                    .replaceAll("\\{\\w+}", "0");
            // The handlers for groups, cost, quotas, overview and the catalog come with Kafka's port, and those for
            // users and ACLs with TLS.
            if (!path.matches(
                    "/iceberg/.*|/v3/clusters/test/((topics/0/)?consumer-groups|cost|quotas|rights|servers|subscriptions|users|acls).*")) {
                assertThat(request(route.method(), path, "").text()).as(path).doesNotContain("nothing at this path");
            }
        }
    }

    @Test
    void crossOriginWriteRequestIsRejected() throws IOException {
        int before = CALLS.get();
        assertThat(request("POST", WRITE, "Origin: http://example.org\r\n").status())
                .hasValue(403);
        assertThat(request("DELETE", READ, "Origin: null\r\n").status()).hasValue(403);
        assertThat(CALLS.get()).isEqualTo(before);

        assertThat(request("POST", WRITE, "Origin: http://localhost\r\n").status())
                .hasValue(200);
    }

    @Test
    void serverAcceptsFixedLengthAndChunkedBodies() throws IOException {
        assertThat(request("POST", WRITE, "Content-Length: 3\r\n", "abc").body())
                .hasValue("a body 3");
        assertThat(request("POST", WRITE, "Transfer-Encoding: chunked\r\n", "2\r\nab\r\n3\r\ncde\r\n0\r\n\r\n")
                        .body())
                .hasValue("a body 5");
    }

    @Test
    void connectionIsReusedForSeveralRequests() throws IOException {
        RawHttpClient.RawResponse answer =
                http.send("POST " + WRITE + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\n\r\nabc" + "GET "
                        + GROUPS + "b HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");

        assertThat(answer.text()).contains("a body 3").endsWith("b body 0");
    }

    @Test
    void requestWithIncompleteBodyCallsNoHandler() throws IOException {
        int before = CALLS.get();

        assertThat(incomplete("Content-Length: 4\r\n\r\nabc").text()).isEmpty();
        assertThat(incomplete("Transfer-Encoding: chunked\r\n\r\n5\r\nabc").text())
                .isEmpty();
        assertThat(incomplete("Transfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n").text())
                .isEmpty();

        assertThat(CALLS.get()).isEqualTo(before);
    }

    @Test
    void requestWithContentLengthAndTransferEncodingIsRejected() throws IOException {
        assertThat(request("POST", WRITE, "Content-Length: 3\r\nTransfer-Encoding: chunked\r\n", "0\r\n\r\n")
                        .status())
                .hasValue(400);
    }

    @Test
    void bodyAboveLambdasLimitIsRejected() throws IOException {
        assertThat(binary(4_500_000).status()).hasValue(404);
        assertThat(binary(4_500_001).status()).hasValue(413);
        assertThat(binary(7_000_000).status()).hasValue(413);
        assertThat(binary(4_500_001).text()).contains("6000000 bytes").contains("4500000 bytes");
    }

    @Test
    @Exhaustive
    void excessiveContentLengthIsRejectedWithoutWaitingForTheBody() throws IOException {
        String head = "POST " + WRITE
                + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 999999999999\r\n\r\n";

        assertThat(http.send(head).status()).hasValue(413);
    }

    @Test
    void chunkedBodyAboveTheLimitIsRejected() throws IOException {
        String chunk = "F4240\r\n" + "x".repeat(1_000_000) + "\r\n";

        assertThat(request("POST", WRITE, "Transfer-Encoding: chunked\r\n", chunk.repeat(7) + "0\r\n\r\n")
                        .status())
                .hasValue(413);
    }

    @Test
    void headersAboveApiGatewaysLimitAreRejected() throws IOException {
        // The path and all headers count toward the size limit. The value of the X-Long header fills the rest.
        int others = (READ + "HostlocalhostConnectioncloseX-Long").length();

        assertThat(longHeader(RequestHeaderValidator.MAX_HEAD_BYTES - others).status())
                .hasValue(200);
        assertThat(longHeader(RequestHeaderValidator.MAX_HEAD_BYTES - others + 1)
                        .status())
                .hasValue(431);
        assertRejected(longHeader(100_000));
        assertRejected(request("GET", READ, "X-Many: 1\r\n".repeat(2000)));
    }

    @Test
    void invalidRequestReturnsAClientError() throws IOException {
        assertRejected(http.send("GET /a HTTP/9.9\r\n\r\n"));
        assertRejected(http.send("GET\r\n\r\n"));
        assertRejected(http.sendPart("\u0000\u0001\u0002\r\n\r\n"));
        assertRejected(get("/%zz"));
        assertRejected(get("/a|b"));
        assertRejected(get("/a?b=%"));
        assertRejected(get("no-slash"));
        assertRejected(request("POST", WRITE, "Content-Length: many\r\n"));
        assertRejected(request("POST", WRITE, "Content-Length: -1\r\n"));
        assertRejected(request("POST", WRITE, "Content-Length: 99999999999999999999\r\n"));
        assertRejected(request("POST", WRITE, "Transfer-Encoding: chunked\r\n", "zz\r\nabc\r\n0\r\n\r\n"));
    }

    @Test
    void unknownTransferEncodingReturns501() throws IOException {
        assertThat(request("POST", WRITE, "Transfer-Encoding: gzip\r\n").status())
                .hasValue(501);
    }

    private static RawHttpClient.RawResponse incomplete(String rest) throws IOException {
        return http.sendPart("POST " + WRITE + " HTTP/1.1\r\nHost: localhost\r\n" + rest);
    }

    private static void assertRejected(RawHttpClient.RawResponse answer) {
        OptionalInt status = answer.status();
        assertThat(status.orElse(400)).as(answer.text()).isBetween(400, 499);
    }

    private static RawHttpClient.RawResponse binary(int bytes) throws IOException {
        String headers = "Content-Type: application/octet-stream\r\nContent-Length: " + bytes + "\r\n";
        return request("POST", "/v3/clusters/test/topics/none/partitions/0/records", headers, "x".repeat(bytes));
    }

    private static RawHttpClient.RawResponse longHeader(int length) throws IOException {
        return request("GET", READ, "X-Long: " + "x".repeat(length) + "\r\n");
    }

    private static RawHttpClient.RawResponse get(String path) throws IOException {
        return request("GET", path, "");
    }

    private static RawHttpClient.RawResponse request(String method, String path, String headers) throws IOException {
        return request(method, path, headers, "");
    }

    private static RawHttpClient.RawResponse request(String method, String path, String headers, String body)
            throws IOException {
        return http.send(method + " " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers
                + "\r\n" + body);
    }
}
