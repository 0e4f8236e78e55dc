package io.tidemark.schemas.registry;

import static io.tidemark.schemas.SchemaAssertions.assertRefused;
import static io.tidemark.schemas.SchemaAssertions.json;
import static io.tidemark.schemas.registry.TestRegistry.avro;
import static io.tidemark.schemas.registry.TestRegistry.listOf;
import static io.tidemark.schemas.registry.TestRegistry.record;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.concurrent.CountedCpu;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.CpuLimitException;
import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.RegistrySettings.Level;
import io.tidemark.registry.subject.RegistrySettings.Mode;
import io.tidemark.registry.subject.SchemaReference;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.avro.AvroSchema;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.format.SchemaLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class RegistrarTest {
    private final TestRegistry stores = new TestRegistry();
    private final FaultInjector faults = new FaultInjector();
    private final SchemaRegistry registry = stores.process(faults);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        AVRO | {'type':'record','name':'a.R','doc':'é','fields':[{'name':'n','type':['null','R'],'default':null},{'name':'d','type':'double','default':2e23,'x':[0.1]}]} | eca13cd6-eccb-77ce-f5ae-6869cebcd9b2
        JSON | {'type':'object','properties':{'é':{'minimum':1.50}}} | 2d1b3239-8515-439e-ebb6-e6bca43b9601
        PROTOBUF | package p; option java_package = 'é'; message A { map<string, A> a = 1; optional float b = 2 [default = 0.1, (x) = 1]; } | 406134ec-072c-0877-dec4-22bd059f3b6c
        """)
    void hashOfASchemaNeverChanges(SchemaType type, String text, String guid) {
        int id =
                register("s", new SchemaDefinition(type, json(text), List.of())).id();

        assertThat(registry.lookup().existing(id).guid()).hasToString(guid);
    }

    @Test
    void hashOfReferencesAndMetadataNeverChanges() {
        register("r", record("a"));
        SchemaDefinition list = listOf("r", 1);

        SubjectVersion version = register(
                "s", new SchemaDefinition(list.type(), list.text(), list.references(), Optional.of("{\"a\":1}")));

        assertThat(version.fingerprint()).hasToString("597f6c36-2842-12aa-6e46-ed5b849922e6");
    }

    @Test
    void comparisonsWithAllVersionsShareOneBudget() {
        registerTransitiveVersions(8);

        assertThatThrownBy(() -> CountedCpu.secondPerLook(1).call(() -> register("s", record("a", "new?"))))
                .isInstanceOfSatisfying(
                        SchemaException.class, e -> assertThat(e.error()).isEqualTo(SchemaError.TOO_LARGE))
                .hasMessageContaining("10 seconds of CPU time. Compare with fewer versions");
        assertThat(registry.lookup().subject("s").versions()).hasSize(8);
    }

    @Test
    void longCheckBesideTooManyOthersIsRefusedForNow() {
        registerTransitiveVersions(2);

        assertThatThrownBy(() -> CountedCpu.secondPerLook(0).call(() -> register("s", record("a", "new?"))))
                .isInstanceOf(CpuLimitException.class)
                .hasMessageContaining("Send this request again");
    }

    @Test
    void slowCheckBesideAnotherIsRefusedForNowButAQuickOnePasses() {
        registerTransitiveVersions(2);
        register("quick", record("a"));
        CpuLimit cpu = CountedCpu.secondPerLook(2);
        List<Throwable> refusals = new ArrayList<>();
        FaultInjector reads = new FaultInjector();
        Registrar registrar = stores.process(reads).registrar();
        reads.beforeFirst(call -> call.toString().matches("get RS .*1"), () -> {
            refusals.add(catchThrowable(() -> cpu.call(() -> registrar.register("s", record("a", "second?")))));
            cpu.call(() -> registrar.register("quick", record("a", "b?")));
        });

        cpu.call(() -> registrar.register("s", record("a", "first?")));

        assertThat(refusals).singleElement().isInstanceOf(CpuLimitException.class);
        assertThat(cpu.call(() -> registrar.register("s", record("a", "second?")))
                        .number())
                .isEqualTo(4);
    }

    @Test
    void checkInSeveralTurnsFindsTheConflictWithTheOldestVersion() {
        registerTransitiveVersions(2);

        assertThatThrownBy(() -> CountedCpu.secondPerLook(1).call(() -> register("s", record("a", "f1"))))
                .hasMessageContaining("cannot read data written with version 1")
                .hasMessageNotContaining("version 2");
    }

    private void registerTransitiveVersions(int count) {
        registry.settings().configure("s", Optional.of(Level.BACKWARD_TRANSITIVE), Optional.empty());
        for (int i = 0; i < count; i++) {
            register("s", record("a", "f" + i + "?"));
        }
    }

    @Test
    void olderVersionIsKnownWithoutItsMetadata() {
        String metadata = "{\"properties\":{\"confluent:version\":\"1\"}}";
        SubjectVersion first = register(
                "s", new SchemaDefinition(SchemaType.AVRO, record("a").text(), List.of(), Optional.of(metadata)));
        register("s", record("a", "b?"));

        assertThat(register("s", record("a"))).isEqualTo(first);
        assertThat(registry.subjects().find("s", record("a"), false)).isEqualTo(first);
    }

    @Test
    void sameSchemaHasOneIdInAllSubjects() {
        assertThat(register("a", record("x")).id()).isEqualTo(1);
        assertThat(register("a", record("x", "y?")).id()).isEqualTo(2);

        assertThat(register("b", record("x")))
                .extracting(SubjectVersion::id, SubjectVersion::number)
                .containsExactly(1, 1);
        assertThat(register("a", record("x")).number()).isEqualTo(1);
    }

    @Test
    void firstRegistrationMakesFiveReadsAndThreeWrites() {
        int id = register("s", record("a")).id();
        registry.lookup().existing(id);

        assertThat(faults.calls()).filteredOn(StoreCall::isWrite).hasSize(3);
        assertThat(faults.calls()).filteredOn(call -> !call.isWrite()).hasSize(5);
    }

    @Test
    void repeatedRegistrationMakesOneRead() {
        stores.process().registrar().register("s", record("a"));

        register("s", record("a"));

        assertThat(faults.calls()).map(StoreCall::toString).containsExactly("get R subject#s");
    }

    @Test
    void knownIdAndGuidCostNoRequest() {
        SubjectVersion version = stores.process().registrar().register("s", record("a"));
        assertThat(registry.lookup().cached(version.id())).isEmpty();
        RegisteredSchema first = registry.lookup().byGuid(version.fingerprint()).orElseThrow();
        assertThat(faults.count()).isEqualTo(2);

        assertThat(registry.lookup().byId(version.id())).containsSame(first);
        assertThat(registry.lookup().byGuid(version.fingerprint())).containsSame(first);
        assertThat(faults.count()).isEqualTo(2);
    }

    @Test
    void missIsNotCached() {
        assertThat(registry.lookup().byId(1)).isEmpty();

        stores.process().registrar().register("s", record("a"));

        assertThat(registry.lookup().byId(1)).isPresent();
    }

    @Test
    void cacheDropsTheOldestSchemasAndKeepsOneThatIsTooLarge() {
        IntStream.range(0, 20).forEach(i -> register("s" + i, record("f" + i)));
        SchemaLookup small = new SchemaLookup(stores.store(StoreInterceptor.NONE), 40_000);
        int large = register("large", avro("{'type':'int','doc':'" + "x".repeat(100_000) + "'}"))
                .id();

        IntStream.rangeClosed(1, 20).forEach(small::byId);
        assertThat(IntStream.rangeClosed(1, 20).filter(id -> small.cached(id).isPresent()))
                .containsExactly(16, 17, 18, 19, 20);
        small.byId(large);
        assertThat(IntStream.rangeClosed(1, large).filter(id -> small.cached(id).isPresent()))
                .containsExactly(large);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE,                true,  true,  true",
        "BACKWARD,            false, true,  true",
        "BACKWARD_TRANSITIVE, false, false, true",
        "FORWARD,             true,  true,  true",
        "FORWARD_TRANSITIVE,  true,  true,  false",
        "FULL,                false, true,  true",
        "FULL_TRANSITIVE,     false, false, false"
    })
    void levelDecidesWhichVersionsCountAndInWhichDirection(
            Level level, boolean acceptsNewField, boolean acceptsLostDefault, boolean acceptsRemoval) {
        configure(Level.NONE);
        register("s", record("a"));
        register("s", record("a?", "b"));
        register("s", record("a?", "b?"));
        register("t", record("a"));
        register("t", record("a", "b"));
        configure(level);

        assertThat(isCompatible("t", record("a", "b", "c"))).isEqualTo(acceptsNewField);
        assertThat(isCompatible("s", record("a", "b", "c?"))).isEqualTo(acceptsLostDefault);
        assertThat(isCompatible("s", record("c?"))).isEqualTo(acceptsRemoval);
    }

    @Test
    void incompatibleSchemaGetsTenMessagesAndUsesNoId() {
        register("s", record("a"));
        SchemaDefinition many =
                record(IntStream.range(0, 30).mapToObj(i -> "f" + i).toArray(String[]::new));

        assertRefused(SchemaError.INCOMPATIBLE, () -> register("s", many))
                .contains(
                        "level is BACKWARD",
                        "cannot read data written with version 1 at /f0: the reader's field has no default",
                        "/f9")
                .doesNotContain("/f10");
        assertRefused(
                        SchemaError.INCOMPATIBLE,
                        () -> register("s", new SchemaDefinition(SchemaType.JSON, "{}", List.of())))
                .contains("has the type AVRO");
        assertThat(registry.lookup().highestId()).isEqualTo(1);
    }

    @Test
    void schemaIsCheckedAgainstAVersionThatARacerAdds() {
        register("s", record("a"));
        faults.beforeFirst(
                call -> call.toString().equals("put R subject#s"),
                () -> stores.process().registrar().register("s", record()));

        assertRefused(SchemaError.INCOMPATIBLE, () -> register("s", record("a", "b?")))
                .contains("version 2");
    }

    @Test
    void lookupIgnoresWhatGeneratorsAddButRegistrationDoesNot() {
        register(
                "timestamp",
                new SchemaDefinition(SchemaType.PROTOBUF, "package google.protobuf; message Timestamp {}", List.of()));
        String text =
                "import 'google/protobuf/timestamp.proto'; message A { optional google.protobuf.Timestamp a = 1; }";
        SchemaDefinition referring = new SchemaDefinition(
                SchemaType.PROTOBUF,
                text,
                List.of(new SchemaReference("google/protobuf/timestamp.proto", "timestamp", 1)));
        SubjectVersion proto = register("p", new SchemaDefinition(SchemaType.PROTOBUF, text, List.of()));
        SubjectVersion plain = register("a", avro("'string'"));
        SchemaDefinition generated = avro("{'type':'string','avro.java.string':'String'}");

        assertThat(registry.subjects().find("p", referring, false)).isEqualTo(proto);
        assertThat(registry.subjects().find("a", generated, false)).isEqualTo(plain);
        SubjectVersion exact = register("a", generated);
        assertThat(exact.number()).isEqualTo(2);
        assertThat(registry.subjects().find("a", avro("'string'"), false)).isEqualTo(plain);
    }

    @Test
    void referenceToAReusedVersionNumberGivesAnotherId() {
        register("r", record("a"));
        int first = register("s", listOf("r", 1)).id();
        for (String subject : List.of("s", "r")) {
            registry.deleter().deleteSubject(subject, false);
            registry.deleter().deleteSubject(subject, true);
        }
        register("r", record("b"));

        assertThat(register("s", listOf("r", 1)).id()).isNotEqualTo(first);
        AvroSchema old =
                (AvroSchema) stores.process().lookup().byId(first).orElseThrow().parsed();
        assertThat(old.schema().getElementType().getField("a")).isNotNull();
    }

    @Test
    void onlyTheReferencedSubjectIsProtectedFromDeletes() {
        register("r", record("a"));
        register("copy", record("a"));
        register("s", listOf("r", SchemaDefinition.LATEST));

        assertThat(registry.deleter().deleteVersion("copy", 1, false)).isEqualTo(1);
        assertRefused(SchemaError.STILL_REFERENCED, () -> registry.deleter().deleteSubject("r", false))
                .contains("\"s\"");
        registry.deleter().deleteSubject("s", false);
        registry.deleter().deleteSubject("r", false);
        assertRefused(SchemaError.STILL_REFERENCED, () -> registry.deleter().deleteVersion("r", 1, true));
        assertRefused(SchemaError.BAD_SCHEMA, () -> register("t", listOf("r", 1)))
                .contains("does not exist");
    }

    @ParameterizedTest
    @EnumSource(names = {"LOST_REPLY", "NO_EFFECT_UNKNOWN", "LATE", "VERY_LATE"})
    void deleteWhoseReplyIsLostSucceedsAndDeletesOneVersion(FaultInjector.Loss loss) {
        register("s", record("a"));
        register("s", record("a", "b?"));
        faults.lose(StoreCall::isWrite, 1, loss);

        assertThat(registry.deleter().deleteVersion("s", SchemaDefinition.LATEST, false))
                .isEqualTo(2);

        faults.applyLateCalls();
        assertThat(registry.lookup().subject("s").liveVersions())
                .map(SubjectVersion::number)
                .containsExactly(1);
    }

    @Test
    void importKeepsIdsAndVersionsAndCanBeRepeated() {
        registry.settings().setMode(Subject.GLOBAL, Mode.IMPORT);
        for (int round = 0; round < 2; round++) {
            importVersion("s", record("a"), 100, 3);
            importVersion("s", record("b"), 7, 1);
            importVersion("t", record("a"), 50, 1);
        }
        registry.settings().removeMode(Subject.GLOBAL);

        assertThat(registry.lookup().subject("s").versions())
                .map(version -> version.number() + ":" + version.id())
                .containsExactly("1:7", "3:100");
        assertThat(register("t", record("a")).id()).isEqualTo(50);
        assertThat(register("new", record("a")).id()).isEqualTo(100);
        assertThat(register("s", record("a", "c?")))
                .extracting(SubjectVersion::number, SubjectVersion::id)
                .containsExactly(4, 101);
    }

    @Test
    void importWithoutAGuidComputesConfluents() {
        registry.settings().setMode("s", Mode.IMPORT);
        registry.settings().setMode("r", Mode.IMPORT);

        importVersion("r", record(), 1, 2);
        importVersion("s", listOf("r", 2), 2, 1);

        // printf '{"type":"array","items":"R"}Rr\0\0\0\2' | md5sum
        assertThat(registry.lookup()
                        .byGuid(UUID.fromString("93c60c73-a3ec-d6dd-ad9d-8f8f3bd886e1"))
                        .map(RegisteredSchema::id))
                .contains(2);
    }

    @Test
    void importOfATakenIdVersionOrGuidIsRefused() {
        SubjectVersion taken = register("s", record("a"));
        assertRefused(SchemaError.NOT_PERMITTED, () -> importVersion("s", record("b"), 9, 2))
                .contains("requires IMPORT mode");
        registry.settings().setMode("s", Mode.IMPORT);
        Registrar.Origin takenGuid = new Registrar.Origin(9, Optional.empty(), Optional.of(taken.fingerprint()));

        assertRefused(SchemaError.NOT_PERMITTED, () -> importVersion("s", record("b"), 1, 2))
                .contains("the id 1");
        assertRefused(SchemaError.NOT_PERMITTED, () -> importVersion("s", record("b"), 9, 1))
                .contains("Version 1");
        assertRefused(SchemaError.NOT_PERMITTED, () -> registry.registrar().importVersion("s", record("b"), takenGuid))
                .contains("GUID");
        assertRefused(SchemaError.NOT_PERMITTED, () -> register("s", record("a", "b?")))
                .contains("IMPORT mode");
        assertThat(registry.lookup().highestId()).isEqualTo(1);
    }

    @Test
    void highestPossibleIdAndVersionDoNotOverflow() {
        registry.settings().setMode("s", Mode.IMPORT);
        importVersion("s", record("a"), Integer.MAX_VALUE, Integer.MAX_VALUE);
        registry.settings().removeMode("s");

        assertRefused(SchemaError.BAD_VERSION, () -> register("s", record()));
        assertRefused(SchemaError.NOT_PERMITTED, () -> register("t", record())).contains("No schema ids are left");
    }

    @Test
    void overridingModeOfTheRegistryBeatsThatOfASubject() {
        registry.settings().setMode("s", Mode.READWRITE);
        registry.settings().setMode(Subject.GLOBAL, Mode.READONLY);
        register("s", record("a"));
        registry.settings().setMode(Subject.GLOBAL, Mode.READONLY_OVERRIDE);

        assertThat(register("s", record("a")).number()).isEqualTo(1);
        assertRefused(SchemaError.NOT_PERMITTED, () -> register("s", record()));
        assertRefused(SchemaError.NOT_PERMITTED, () -> registry.deleter().deleteSubject("s", false));
        assertRefused(SchemaError.NOT_PERMITTED, () -> configure(Level.NONE));
    }

    @Test
    void subjectWithAThousandVersionsIsFull() {
        SubjectVersion first = register("s", record());
        List<SubjectVersion> more = IntStream.range(2, SchemaLimits.MAX_VERSIONS)
                .mapToObj(number -> new SubjectVersion(
                        number, first.id(), first.fingerprint(), first.fingerprint(), List.of(), true))
                .toList();
        stores.store(StoreInterceptor.NONE)
                .change("s", subject -> new RegistryStore.Change<>(subject.with(more), true));

        assertThat(register("s", record("a?")).number()).isEqualTo(SchemaLimits.MAX_VERSIONS);
        assertRefused(SchemaError.TOO_LARGE, () -> register("s", record("b?"))).contains("1000 versions");
    }

    @Test
    void subjectsAreLimitedAndRarelyCounted() {
        RegistryStore store = stores.store(faults);
        SubjectSettings settings = new SubjectSettings(store, new SubjectQuota(store, 200));

        IntStream.range(0, 200).forEach(i -> settings.setMode("s" + i, Mode.READONLY));

        assertThat(faults.count(StoreCall.CallType.QUERY)).isLessThan(50);
        assertRefused(SchemaError.TOO_LARGE, () -> settings.setMode("more", Mode.READONLY))
                .contains("200 subjects");
        settings.removeMode("s0");
        settings.setMode("more", Mode.READONLY);
    }

    @Test
    void schemaMayHaveTwoHundredReferencesInAll() {
        register("s0", new SchemaDefinition(SchemaType.JSON, "{}", List.of()));
        IntFunction<SchemaDefinition> flat = count -> new SchemaDefinition(
                SchemaType.JSON,
                "{}",
                IntStream.range(0, count)
                        .mapToObj(i -> new SchemaReference("n" + i, "s0", 1))
                        .toList());
        register("s1", flat.apply(SchemaLimits.MAX_REFERENCES));

        assertRefused(SchemaError.TOO_LARGE, () -> register("s2", flat.apply(SchemaLimits.MAX_REFERENCES + 1)));
        assertRefused(
                SchemaError.TOO_LARGE,
                () -> register(
                        "s2",
                        new SchemaDefinition(SchemaType.JSON, "{}", List.of(new SchemaReference("all", "s1", 1)))));
    }

    @Test
    void protobufTextThatDoesNotFitBesideItsDescriptorIsPrinted() {
        String text = IntStream.range(1, 1_000)
                .mapToObj(i -> "optional bool " + "f".repeat(270) + i + " = " + i + ";")
                .collect(joining("", "message A {", "}"));

        int id = register("s", new SchemaDefinition(SchemaType.PROTOBUF, text, List.of()))
                .id();

        SchemaLookup other = stores.process().lookup();
        assertThat(other.text(other.existing(id)))
                .startsWith("syntax = \"proto2\";")
                .endsWith("f999 = 999;\n}\n");
    }

    private SubjectVersion register(String subject, SchemaDefinition schema) {
        return registry.registrar().register(subject, schema);
    }

    private void importVersion(String subject, SchemaDefinition schema, int id, int version) {
        registry.registrar()
                .importVersion(subject, schema, new Registrar.Origin(id, Optional.of(version), Optional.empty()));
    }

    private void configure(Level level) {
        registry.settings().configure(Subject.GLOBAL, Optional.of(level), Optional.empty());
    }

    private boolean isCompatible(String subject, SchemaDefinition schema) {
        return registry.registrar()
                .check(registry.lookup().subject(subject), Optional.empty(), schema)
                .isEmpty();
    }
}
