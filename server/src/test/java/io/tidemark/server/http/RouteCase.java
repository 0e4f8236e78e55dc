package io.tidemark.server.http;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A valid request, and the permissions that it needs. Words with a $ stand for what {@link RoutePermissionsIT} has
 * prepared.
 *
 * @param request the method and the path
 * @param body JSON with ' in place of "
 */
record RouteCase(String request, String body, Map<String, String> headers, List<Need> needs) {
    record Need(AclOperation operation, ResourceType type, String name) {}

    private static final String T = "topics/$topic";
    private static final String S = T + "/subscriptions/mailer";
    private static final String G = "consumer-groups/$group";
    private static final String Q = T + "/queues/$group";
    private static final String NAMESPACE = "/iceberg/v1/namespaces/tidemark";
    private static final String VALUE = "'value':{'type':'STRING','data':'new'}";
    private static final String PRODUCER = "'producer_id':$producer,'producer_epoch':0";
    private static final String SEQUENCE = PRODUCER + ",'base_sequence':1";
    private static final String ACLS = "{'data':[{'principal':'User:$user','permission':'ALLOW','operation':'READ',"
            + "'resource_type':'TOPIC','resource_name':'$topic','pattern_type':'LITERAL'}]}";
    private static final String OCTETS = "application/octet-stream";
    private static final String EVENTS = "text/event-stream";

    private static final String SUBJECT = "/subjects/$topic-value";
    private static final String SCHEMA = "{'schemaType':'JSON','schema':'{}'}";
    private static final String PROTO = "{'schemaType':'PROTOBUF','schema':'message A { map<string, A> a = 1; }'}";

    /** Each route needs at least one. */
    static final List<RouteCase> ALL = List.of(
            of("POST " + T + "/records", "{" + VALUE + "}", topic(WRITE)),
            of("POST " + T + "/records", "{'key':{'type':'JSONSCHEMA','schema':'{}','data':1}}", topic(WRITE)),
            of("POST topics/$encoded/records", "{" + VALUE + "}", topic(WRITE)),
            of(
                    "POST " + T + "/records",
                    "{" + VALUE + "," + SEQUENCE + ",'partition_id':0,'transactional_id':'$id'}",
                    topic(WRITE),
                    id(WRITE)),
            of("POST " + T + "/records", "{" + VALUE + "," + SEQUENCE + ",'partition_id':0}", topic(WRITE), id(WRITE))
                    .with("Tidemark-Transactional-Id", "$id"),
            of("POST " + T + "/records:batch", "{'entries':[{'id':'a'," + VALUE + "}]}", topic(WRITE)),
            of(
                    "POST " + T + "/records:batch",
                    "{'entries':[{'id':'a','partition_id':0," + VALUE + "}]," + SEQUENCE + ",'transactional_id':'$id'}",
                    topic(WRITE),
                    id(WRITE)),
            of(
                    "POST " + T + "/records:batch",
                    "{'entries':[{'id':'a','key':{'type':'STRING','data':'$user'}}],"
                            + "'condition':{'scope':'key','end_offset':0}}",
                    topic(WRITE),
                    topic(READ)),
            of("POST " + T + "/values?key=k&timestamp=2026-01-01", "{'item':'tea'}", topic(WRITE)),
            of("POST " + T + "/otlp/v1/logs", "{'resourceLogs':[{'scopeLogs':[{'logRecords':[{}]}]}]}", topic(WRITE)),
            of("POST " + T + "/values?key=k", "{'item':'tea'}", topic(WRITE), id(WRITE))
                    .with("Tidemark-Transactional-Id", "$id")
                    .with("Tidemark-Producer-Id", "$producer")
                    .with("Tidemark-Producer-Epoch", "0")
                    .with("Tidemark-Base-Sequence", "1"),
            of("POST " + T + "/partitions/0/records", "$batch", topic(WRITE)).with("Content-Type", OCTETS),
            of(
                            "POST " + T + "/partitions/0/records?transactional_id=$id",
                            "$transactionalBatch",
                            topic(WRITE),
                            id(WRITE))
                    .with("Content-Type", OCTETS),
            of("POST " + T + "/partitions/0/records", "$transactionalBatch", topic(WRITE), id(WRITE))
                    .with("Content-Type", OCTETS)
                    .with("Tidemark-Transactional-Id", "$id"),
            get(T + "/partitions/0/records?offset=0", topic(READ)),
            get("topics/$encoded/partitions/0/records?offset=0", topic(READ)),
            get(T + "/partitions/0/records?offset=0", topic(READ)).with("Accept", OCTETS),
            get(T + "/partitions/0/records?offset=0&limit=1", topic(READ)).with("Accept", EVENTS),
            get(T + "/records", topic(READ)),
            get(T + "/records?follow=false", topic(READ)).with("Accept", EVENTS),
            of("POST " + T + "/records:read", "{}", topic(READ)),
            get(T + "/records?contains=a&ignore_case=true", topic(READ)),
            get(T + "/histogram", topic(READ)),
            get(T + "/partitions/0/offset?offset_type=latest", topic(DESCRIBE)),
            of("POST " + T + "/offsets:list", "{'partitions':[{'partition_id':0,'timestamp':-1}]}", topic(DESCRIBE)),
            of(
                    "POST offsets:list",
                    "{'partitions':[{'topic_name':'$topic','partition_id':0,'timestamp':-1}]}",
                    topic(DESCRIBE)),
            of("POST producers", "{}", topic(WRITE)),
            of("POST producers", "{}", cluster(IDEMPOTENT_WRITE)),
            of(
                    "POST producers",
                    "{'transactional_id':'$id-new'}",
                    new Need(WRITE, ResourceType.TRANSACTIONAL_ID, "$id-new")),
            get("transactions"),
            get("transactions/$id", id(DESCRIBE)),
            get("transactions/-?transactional_id=$id", id(DESCRIBE)),
            of("POST transactions/$id:end", "{" + PRODUCER + ",'committed':true}", id(WRITE)),
            of("POST transactions/-:end?transactional_id=$id", "{" + PRODUCER + ",'committed':false}", id(WRITE)),
            get("/v3/clusters"),
            get("/v3/clusters/local"),
            get("topics"),
            of("POST topics", "{'topic_name':'$topic-new'}", new Need(CREATE, ResourceType.TOPIC, "$topic-new")),
            of("POST topics", "{'topic_name':'$topic-other'}", cluster(CREATE)),
            of("POST topics", "{'topic_name':'$topic-dry','validate_only':true}", cluster(CREATE)),
            get(T, topic(DESCRIBE)),
            of("PATCH " + T, "{'partitions_count':2}", topic(ALTER)),
            of("DELETE " + T, "", topic(DELETE)),
            of("DELETE " + T, "", cluster(DELETE)),
            get(T + "/configs", topic(DESCRIBE_CONFIGS)),
            of("POST " + T + "/configs:alter", "{'data':[{'name':'retention.ms','value':'-1'}]}", topic(ALTER_CONFIGS)),
            get("groups/$group/configs", group(DESCRIBE_CONFIGS)),
            of(
                    "POST groups/$group/configs:alter",
                    "{'data':[{'name':'share.auto.offset.reset','value':'by_duration:PT1H'}]}",
                    group(ALTER_CONFIGS)),
            of(
                    "POST groups/$group/configs:alter",
                    "{'data':[{'name':'errors.deadletterqueue.topic.name','value':' dlq.$topic'}]}",
                    group(ALTER_CONFIGS),
                    new Need(WRITE, ResourceType.TOPIC, "dlq.$topic")),
            get(T + "/configs/retention.ms", topic(DESCRIBE_CONFIGS)),
            of("PUT " + T + "/configs/retention.ms", "{'value':'-1'}", topic(ALTER_CONFIGS)),
            of("DELETE " + T + "/configs/retention.ms", "", topic(ALTER_CONFIGS)),
            get(T + "/partitions", topic(DESCRIBE)),
            get(T + "/partitions/0", topic(DESCRIBE)),
            of("POST " + T + "/records:delete", "{'partitions':[{'partition_id':0,'before_offset':1}]}", topic(DELETE)),
            of("POST " + T + "/keys:erase", "{'partition_id':0,'key':{'type':'STRING','data':'gone'}}", topic(DELETE)),
            get(T + "/copies", topic(DESCRIBE_CONFIGS)),
            get("tables"),
            get("/iceberg/v1/config"),
            get("/iceberg/v1/namespaces"),
            get(NAMESPACE),
            get(NAMESPACE + "/tables"),
            of("HEAD " + NAMESPACE, ""),
            get(NAMESPACE + "/tables/$table", topic(READ)),
            of("HEAD " + NAMESPACE + "/tables/$table", "", topic(DESCRIBE)),
            get(T + "/table", topic(DESCRIBE_CONFIGS)),
            of("POST " + T + "/table:repair", "", topic(ALTER_CONFIGS)),
            of("DELETE " + T + "/table", "", topic(DELETE)),
            get(T + "/subscriptions", topic(READ)),
            get(S, topic(READ)),
            of("PUT " + T + "/subscriptions/other", "{'function':'$function'}", cluster(ALTER)),
            of("DELETE " + S, "", cluster(ALTER)),
            of("POST " + S + ":seek", "{'partition_id':0,'offset':0}", cluster(ALTER)),
            of("POST " + S + ":pause", "", cluster(ALTER)),
            of("POST " + S + ":resume", "", cluster(ALTER)),
            of("POST " + S + ":redrive", "", cluster(ALTER)),
            of("POST " + S + ":replay", "{'from':0}", cluster(ALTER)),
            of("POST " + S + ":seek", "{'partition_id':0,'offset':0}", topic(ALTER)),
            of("POST " + S + ":pause", "", topic(ALTER)),
            of("POST " + S + ":resume", "", topic(ALTER)),
            of("POST " + S + ":redrive", "", topic(ALTER)),
            of("POST " + S + ":replay", "{'from':0}", topic(ALTER)),
            get("queues"),
            get(Q, group(DESCRIBE), topic(DESCRIBE)),
            of(
                    "PUT " + Q + "-a",
                    "{'start':'2026-01-31','dead_letters':false}",
                    new Need(READ, ResourceType.GROUP, "$group-a"),
                    topic(READ)),
            of(
                    "PUT " + Q + "-b",
                    "{}",
                    new Need(READ, ResourceType.GROUP, "$group-b"),
                    topic(READ),
                    new Need(WRITE, ResourceType.TOPIC, "dlq.$group-b")),
            of(
                    "POST " + Q + "/deliveries:receive",
                    "{'limit':1,'lock_ms':1000,'value_format':'json','acknowledgements':[{'lock':'$lock','type':'RENEW'}]}",
                    group(READ),
                    topic(READ)),
            of(
                    "POST " + Q + "/deliveries:acknowledge",
                    "{'acknowledgements':[{'lock':'$lock','type':'REJECT','offsets':[0]}]}",
                    group(READ),
                    topic(READ)),
            of("POST " + Q + ":seek", "{'partition_id':0,'offset':0}", group(READ), topic(READ)),
            of(
                    "PUT " + Q + "-f/function",
                    "{'function':'$function','concurrency':2,'batch_size':3,'decode':true}",
                    cluster(ALTER)),
            of("POST " + Q + "-f:pause", "", cluster(ALTER)),
            of("POST " + Q + "-f:pause", "", topic(ALTER)),
            of("POST " + Q + "-f:resume", "", cluster(ALTER)),
            of("POST " + Q + "-f:resume", "", topic(ALTER)),
            of("POST " + Q + "-f:redrive", "", cluster(ALTER)),
            of("POST " + Q + "-f:redrive", "", topic(ALTER)),
            of("DELETE " + Q + "-f/function", "", cluster(ALTER)),
            of("DELETE " + Q, "", group(DELETE), topic(READ)),
            get("/subjects"),
            get("/schemas"),
            get("/schemas/types"),
            get("/schemas/ids/1"),
            get("/schemas/ids/1/schema"),
            get("/schemas/ids/1/subjects"),
            get("/schemas/ids/1/versions"),
            get("/schemas/guids/$guid"),
            get("/schemas/guids/$guid/ids"),
            get("/v1/metadata/id"),
            get("/contexts"),
            get("/associations/resources/-/$topic"),
            get("/subjects/shared%2Ftype/versions/1"),
            get(SUBJECT + "/versions", topic(DESCRIBE)),
            get(SUBJECT + "/metadata?key=a&value=b", topic(DESCRIBE)),
            get(SUBJECT + "/versions/1", topic(DESCRIBE)),
            get("/subjects/$encoded-value/versions/latest/schema", topic(DESCRIBE)),
            get(SUBJECT + "/versions/1/referencedby", topic(DESCRIBE)),
            of("POST " + SUBJECT, SCHEMA, topic(DESCRIBE)),
            of("POST /compatibility" + SUBJECT + "/versions", PROTO, topic(DESCRIBE)),
            of("POST /compatibility" + SUBJECT + "/versions/1", SCHEMA, topic(DESCRIBE)),
            of("POST /subjects/$topic-key/versions", PROTO, topic(WRITE)),
            of(
                    "POST /subjects/shared%2Fother/versions",
                    "{'schema':'[]','metadata':{'properties':{'a':'b'}}}", topic(WRITE)),
            of(
                    "POST " + SUBJECT + "/versions",
                    "{'schemaType':'JSON','schema':'{}','id':1,'version':1}",
                    cluster(ALTER)),
            get("/config"),
            get("/config/$topic-value", topic(DESCRIBE)),
            of(
                    "PUT /config/$topic-value",
                    "{'compatibility':'FULL','compatibilityPolicy':'LENIENT'}",
                    topic(ALTER_CONFIGS)),
            of("PUT /config/shared%2Ftype", "{'compatibility':'FULL'}", cluster(ALTER)),
            of("PUT /config", "{'compatibility':'FULL'}", cluster(ALTER)),
            of("DELETE /config", "", cluster(ALTER)),
            of("DELETE /config/$topic-value", "", topic(ALTER_CONFIGS)),
            get("/mode"),
            get("/mode/$topic-value", topic(DESCRIBE)),
            of("PUT /mode/$topic-key", "{'mode':'READONLY'}", topic(ALTER_CONFIGS)),
            of("PUT /mode/$topic-key", "{'mode':'IMPORT'}", cluster(ALTER)),
            of("PUT /mode", "{'mode':'READWRITE'}", cluster(ALTER)),
            of("DELETE /mode", "", cluster(ALTER)),
            of("DELETE /mode/$topic-value", "", topic(ALTER_CONFIGS)),
            of("DELETE " + SUBJECT + "/versions/1", "", topic(DELETE)),
            of("DELETE " + SUBJECT, "", topic(DELETE)),
            of("DELETE /subjects/$other", "", cluster(ALTER)),
            get("consumer-groups"),
            get(G, group(DESCRIBE)),
            get(G + "/", group(DESCRIBE)),
            of("DELETE " + G, "", group(DELETE)),
            get("consumer-groups/$active/consumers", active()),
            get("consumer-groups/$active/consumers/$member", active()),
            get(G + "/lags", group(DESCRIBE)),
            get(G + "/lags/$topic/partitions/0", group(DESCRIBE), topic(DESCRIBE)),
            get(G + "/lag-summary", group(DESCRIBE)),
            get(G + "/backlog", group(DESCRIBE)),
            of(
                    "POST " + G + "/offsets:reset",
                    "{'topic_name':'$topic','partition_id':0,'offset':1}",
                    group(READ),
                    topic(READ)),
            of("POST /2015-03-31/functions/wake/invocations", "{}", cluster(ALTER)),
            of(
                    "POST /2015-03-31/functions/admin/invocations",
                    "{'rawPath':'/v3/clusters/local/" + T + "','requestContext':{'http':{'method':'DELETE'}}}",
                    cluster(ALTER),
                    topic(DELETE)),
            get("/healthz"),
            of("HEAD /healthz", ""),
            get("/metrics", cluster(DESCRIBE)),
            of("HEAD /metrics", "", cluster(DESCRIBE)),
            get("/"),
            of("HEAD /", ""),
            get(T + "/consumer-groups", topic(DESCRIBE)),
            get("rights?topic_name=$topic"),
            get("servers", cluster(DESCRIBE)),
            get("subscriptions"),
            get("cost", cluster(DESCRIBE)),
            get("users", cluster(DESCRIBE)),
            of("PUT users/new$user", "{'password':'secret'}", cluster(ALTER)),
            of("DELETE users/$user", "", cluster(ALTER)),
            get("acls", cluster(DESCRIBE)),
            of("POST acls:batch", ACLS, cluster(ALTER)),
            of("POST acls:delete", ACLS, cluster(ALTER)),
            get("quotas", cluster(DESCRIBE_CONFIGS)),
            of("POST quotas:alter", "{'user_name':'$user','producer_byte_rate':1000000000}", cluster(ALTER_CONFIGS)),
            get("/ui/app.js"),
            of("HEAD /ui/app.js", ""));

    /** Sends a request as an admin. Its path and body can have words with a $. */
    @FunctionalInterface
    interface Admin {
        JsonNode send(String method, String path, String body);
    }

    /** Gives the topic's values a subject with settings, and adds two other subjects. Returns the schema's GUID. */
    static String prepareSubjects(Admin admin) {
        admin.send("PUT", "/mode/$topic-value", "{'mode':'READWRITE'}");
        admin.send("PUT", "/config/$topic-value", "{'compatibility':'NONE'}");
        admin.send("POST", "/subjects/shared%2Ftype/versions", SCHEMA);
        admin.send("POST", "/subjects/$other/versions", SCHEMA);
        String guid =
                admin.send("POST", SUBJECT + "/versions", SCHEMA).path("guid").asText();
        admin.send("POST", SUBJECT + "/versions", "{'schema':'[]','metadata':{'properties':{'a':'b'}}}");
        return guid;
    }

    /** Gives the group a queue, whose first record a worker holds. Returns the lock. */
    static String prepareQueue(Admin admin) {
        admin.send("PUT", Q + "-f", "{}");
        admin.send("PUT", Q + "-f/function", "{'function':'$function'}");
        admin.send("PUT", Q, "{'start':'earliest'}");
        return admin.send("POST", Q + "/deliveries:receive", "{'limit':1,'lock_ms':3600000}")
                .at("/data/0/lock")
                .asText();
    }

    private static RouteCase get(String path, Need... needs) {
        return of("GET " + path, "", needs);
    }

    private static RouteCase of(String request, String body, Need... needs) {
        return new RouteCase(request, body, Map.of(), List.of(needs));
    }

    private RouteCase with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new RouteCase(request, body, all, needs);
    }

    private static Need topic(AclOperation operation) {
        return new Need(operation, ResourceType.TOPIC, "$topic");
    }

    private static Need group(AclOperation operation) {
        return new Need(operation, ResourceType.GROUP, "$group");
    }

    private static Need active() {
        return new Need(DESCRIBE, ResourceType.GROUP, "$active");
    }

    private static Need id(AclOperation operation) {
        return new Need(operation, ResourceType.TRANSACTIONAL_ID, "$id");
    }

    private static Need cluster(AclOperation operation) {
        return new Need(operation, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    String method() {
        return request.substring(0, request.indexOf(' '));
    }

    String path() {
        return request.substring(request.indexOf(' ') + 1);
    }
}
