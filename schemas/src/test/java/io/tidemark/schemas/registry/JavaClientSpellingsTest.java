package io.tidemark.schemas.registry;

import static io.tidemark.schemas.SchemaAssertions.assertRefused;
import static io.tidemark.schemas.registry.TestRegistry.avro;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.tidemark.Exhaustive;
import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.RegistrySettings.Mode;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import io.tidemark.schemas.protobuf.RandomProtoFile;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Maven Central does not have Confluent's Java client, so these tests have a model of it. It numbers the messages that a
 * text declares, and prints the statements of a block again in an order of its own.
 */
final class JavaClientSpellingsTest {
    private static final String SHORT_MAP = """
            syntax = "proto3";

            message M {
              map<string, string> m = 1;
              message A {
              }
              message B {
              }
            }
            """;

    /** The same file as generated code has it. */
    private static final String WRITTEN_OUT = SHORT_MAP.replace(
            "map<string, string> m = 1;",
            "repeated MEntry m = 1; message MEntry { option map_entry = true; string key = 1; string value = 2; }");

    private final TestRegistry store = new TestRegistry();
    private final SchemaRegistry registry = store.process();

    @Test
    @Exhaustive
    void textOfADescriptorGivesEachMessageTheSameNumberAndIsFoundInTheClientsOrder() throws InterruptedException {
        SeededTestRunner.forEach(60, 3_000, seed -> {
            FileDescriptorProto file = new RandomProtoFile(seed).file();
            SubjectVersion version = register("s" + seed, Base64.getEncoder().encodeToString(file.toByteArray()));
            String text = textOf(version);
            Block parsed = Block.of("", text.lines().iterator());

            assertThat(parsed.numbers("")).as(text).containsAll(numbers(file.getMessageTypeList(), ""));
            assertThat(find("s" + seed, parsed.printed(new Random(seed))))
                    .as(text)
                    .isEqualTo(version);
        });
    }

    @Test
    void spellingsThatNumberTheirMessagesDifferentlyAreTwoSchemas() {
        SubjectVersion generated = register("s", WRITTEN_OUT);
        assertRefused(SchemaError.NO_SCHEMA, () -> find("s", SHORT_MAP));

        SubjectVersion written = register("s", SHORT_MAP);

        assertThat(nestedNames(generated)).containsExactly("MEntry", "A", "B");
        assertThat(nestedNames(written)).containsExactly("A", "B", "MEntry");
        assertRefused(
                SchemaError.NO_SCHEMA,
                () -> find("s", SHORT_MAP.replace('A', 'C').replace('B', 'A').replace('C', 'B')));
    }

    @Test
    void normalizedTextIsTheSchemaWithShortMaps() {
        SubjectVersion version = registry.registrar().register("s", normalized(WRITTEN_OUT));

        assertThat(nestedNames(version)).containsExactly("A", "B", "MEntry");
        assertThat(textOf(version)).contains("map<string, string> m = 1;").doesNotContain("MEntry");
        assertThat(register("s", SHORT_MAP)).isEqualTo(version);
        assertThat(registry.subjects().find("s", normalized(WRITTEN_OUT), false))
                .isEqualTo(version);
    }

    @Test
    void normalizedTextThatInheritsMetadataIsFoldedToo() {
        registry.registrar()
                .register(
                        "s",
                        new SchemaDefinition(
                                SchemaType.PROTOBUF,
                                WRITTEN_OUT,
                                List.of(),
                                Optional.of("{\"properties\":{\"a\":\"b\"}}")));

        SubjectVersion version = registry.registrar().register("s", normalized(WRITTEN_OUT));

        assertThat(nestedNames(version)).containsExactly("A", "B", "MEntry");
        assertThat(registry.registrar().register("s", normalized(WRITTEN_OUT))).isEqualTo(version);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void normalizedTextDoesNotGetAnIdThatCountsItsMaps(boolean isOfRelease4) {
        SubjectVersion old = isOfRelease4 ? storeAsRelease4("// orders\n" + SHORT_MAP) : register("s", WRITTEN_OUT);
        assertThatThrownBy(() -> registry.subjects().find("s", normalized(WRITTEN_OUT), false))
                .hasMessageContaining("Register the schema with normalize=true as well");

        SubjectVersion version = registry.registrar().register("s", normalized(WRITTEN_OUT));

        assertThat(nestedNames(version)).containsExactly("A", "B", "MEntry");
        assertThat(nestedNames(old)).containsExactly("MEntry", "A", "B");
        assertThat(register("s", WRITTEN_OUT)).isEqualTo(old);
    }

    @Test
    void normalizedDescriptorOfGeneratedCodeKeepsItsNumbers() {
        SubjectVersion version = registry.registrar().register("s", normalized(descriptor(WRITTEN_OUT, "m.proto")));

        assertThat(nestedNames(version)).containsExactly("MEntry", "A", "B");
    }

    @Test
    void normalizedDescriptorOfJavaIsRefusedOnlyIfItsNumbersAreUnclear() {
        assertThatThrownBy(() -> registry.registrar().register("s", normalized(descriptor(WRITTEN_OUT, "default"))))
                .hasMessageContaining("schema.format=serialized");

        assertThat(registry.registrar().register("s", normalized(descriptor(SHORT_MAP, "default"))))
                .isEqualTo(register("s", SHORT_MAP));
    }

    @Test
    @Exhaustive
    void normalizedTextNumbersOnlyItsDeclaredMessagesAtEachDepth() throws InterruptedException {
        SeededTestRunner.forEach(60, 3_000, seed -> {
            FileDescriptorProto file = new RandomProtoFile(seed).file();
            String sent = textOf(register("d" + seed, Base64.getEncoder().encodeToString(file.toByteArray())));
            SubjectVersion version = registry.registrar().register("s" + seed, normalized(sent));
            List<String> ofClient = numbers(withoutMaps(file.getMessageTypeList()), "");
            String text = textOf(version);

            assertThat(numbers(fileOf(version).getMessageTypeList(), ""))
                    .as(sent)
                    .isEqualTo(ofClient);
            assertThat(Block.of("", text.lines().iterator()).numbers(""))
                    .as(text)
                    .containsAll(ofClient);
            assertThat(register("s" + seed, text)).as(text).isEqualTo(version);
        });
    }

    @Test
    void lookupOfGeneratedCodeSaysHowToWriteItsText() {
        register("s", SHORT_MAP);

        assertThatThrownBy(() -> find("s", WRITTEN_OUT)).hasMessageContaining("Declare maps after nested messages");
    }

    @Test
    void textThatAnEarlierReleaseStoredKeepsItsIdTextAndNumbers() {
        String text = "// orders\n" + SHORT_MAP;
        SubjectVersion old = storeAsRelease4(text);

        assertThat(register("s", text)).isEqualTo(old);
        assertThat(find("s", SHORT_MAP)).isEqualTo(old);
        assertThat(find("s", WRITTEN_OUT)).isEqualTo(old);
        assertThat(textOf(old)).isEqualTo(text);
        assertThat(nestedNames(old)).containsExactly("MEntry", "A", "B");
    }

    @Test
    void textThatAnEarlierReleaseImportedCanBeImportedAgain() {
        SubjectVersion old = storeAsRelease4(SHORT_MAP);
        Registrar.Origin origin = new Registrar.Origin(old.id(), Optional.of(1), Optional.empty());
        registry.settings().setMode("other", Mode.IMPORT);

        assertThat(registry.registrar().importVersion("s", protobuf(SHORT_MAP), origin))
                .isEqualTo(old);
        assertRefused(
                SchemaError.NOT_PERMITTED,
                () -> registry.registrar().importVersion("other", protobuf(SHORT_MAP.replace('A', 'C')), origin));
        assertThat(registry.registrar().importVersion("other", protobuf(SHORT_MAP), origin))
                .isEqualTo(old);
    }

    @Test
    void textThatAnEarlierReleasePrintedForADescriptorIsCorrected() {
        SubjectVersion old = storeAsRelease4(SHORT_MAP);

        assertThat(Block.of("", textOf(old).lines().iterator()).numbers("")).contains("01 A", "02 B");
    }

    @Test
    void avroSchemaIsFoundWithItsReferencesWrittenOut() {
        registry.registrar().register("r", TestRegistry.record("a"));
        SubjectVersion version = registry.registrar().register("s", TestRegistry.listOf("r", 1));
        String list = "{'type':'array','items':{'type':'record','name':'R','fields':[{'name':'a','type':'int'}]}}";

        assertThat(registry.subjects().find("s", avro(list), false)).isEqualTo(version);
        assertRefused(
                SchemaError.NO_SCHEMA, () -> registry.subjects().find("s", avro(list.replace("int", "long")), false));
    }

    /** Stores the text with the descriptor that protoc makes of it. */
    private SubjectVersion storeAsRelease4(String text) {
        SchemaRegistry other = new TestRegistry().process();
        SubjectVersion version = other.registrar().register("s", protobuf(WRITTEN_OUT));
        StoredSchema schema = other.lookup().existing(version.id());
        SchemaContent content = schema.content();
        RegistryStore items = store.store(StoreInterceptor.NONE);
        items.addSchema(new StoredSchema(
                schema.id(),
                schema.guid(),
                new SchemaContent(
                        content.type(), text, content.descriptor(), content.metadata(), List.of(), content.hash())));
        return items.change("s", subject -> new RegistryStore.Change<>(subject.with(List.of(version)), version));
    }

    private SubjectVersion register(String subject, String text) {
        return registry.registrar().register(subject, protobuf(text));
    }

    private SubjectVersion find(String subject, String text) {
        return registry.subjects().find(subject, protobuf(text), false);
    }

    private String textOf(SubjectVersion version) {
        return registry.lookup().text(registry.lookup().existing(version.id()));
    }

    private Stream<String> nestedNames(SubjectVersion version) {
        return fileOf(version).getMessageType(0).getNestedTypeList().stream().map(DescriptorProto::getName);
    }

    private FileDescriptorProto fileOf(SubjectVersion version) {
        return ((ProtobufSchema) registry.lookup().parsed(registry.lookup().existing(version.id())))
                .file()
                .toProto();
    }

    private static String descriptor(String text, String fileName) {
        FileDescriptorProto file = ProtobufSchema.parse(text, List.of()).file().toProto();
        return Base64.getEncoder()
                .encodeToString(file.toBuilder().setName(fileName).build().toByteArray());
    }

    private static List<DescriptorProto> withoutMaps(List<DescriptorProto> messages) {
        return messages.stream()
                .filter(message -> !message.getOptions().getMapEntry())
                .map(message -> message.toBuilder()
                        .clearNestedType()
                        .addAllNestedType(withoutMaps(message.getNestedTypeList()))
                        .build())
                .toList();
    }

    private static SchemaDefinition normalized(String text) {
        return new SchemaDefinition(SchemaType.PROTOBUF, text, List.of(), Optional.empty(), true);
    }

    private static SchemaDefinition protobuf(String text) {
        return new SchemaDefinition(SchemaType.PROTOBUF, text, List.of());
    }

    /** Returns the positions and names of the messages that a record can be, as generated code counts them. */
    private static List<String> numbers(List<DescriptorProto> messages, String outer) {
        List<String> all = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            if (!messages.get(i).getOptions().getMapEntry()) {
                all.add(outer + i + " " + messages.get(i).getName());
                all.addAll(numbers(messages.get(i).getNestedTypeList(), outer + i));
            }
        }
        return all;
    }

    /** A line of a printed file, with the lines between its braces. */
    private record Block(String line, List<Block> inner) {
        static Block of(String line, Iterator<String> lines) {
            Block block = new Block(line, new ArrayList<>());
            while (lines.hasNext()) {
                String next = lines.next().strip();
                if (next.equals("}")) {
                    break;
                }
                block.inner.add(next.endsWith("{") ? of(next, lines) : new Block(next, List.of()));
            }
            return block;
        }

        boolean isMessage() {
            return line.matches("((export|local) )?message \\w+ \\{");
        }

        List<String> numbers(String outer) {
            List<Block> messages = inner.stream().filter(Block::isMessage).toList();
            List<String> all = new ArrayList<>();
            for (int i = 0; i < messages.size(); i++) {
                all.add(outer + i + " " + messages.get(i).line.replaceAll(".*message | \\{", ""));
                all.addAll(messages.get(i).numbers(outer + i));
            }
            return all;
        }

        /** Shuffles the statements of a message. Its oneofs follow its fields, and its nested messages keep their order. */
        String printed(Random random) {
            List<Block> statements = new ArrayList<>(inner);
            if (isMessage()) {
                statements.removeIf(Block::isMessage);
                Collections.shuffle(statements, random);
                statements.sort(Comparator.comparing(block -> block.line.endsWith("{")));
                // The client leaves enums in their order, too.
                statements.removeIf(block -> block.line.matches("((export|local) )?enum .*\\{"));
                inner.stream().filter(block -> !statements.contains(block)).forEach(statements::add);
            }
            return statements.stream()
                    .map(block -> block.printed(random))
                    .collect(Collectors.joining("", line + "\n", line.endsWith("{") ? "}\n" : ""));
        }
    }
}
