package io.tidemark.api.suite;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

abstract class RegistryRoutesTest {
    private static final String INT = "{'schema':'\\'int\\''}";
    private static final String LONG = "{'schema':'\\'long\\''}";
    private static final String MONEY =
            "{'schemaType':'PROTOBUF','schema':'syntax = \\'proto3\\'; message Money {} // €'}";
    private static final String ORDER =
            "{'schemaType':'PROTOBUF','schema':'import \\'m.proto\\'; message O { optional Money m = 1; }',"
                    + "'references':[{'name':'m.proto','subject':'shop/money.proto','version':1}],'metadata':{'properties':{'owner':'shop'}}}";

    private final TestEnvironment env = new TestEnvironment(1);
    private final FaultInjector faults = new FaultInjector();

    @AutoClose
    private final InMemoryApiClient api = new InMemoryApiClient(env.process(faults), env.clock());

    @Test
    void registeredSchemaIsFoundByVersionIdGuidAndText() {
        JsonNode registered = ok("POST /subjects/s/versions", INT).json();
        ok("POST /subjects/s/versions", LONG);
        String schema =
                "'id':1,'guid':'" + registered.path("guid").asText() + "','schemaType':'AVRO','schema':'\\'int\\''}";

        assertThat(registered.path("id").intValue()).isEqualTo(1);
        assertAnswer("GET /subjects", "['s']");
        assertAnswer("GET /subjects/s/versions", "[1,2]");
        assertAnswer("GET /subjects/s/versions/1", "{'subject':'s','version':1," + schema);
        assertAnswer("GET /subjects/s/versions/latest/schema", "'long'");
        assertAnswer("GET /subjects/s/versions/-1/schema", "'long'");
        assertAnswer("GET /schemas/ids/1", "{" + schema);
        assertAnswer("GET /schemas/guids/" + registered.path("guid").asText(), "{" + schema);
        assertAnswer("GET /schemas/guids/" + registered.path("guid").asText() + "/ids", "[{'context':'.','id':1}]");
        assertAnswer("GET /schemas/ids/1/schema", "'int'");
        assertAnswer("GET /schemas/ids/2/subjects", "['s']");
        assertAnswer("GET /schemas/ids/2/versions", "[{'subject':'s','version':2}]");
        assertThat(ok("POST /subjects/s", INT).json().path("version").intValue())
                .isEqualTo(1);
    }

    @Test
    void schemaWithoutMetadataInheritsThatOfTheLatestVersion() {
        JsonNode first = ok("POST /subjects/s/versions", withProperties(INT, "'owner':'shop','confluent:version':'1'"))
                .json();

        assertThat(ok("POST /subjects/s/versions", INT).json()).isEqualTo(first);
        JsonNode second = ok("POST /subjects/s/versions", LONG).json();
        assertThat(ok("POST /subjects/s/versions", LONG).json()).isEqualTo(second);
        assertThat(ok("POST /subjects/s", LONG).json().at("/metadata/properties"))
                .hasToString(quoted("{'owner':'shop','confluent:version':'2'}"));
        assertAnswer("GET /subjects/s/versions", "[1,2]");
    }

    @Test
    void newestVersionWithAllPropertiesIsFound() {
        for (String properties : List.of("'a':'1','b':'1'", "'a':'1','b':'2'", "'a':'2','b':'2'")) {
            ok("POST /subjects/s/versions", withProperties(INT, properties));
        }

        assertThat(ok("GET /subjects/s/metadata?key=a&value=1", "")
                        .json()
                        .path("version")
                        .intValue())
                .isEqualTo(2);
        assertThat(ok("GET /subjects/s/metadata?key=a&value=1&key=b&value=1", "")
                        .json()
                        .path("version")
                        .intValue())
                .isEqualTo(1);
        assertError("GET /subjects/s/metadata?key=a&value=3", "", 40403);
        assertError("GET /subjects/s/metadata?key=a", "", 40000);
    }

    private static String withProperties(String schema, String properties) {
        return "{'metadata':{'properties':{" + properties + "}}," + schema.substring(1);
    }

    @Test
    void settingWithoutEffectIsNamedInTheAnswer() {
        assertThat(ok(
                                "PUT /config",
                                "{'compatibility':'FULL','normalize':true,'alias':null,'compatibilityGroup':'a','validateFields':false,'defaultMetadata':{'tags':{}}}")
                        .json()
                        .path("warning")
                        .asText())
                .endsWith("were not stored: \"normalize, compatibilityGroup\".");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'alias':'a'",
                "'defaultMetadata':{'properties':{'major':'2'}}",
                "'overrideMetadata':{'properties':{'major':'2'}}"
            })
    void settingThatWouldGiveAClientAnotherVersionIsRefused(String setting) {
        assertError("PUT /config/s", "{'compatibility':'FULL'," + setting + "}", 42205);

        assertError("GET /config/s", "", 40408);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/schemas/ids/1", "/schemas/ids/1/schema"})
    void idOfAnotherContextIsRefused(String path) {
        ok("POST /subjects/s/versions", INT);

        assertError("GET " + path + "?fetchMaxId=false&subject=%3A.other%3As", "", 42208);
        for (String subject : List.of("s", "unknown", "", ":.:s", ":.:")) {
            ok("GET " + path + "?subject=" + subject, "");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /subjects | application/vnd.schemaregistry.v1+json, application/json | application/vnd.schemaregistry.v1+json
        /schemas/ids/9 | application/vnd.schemaregistry.v1+json | application/vnd.schemaregistry.v1+json
        /subjects | application/vnd.schemaregistry.v1+json;q=0.5, application/json | application/json
        /subjects | */* | application/json
        """)
    void answerHasTheRegistrysMediaTypeIfTheClientPrefersIt(String path, String accept, String type) {
        assertThat(api.send("GET", path, Map.of("accept", accept), "").headers())
                .containsEntry("content-type", type);
    }

    @Test
    void listsCanBeFilteredAndPaged() {
        List.of("a", "ab", "b").forEach(subject -> ok("POST /subjects/" + subject + "/versions", INT));
        ok("POST /subjects/a/versions", LONG);

        assertAnswer("GET /subjects?subjectPrefix=a", "['a','ab']");
        assertAnswer("GET /subjects?subjectPrefix=:*:&offset=1&limit=1", "['ab']");
        assertThat(ok("GET /schemas?limit=-1", "").json().findValuesAsText("subject"))
                .containsExactly("a", "a", "ab", "b");
        assertThat(ok("GET /schemas?latestOnly=true&subjectPrefix=a", "").json().findValuesAsText("id"))
                .containsExactly("2", "1");
    }

    @Test
    void routesForMissingFeaturesGiveTheirFixedAnswers() {
        assertThat(ok("GET /v1/metadata/id", "")
                        .json()
                        .at("/scope/clusters/kafka-cluster")
                        .asText())
                .isNotEmpty();
        assertAnswer("GET /contexts", "['.']");
        assertAnswer("GET /associations/resources/-/orders?resourceType=topic", "[]");
        assertAnswer("GET /schemas/types", "['AVRO','JSON','PROTOBUF']");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop/money.proto",
                "versions",
                "versions/schema",
                "a/metadata",
                "/a//1/referencedby",
                "a/b/c/d/e/f/g/h/i/j/k/l/m/n/o/p/q/r/s"
            })
    void subjectWithSlashesWorksEncodedAndDecoded(String subject) {
        ok("POST /subjects/" + subject.replace("/", "%2F") + "/versions", INT);
        ok("POST /subjects/" + subject + "/versions", LONG);

        assertAnswer("GET /subjects", "['" + subject + "']");
        assertAnswer("GET /subjects/" + subject + "/versions/2/schema", "'long'");
        assertThat(ok("POST /compatibility/subjects/" + subject + "/versions/1", LONG)
                        .json()
                        .path("is_compatible")
                        .booleanValue())
                .isTrue();
        ok("PUT /config/" + subject, "{'compatibility':'FULL'}");
        assertAnswer("GET /config/" + subject.replace("/", "%2F"), "{'compatibilityLevel':'FULL'}");
        assertAnswer("DELETE /subjects/" + subject + "/versions/1", "1");
        assertAnswer("DELETE /subjects/" + subject, "[2]");
    }

    @Test
    void protobufIsAnsweredAsTextOrAsDescriptorWithItsReferences() {
        ok("POST /subjects/shop%2Fmoney.proto/versions", MONEY);
        ok("POST /subjects/o/versions", ORDER);

        String descriptor = ok("GET /schemas/ids/1?format=serialized", "")
                .json()
                .path("schema")
                .asText();

        assertThat(ok("POST /subjects/shop%2Fmoney.proto", "{'schemaType':'PROTOBUF','schema':'" + descriptor + "'}")
                        .json()
                        .path("schema")
                        .asText())
                .endsWith("// €");
        assertThat(ok("GET /schemas/ids/1/schema", "").text()).endsWith("// €");
        assertThat(ok("GET /schemas/ids/2", "").text())
                .contains(quoted(ORDER.substring(ORDER.indexOf("'references'"), ORDER.length() - 1)));
        assertAnswer("GET /subjects/shop%2Fmoney.proto/versions/1/referencedby", "[2]");
        assertError("DELETE /subjects/shop%2Fmoney.proto", "", 42206);
    }

    @Test
    void deleteHasTwoStepsAndTheIdStays() {
        ok("POST /subjects/s/versions", INT);
        ok("POST /subjects/s/versions", LONG);

        assertError("DELETE /subjects/s/versions/2?permanent=true", "", 40407);
        assertAnswer("DELETE /subjects/s/versions/latest", "2");
        assertError("DELETE /subjects/s/versions/2", "", 40406);
        assertError("GET /subjects/s/versions/2", "", 40402);
        assertThat(ok("POST /subjects/s?deleted=true", LONG)
                        .json()
                        .path("deleted")
                        .booleanValue())
                .isTrue();
        assertAnswer("GET /subjects/s/versions?deletedOnly=true", "[2]");
        assertError("DELETE /subjects/s?permanent=true", "", 40405);
        assertAnswer("DELETE /subjects/s?permanent=False", "[1]");
        assertError("DELETE /subjects/s", "", 40404);
        assertAnswer("GET /subjects", "[]");
        assertAnswer("GET /subjects?deleted=True", "['s']");
        assertAnswer("DELETE /subjects/s?permanent=true", "[1,2]");
        assertError("GET /subjects/s/versions?deleted=true", "", 40401);
        assertAnswer("GET /schemas/ids/2/schema", "'long'");
    }

    @Test
    void checkExplainsOnRequestAndStoresNothing() {
        assertThat(ok("POST /compatibility/subjects/s/versions/latest", INT).text())
                .isEqualTo(quoted("{'is_compatible':true}"));
        ok("POST /subjects/s/versions", LONG);

        assertThat(ok("POST /compatibility/subjects/s/versions", INT).text())
                .isEqualTo(quoted("{'is_compatible':false}"));
        assertThat(ok("POST /compatibility/subjects/s/versions/1?verbose=true", INT)
                        .json()
                        .at("/messages/0")
                        .asText())
                .isEqualTo("The new schema cannot read data written with version 1 at /: the reader"
                        + " has int, and the writer has long.");
        assertError("GET /schemas/ids/2", "", 40403);
    }

    @Test
    void subjectTakesTheSettingsThatItLacksFromTheRegistry() {
        assertAnswer("GET /config", "{'compatibilityLevel':'BACKWARD'}");
        assertThat(ok("PUT /config", "{'compatibility':'NONE'}").text()).isEqualTo(quoted("{'compatibility':'NONE'}"));
        assertAnswer("GET /config/s?defaultToGlobal=true", "{'compatibilityLevel':'NONE'}");
        ok("PUT /config/s", "{'compatibilityPolicy':'LENIENT'}");
        assertAnswer("DELETE /config", "{'compatibilityLevel':'NONE'}");
        assertAnswer("DELETE /config/s", "{'compatibilityLevel':'BACKWARD','compatibilityPolicy':'LENIENT'}");
        ok("PUT /mode", "{'mode':'READONLY'}");
        assertAnswer("GET /mode/s?defaultToGlobal=true", "{'mode':'READONLY'}");
        assertError("POST /subjects/s/versions", INT, 42205);
        assertAnswer("DELETE /mode", "{'mode':'READONLY'}");
        assertAnswer("GET /mode", "{'mode':'READWRITE'}");
        assertAnswer("GET /subjects?deleted=true", "[]");
    }

    @Test
    void importKeepsIdVersionAndGuid() {
        String guid = "11111111-2222-3333-4444-555555555555";
        ok("PUT /mode/s", "{'mode':'IMPORT'}");

        ApiResponse response =
                ok("POST /subjects/s/versions", "{'schema':'\\'int\\'','id':70,'version':5,'guid':'" + guid + "'}");

        assertThat(response.text()).isEqualTo(quoted("{'id':70,'guid':'" + guid + "','subject':'s','version':5}"));
        assertThat(ok("GET /schemas/guids/" + guid, "").json().path("id").intValue())
                .isEqualTo(70);
    }

    @Test
    void unknownFieldsParametersAndNullsAreIgnored() {
        String body =
                "{'schema':'\\'int\\'','schemaType':null,'references':null,'metadata':{'tags':null,'properties':{}},'ruleSet':{'domainRules':[]},'id':-1,'version':0,'new':1}";

        ApiResponse response = api.postAsTyped(
                "/subjects/s/versions/?normalize=False&new", "application/vnd.schemaregistry.v1+json", quoted(body));

        assertThat(response.status()).as(response.text()).isEqualTo(200);
        assertThat(ok("POST /subjects/s/versions", INT).json()).isEqualTo(response.json());
        assertThat(api.send(
                                "GET",
                                "/subjects/?deleted=None&deleted=x",
                                Map.of("accept", "application/vnd.schemaregistry.v1+json"),
                                "")
                        .text())
                .isEqualTo("[\"s\"]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        GET /subjects/none/versions/1 | | 40401
        POST /subjects/none | {'schema':'{}'} | 40401
        GET /subjects/s/versions/2 | | 40402
        GET /schemas/ids/x | | 40403
        GET /schemas/guids/1-1-1-1-1 | | 40403
        POST /subjects/s | {'schemaType':'JSON','schema':'{}'} | 40403
        GET /config/s | | 40408
        DELETE /mode/s | | 40409
        POST /subjects/s/versions | {'schemaType':'JSON','schema':'{}'} | 409
        POST /subjects/s/versions | {'schema':{}} | 42201
        POST /subjects/s/versions | {'schemaType':'XML','schema':'{}'} | 42201
        POST /subjects/s/versions | {'schema':'[]','references':[{'name':'a','subject':'none','version':1}]} | 42201
        GET /subjects/s/versions/0 | | 42202
        PUT /config | {'compatibility':'SOME'} | 42203
        PUT /mode/s | {} | 42204
        POST /subjects/s/versions | {'schema':'[]','id':5} | 42205
        POST /subjects/a%2Fversions%2Fb/versions | {'schema':'[]'} | 42208
        POST /subjects/a%2F/versions | {'schema':'[]'} | 42208
        POST /subjects/a%0A/versions | {'schema':'[]'} | 42208
        POST /subjects/s/versions | {'schema':'[]','ruleSet':{'domainRules':[{'type':'ENCRYPT'}]}} | 42210
        PUT /config | {'defaultRuleSet':{'domainRules':[{'type':'ENCRYPT'}]}} | 42210
        """)
    void badRequestGetsConfluentsCode(String request, String body, int code) {
        ok("POST /subjects/s/versions", INT);

        assertError(request, Objects.requireNonNullElse(body, ""), code);
    }

    @Test
    void sizesAreLimited() {
        ok("POST /subjects/" + "s".repeat(500) + "/versions", INT);

        assertError("POST /subjects/" + "s".repeat(501) + "/versions", INT, 42208);
        assertError("POST /subjects/s/versions", "{'schema':'[" + " ".repeat(300_000) + "]'}", 42209);
    }

    @Test
    void failingStoreGives503AndNever404() {
        faults.fail(_ -> true);

        for (String request : List.of(
                "GET /schemas/ids/1",
                "GET /subjects/s/versions/1",
                "GET /config/s",
                "GET /subjects",
                "DELETE /subjects/s",
                "POST /subjects/s")) {
            assertError(request, INT, 50300);
        }
    }

    @Test
    void knownIdCostsNoRequest() {
        ok("POST /subjects/s/versions", INT);
        int before = faults.count();

        ok("GET /schemas/ids/1", "");

        assertThat(faults.count()).isEqualTo(before);
    }

    private void assertAnswer(String request, String json) {
        assertThat(ok(request, "").text()).as(request).isEqualTo(quoted(json));
    }

    private void assertError(String request, String body, int code) {
        ApiResponse response = send(request, body);

        assertThat(response.json().path("error_code").intValue())
                .as("%s: %s", request, response.text())
                .isEqualTo(code);
        assertThat(String.valueOf(code)).startsWith(String.valueOf(response.status()));
    }

    private ApiResponse ok(String request, String body) {
        ApiResponse response = send(request, body);
        assertThat(response.status()).as("%s: %s", request, response.text()).isEqualTo(200);
        return response;
    }

    private ApiResponse send(String request, String body) {
        String[] words = request.split(" ", 2);
        return api.send(words[0], words[1], Map.of("content-type", "application/json"), quoted(body));
    }

    private static String quoted(String json) {
        return json.replace('\'', '"');
    }
}
