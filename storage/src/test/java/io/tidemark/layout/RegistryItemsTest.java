package io.tidemark.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.SchemaContent;
import io.tidemark.registry.subject.SchemaReference;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.registry.subject.StoredSchema;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RegistryItemsTest {
    private static final Bytes HASH =
            StoredItemExample.bytes("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f");
    private static final UUID GUID = UUID.fromString("00010203-0405-0607-0809-0a0b0c0d0e0f");
    private static final UUID LOOSE = UUID.fromString("ffeeddcc-bbaa-9988-7766-554433221100");

    private final StoredItemExample schema = StoredItemExample.read("schema.txt");
    private final StoredItemExample subject = StoredItemExample.read("subject.txt");

    @Test
    void schemaMatchesGoldenFile() {
        StoredSchema stored = schemaWith(List.of());

        assertThat(new StoredItemExample(SchemaItem.key(7), SchemaItem.encode(stored)))
                .isEqualTo(schema);
        assertThat(SchemaItem.decode(schema.key(), schema.item())).isEqualTo(stored);
        assertThat(stored.content().fingerprint()).isEqualTo(GUID);
    }

    @Test
    void referencesOfASchemaAreAListOfMaps() {
        StoredSchema stored =
                schemaWith(List.of(new SchemaContent.Link(new SchemaReference("m.proto", "money", 2), 5)));
        Item golden = schema.with(
                "references",
                new ItemValue.Sequence(List.of(new ItemValue.Dictionary(Map.of(
                        "name",
                        ItemValue.of("m.proto"),
                        "subject",
                        ItemValue.of("money"),
                        "version",
                        ItemValue.of(2),
                        "id",
                        ItemValue.of(5))))));

        assertThat(SchemaItem.encode(stored)).isEqualTo(golden);
        assertThat(SchemaItem.decode(schema.key(), golden)).isEqualTo(stored);
    }

    @Test
    void guidMatchesGoldenFile() {
        StoredItemExample golden = StoredItemExample.read("schema-guid.txt");

        assertThat(new StoredItemExample(SchemaGuidItem.key(GUID), SchemaGuidItem.encode(7)))
                .isEqualTo(golden);
        assertThat(SchemaGuidItem.decode(golden.key(), golden.item())).isEqualTo(7);
    }

    @Test
    void subjectMatchesGoldenFile() {
        Subject value = new Subject(
                "shop/order.proto",
                new RegistrySettings(
                        Optional.of(RegistrySettings.Level.FULL),
                        Optional.of(RegistrySettings.Policy.LENIENT),
                        Optional.of(RegistrySettings.Mode.IMPORT)),
                List.of(
                        new SubjectVersion(1, 7, GUID, GUID, List.of(), true),
                        new SubjectVersion(3, 300, GUID, LOOSE, List.of(5, 128), false)));
        SubjectItem item = SubjectItem.absent(value.name()).next(value, 1).next(value, -2);

        assertThat(new StoredItemExample(SubjectItem.key(value.name()), item.encode()))
                .isEqualTo(subject);
        assertThat(SubjectItem.decode(subject.key(), subject.item())).isEqualTo(item);
    }

    @Test
    void settingsOfTheRegistryHaveAKeyOutsideTheSubjects() {
        ItemKey key = SubjectItem.key(Subject.GLOBAL);

        assertThat(key).isEqualTo(new ItemKey("R", "config"));
        assertThat(SubjectItem.decode(key, subject.item()).subject().name()).isEqualTo(Subject.GLOBAL);
    }

    @Test
    void subjectKeepsOnlyTheLatestTokens() {
        SubjectItem item = SubjectItem.absent("s");
        for (long token = 0; token < 100; token++) {
            item = item.next(item.subject(), token);
        }

        assertThat(item.tokens()).hasSize(SubjectItem.MAX_TOKENS).startsWith(99L, 98L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v", "type", "hash", "guid", "references", "descriptor"})
    void damagedSchemaIsReported(String attribute) {
        assertThatThrownBy(() -> SchemaItem.decode(schema.key(), schema.with(attribute, ItemValue.of("?"))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("schema 00000000000000000007");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v", "revision", "tokens", "versions", "level"})
    void damagedSubjectIsReported(String attribute) {
        assertThatThrownBy(
                        () -> SubjectItem.decode(subject.key(), subject.with(attribute, ItemValue.of(Bytes.utf8("?")))))
                .isInstanceOf(UnreadableItemException.class)
                .hasMessageContaining("shop/order.proto");
    }

    @Test
    void auditFindsAMissingSchemaAndADamagedItem() {
        TestEnvironment env = new TestEnvironment(1);
        env.items().put(schema.key(), schema.item(), List.of());
        env.items().put(SchemaGuidItem.key(GUID), SchemaGuidItem.encode(7), List.of());
        env.assertAudited("a schema with its GUID");

        env.items().put(subject.key(), subject.item(), List.of());
        env.items().put(SubjectItem.key(Subject.GLOBAL), subject.without("revision"), List.of());

        assertThat(env.audit().findings())
                .extracting(finding -> finding.rule() + ": " + finding.detail())
                .containsExactly(
                        "SCHEMA_EXISTS: schema 300 is missing",
                        "SCHEMA_EXISTS: schema 5 is missing",
                        "SCHEMA_EXISTS: schema 128 is missing",
                        "ITEM_IS_READABLE: registry item config: attribute revision is missing");
    }

    private static StoredSchema schemaWith(List<SchemaContent.Link> links) {
        return new StoredSchema(
                7,
                GUID,
                new SchemaContent(
                        SchemaType.PROTOBUF,
                        "message M {}",
                        StoredItemExample.bytes("22030a014d"),
                        Optional.of("{\"properties\":{\"owner\":\"shop\"}}"),
                        links,
                        HASH));
    }
}
