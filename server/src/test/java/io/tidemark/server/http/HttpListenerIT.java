package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.server.lambda.LambdaTestSamples;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class HttpListenerIT {
    private static final AtomicInteger CALLS = new AtomicInteger();
    private static StubHttpServer server;
    private static RawHttpClient http;

    @BeforeAll
    static void start() throws IOException {
        server = new StubHttpServer((event, context) -> echo(event));
        http = new RawHttpClient(server.url());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static APIGatewayV2HTTPResponse echo(APIGatewayV2HTTPEvent event) {
        CALLS.incrementAndGet();
        String size = event.getBody() == null ? "none" : "" + event.getBody().length();
        return LambdaTestSamples.response(
                200, event.getRequestContext().getHttp().getMethod() + " " + event.getRawPath() + " body " + size);
    }

    @Test
    void healthCheckCallsNoLambdaFunction() throws IOException {
        assertThat(get("/healthz").body()).hasValue("{\"status\":\"ready\"}");
        assertThat(request("HEAD", "/healthz", "").status()).hasValue(200);
        assertThat(request("HEAD", "/healthz", "").body()).hasValue("");
        assertThat(request("DELETE", "/healthz", "").status()).hasValue(405);
    }

    @Test
    void lambdaFunctionReceivesTheRequestPathUnchanged() throws IOException {
        for (String path : new String[] {"/a%2Fb", "/a/../b/./c", "//a//b/", "/%C3%A9", "/a+b", "/a:b", "/%00"}) {
            assertThat(get(path).body()).hasValue("GET " + path + " body none");
        }
    }

    @Test
    void lambdaFunctionReceivesRequestsWithEveryHttpMethod() throws IOException {
        for (String method : new String[] {"PUT", "OPTIONS", "DELETE", "PATCH", "TRACE", "X-OTHER"}) {
            assertThat(request(method, "/a", "").body()).hasValue(method + " /a body none");
        }
        assertThat(request("HEAD", "/a", "").body()).hasValue("");
    }

    @Test
    void crossOriginWriteRequestIsRejected() throws IOException {
        int before = CALLS.get();
        assertThat(request("POST", "/a", "Origin: http://example.org\r\n").status())
                .hasValue(403);
        assertThat(request("DELETE", "/a", "Origin: null\r\n").status()).hasValue(403);
        assertThat(CALLS.get()).isEqualTo(before);

        assertThat(request("POST", "/a", "Origin: http://localhost\r\n").status())
                .hasValue(200);
    }

    @Test
    void serverAcceptsFixedLengthAndChunkedBodies() throws IOException {
        assertThat(request("POST", "/a", "Content-Length: 3\r\n", "abc").body()).hasValue("POST /a body 3");
        assertThat(request("POST", "/a", "Transfer-Encoding: chunked\r\n", "2\r\nab\r\n3\r\ncde\r\n0\r\n\r\n")
                        .body())
                .hasValue("POST /a body 5");
    }

    @Test
    void connectionIsReusedForSeveralRequests() throws IOException {
        RawHttpClient.RawResponse answer =
                http.send("POST /a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\n\r\nabc"
                        + "GET /b HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");

        assertThat(answer.text()).contains("POST /a body 3").endsWith("GET /b body none");
    }

    @Test
    void requestWithIncompleteBodyCallsNoLambdaFunction() throws IOException {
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
        assertThat(request("POST", "/a", "Content-Length: 3\r\nTransfer-Encoding: chunked\r\n", "0\r\n\r\n")
                        .status())
                .hasValue(400);
    }

    @Test
    void bodyAboveLambdasLimitIsRejected() throws IOException {
        assertThat(binary(4_500_000).body()).hasValue("POST /a body 6000000");
        assertThat(binary(4_500_001).status()).hasValue(413);
        assertThat(binary(7_000_000).status()).hasValue(413);
        assertThat(binary(4_500_001).text())
                .contains("larger than Lambda's limit of 6 MB")
                .contains("4500000 bytes");
    }

    @Test
    void excessiveContentLengthIsRejectedWithoutWaitingForTheBody() throws IOException {
        String head =
                "POST /a HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 999999999999\r\n\r\n";

        assertThat(http.send(head).status()).hasValue(413);
    }

    @Test
    void chunkedBodyAboveTheLimitIsRejected() throws IOException {
        String chunk = "F4240\r\n" + "x".repeat(1_000_000) + "\r\n";

        assertThat(request("POST", "/a", "Transfer-Encoding: chunked\r\n", chunk.repeat(7) + "0\r\n\r\n")
                        .status())
                .hasValue(413);
    }

    @Test
    void headersAboveApiGatewaysLimitAreRejected() throws IOException {
        // The path and all headers count toward the size limit. The value of the X-Long header fills the rest.
        int others = "/aHostlocalhostConnectioncloseX-Long".length();

        assertThat(longHeader(RequestHeaderValidator.MAX_HEAD_BYTES - others).status())
                .hasValue(200);
        assertThat(longHeader(RequestHeaderValidator.MAX_HEAD_BYTES - others + 1)
                        .status())
                .hasValue(431);
        assertRejected(longHeader(100_000));
        assertRejected(request("GET", "/a", "X-Many: 1\r\n".repeat(2000)));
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
        assertRejected(request("POST", "/a", "Content-Length: many\r\n"));
        assertRejected(request("POST", "/a", "Content-Length: -1\r\n"));
        assertRejected(request("POST", "/a", "Content-Length: 99999999999999999999\r\n"));
        assertRejected(request("POST", "/a", "Transfer-Encoding: chunked\r\n", "zz\r\nabc\r\n0\r\n\r\n"));
    }

    @Test
    void unknownTransferEncodingReturns501() throws IOException {
        assertThat(request("POST", "/a", "Transfer-Encoding: gzip\r\n").status())
                .hasValue(501);
    }

    private static RawHttpClient.RawResponse incomplete(String rest) throws IOException {
        return http.sendPart("POST /a HTTP/1.1\r\nHost: localhost\r\n" + rest);
    }

    private static void assertRejected(RawHttpClient.RawResponse answer) {
        OptionalInt status = answer.status();
        assertThat(status.orElse(400)).as(answer.text()).isBetween(400, 499);
    }

    private static RawHttpClient.RawResponse binary(int bytes) throws IOException {
        String headers = "Content-Type: application/octet-stream\r\nContent-Length: " + bytes + "\r\n";
        return request("POST", "/a", headers, "x".repeat(bytes));
    }

    private static RawHttpClient.RawResponse longHeader(int length) throws IOException {
        return request("GET", "/a", "X-Long: " + "x".repeat(length) + "\r\n");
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
