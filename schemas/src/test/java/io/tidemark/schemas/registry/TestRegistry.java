package io.tidemark.schemas.registry;

import static io.tidemark.schemas.SchemaAssertions.json;
import static java.util.stream.Collectors.joining;

import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.SchemaReference;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** A store in memory, and processes with a registry on it. */
final class TestRegistry {
    final ItemStore items = EmbeddedStore.inMemory().items();

    private final RuntimeEnvironment environment =
            new RuntimeEnvironment(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC), new Random(1), _ -> {}, Runnable::run);

    SchemaRegistry process() {
        return process(StoreInterceptor.NONE);
    }

    SchemaRegistry process(StoreInterceptor interceptor) {
        return new SchemaRegistry(store(interceptor));
    }

    RegistryStore store(StoreInterceptor interceptor) {
        return new RegistryStore(new InterceptedItemStore(items, interceptor), environment);
    }

    /** Returns a record with these fields of the type int. A field whose name ends with ? has a default. */
    static SchemaDefinition record(String... fields) {
        return avro(Stream.of(fields)
                .map(field -> "{'name':'" + field.replace("?", "") + "','type':'int'"
                        + (field.endsWith("?") ? ",'default':0}" : "}"))
                .collect(joining(",", "{'type':'record','name':'R','fields':[", "]}")));
    }

    static SchemaDefinition avro(String text, SchemaReference... references) {
        return new SchemaDefinition(SchemaType.AVRO, json(text), List.of(references));
    }

    /** Returns a list of the {@link #record} in a version of a subject. */
    static SchemaDefinition listOf(String subject, int version) {
        return avro("{'type':'array','items':'R'}", new SchemaReference("R", subject, version));
    }
}
