package io.tidemark.schemas.record;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.delivery.DeliveryFilter;
import io.tidemark.record.RecordHeader;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** A log whose process counts its store calls, and a second process that registers schemas. */
final class RegistryEnvironment {
    static final String ORDER = "{'type':'record','name':'Order','fields':[{'name':'id','type':'int'}]}";

    final TopicEnvironment log = TopicEnvironment.inMemory(1);
    final FaultInjector faults = new FaultInjector();
    final TestProcess process = log.process(faults);
    final SchemaRegistry registry = new SchemaRegistry(process.registryStore());
    final SchemaRegistry other = new SchemaRegistry(log.process().registryStore());

    RegistryEnvironment() {
        process.use(RecordSchemas.plugins(registry, DeliveryFilter.Compiler.NONE, log.clock()));
    }

    int register(String subject, SchemaType type, String schema) {
        return other.registrar()
                .register(subject, new SchemaDefinition(type, TestCodec.quoted(schema), List.of()))
                .id();
    }

    /** Returns the ids of compatible versions of {@link #ORDER}. */
    List<Integer> registerMoreThanTheCacheHolds(String subject) {
        int docChars = 280_000;
        long bytesOfEach = 24L * docChars;
        return LongStream.rangeClosed(0, HeapShare.SCHEMAS.bytes() / bytesOfEach + 1)
                .mapToObj(i -> ORDER.replace("'fields'", "'doc':'" + i + "d".repeat(docChars) + "','fields'"))
                .map(text -> register(subject, SchemaType.AVRO, text))
                .toList();
    }

    static boolean isForRegistry(StoreCall call) {
        return !call.isForObjects() && call.key().startsWith("R");
    }

    /** Returns how many requests for the registry's items an action makes. */
    long requestsOf(Runnable action) {
        int before = faults.count();
        action.run();
        return faults.calls().stream()
                .skip(before)
                .filter(RegistryEnvironment::isForRegistry)
                .count();
    }

    static Bytes tagged(int id, String hex) {
        return Bytes.wrap(TestCodec.hex("00%08x%s".formatted(id, hex)));
    }

    RecordHeader guidHeader(String name, int id, String hexRest) {
        String guid = other.lookup().byId(id).orElseThrow().guid().toString().replace("-", "");
        return new RecordHeader(name, Optional.of(Bytes.wrap(TestCodec.hex("01" + guid + hexRest))));
    }
}
