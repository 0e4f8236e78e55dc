package io.tidemark.benchmarks;

import static java.util.Objects.requireNonNull;

import io.tidemark.Log;
import io.tidemark.LogStores;
import io.tidemark.RecordPlugins;
import io.tidemark.TidemarkServices;
import io.tidemark.TidemarkSettings;
import io.tidemark.common.Bytes;
import io.tidemark.delivery.DeliveryFilter;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.Subject;
import io.tidemark.schemas.record.RecordEncoder;
import io.tidemark.schemas.record.RecordSchemas;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A log in memory, a registry with one schema for orders, and 1,000 orders of about 100 bytes in Avro. */
final class SampleOrders {
    static final int COUNT = 1_000;
    static final TopicName TOPIC = new TopicName("orders");

    private static final Map<SchemaType, String> SCHEMAS =
            Map.of(SchemaType.AVRO, """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "long"},
              {"name": "customer", "type": "string"},
              {"name": "time", "type": {"type": "long", "logicalType": "timestamp-millis"}},
              {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}},
              {"name": "note", "type": ["null", "string"]},
              {"name": "items", "type": {"type": "array", "items": {"type": "record", "name": "Item", "fields": [
                {"name": "product", "type": "string"},
                {"name": "count", "type": "int"},
                {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}}]}}}]}
            """, SchemaType.PROTOBUF, """
            syntax = "proto3";
            import "google/protobuf/timestamp.proto";
            message Order {
              int64 id = 1; string customer = 2; google.protobuf.Timestamp time = 3; State state = 4; string note = 5;
              repeated Item items = 6;
              enum State { NEW = 0; PAID = 1; }
              message Item { string product = 1; int32 count = 2; double price = 3; }
            }
            """, SchemaType.JSON, """
            {"type": "object", "required": ["id", "customer"], "additionalProperties": false, "properties": {
              "id": {"type": "integer"}, "customer": {"type": "string"}, "time": {"type": "string"},
              "state": {"enum": ["NEW", "PAID"]}, "note": {"type": "string"},
              "items": {"type": "array", "items": {"type": "object", "properties": {
                "product": {"type": "string"}, "count": {"type": "integer"}, "price": {"type": "number"}}}}}}
            """);

    private final Log log;
    private final SchemaRegistry registry;
    private final RegisteredSchema schema;
    private final List<Bytes> values;

    SampleOrders(SchemaType type) {
        Clock clock = Clock.systemUTC();
        EmbeddedStore store = EmbeddedStore.inMemory();
        LogStores stores = LogStores.of(
                store.objects(),
                store.items(),
                new RuntimeEnvironment(clock, new SecureRandom(), _ -> {}, Runnable::run));
        this.registry = new SchemaRegistry(stores.registry());
        RecordPlugins plugins = RecordSchemas.plugins(registry, DeliveryFilter.Compiler.NONE, clock);
        this.log = new TidemarkServices(stores, TidemarkSettings.DEFAULT, plugins).log();
        int id = registry.registrar()
                .register(
                        Subject.forValuesOf(TOPIC),
                        new SchemaDefinition(type, requireNonNull(SCHEMAS.get(type)), List.of()))
                .id();
        this.schema = registry.lookup().byId(id).orElseThrow();
        RecordEncoder encoder = new RecordEncoder(schema, registry.lookup());
        this.values = IntStream.range(0, COUNT)
                .mapToObj(i -> encoder.encode(Bytes.utf8(order(i))))
                .toList();
    }

    private static String order(int number) {
        String item = "{\"product\":\"product-%d\",\"count\":2,\"price\":%d.99}".formatted(number % 97, number % 50);
        return """
            {"id":%d,"customer":"customer-%d","time":"%s","state":"PAID","note":"leave it at the door","items":[%s,%4$s,%4$s]}""".formatted(
                1_000_000 + number, number % 211, Instant.ofEpochMilli(1_780_000_000_000L + 1_237L * number), item);
    }

    Log log() {
        return log;
    }

    SchemaRegistry registry() {
        return registry;
    }

    RegisteredSchema schema() {
        return schema;
    }

    /** Returns the orders with the id of their schema in front. */
    List<Bytes> values() {
        return values;
    }
}
