package io.tidemark.lake;

import static io.tidemark.lake.LakeFixture.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.lake.RandomSchemas.Field;
import io.tidemark.lake.RandomSchemas.Node;
import io.tidemark.lake.RandomSchemas.Value;
import io.tidemark.record.NewRecord;
import io.tidemark.registry.subject.SchemaType;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.topic.TopicConfig;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the registry accepts, the table keeps: each written value is in exactly one cell of its field, unchanged. */
@Exhaustive
class SchemaChangesPropertyTest {
    private static final int VERSIONS = 8;

    private record Version(Node root, Function<String, Bytes> encoder) {}

    private record Written(Version version, Value value) {}

    @ParameterizedTest
    @EnumSource(SchemaType.class)
    void eachCellHasTheWrittenValueAfterAcceptedChanges(SchemaType format, @TempDir Path root)
            throws InterruptedException {
        SeededTestRunner.forEach(4, 20, seed -> run(format, new Random(seed), root.resolve("seed-" + seed)));
    }

    private static void run(SchemaType format, Random random, Path root) {
        LakeFixture lake = new LakeFixture(root);
        lake.create(ORDERS, 1, "");
        lake.set(TopicConfig.TABLE_SCHEMA, "true");
        RandomSchemas schemas = new RandomSchemas(format, random);
        List<Version> versions = acceptedVersions(lake, format, schemas);
        List<Version> order = new ArrayList<>(versions);
        // Some versions have no record in their turn, and old producers go on.
        order.subList(1, order.size()).removeIf(_ -> random.nextInt(4) == 0);
        random.ints(VERSIONS, 0, versions.size()).forEach(i -> order.add(versions.get(i)));
        List<Written> written = order.stream()
                .flatMap(version ->
                        IntStream.range(0, 4).mapToObj(_ -> new Written(version, schemas.value(version.root()))))
                .toList();

        lake.append(
                ORDERS,
                0,
                written.stream().map(SchemaChangesPropertyTest::recordOf).toList());
        lake.run();

        assertThat(lake.progress(ORDERS).error()).isEmpty();
        List<Record> rows = lake.rows();
        assertThat(rows).hasSameSizeAs(written);
        for (int i = 0; i < rows.size(); i++) {
            Record row = rows.get(i);
            Value value = written.get(i).value();
            String where = schemas.text(written.get(i).version().root()) + "\n" + value.json() + "\n" + row.struct()
                    + "\n" + row;
            assertThat(row.getField("kafka_error")).as(where).isNull();
            if (written.get(i).version().root().is("union")) {
                assertThat(holds(row.getField(value.type().name().toLowerCase(Locale.ROOT)), value))
                        .as(where)
                        .isTrue();
            }
            if (value.type().name().equals(versions.get(0).root().name())) {
                assertThat(holds(row, value)).as(where).isTrue();
                assertThat(hasMoved(row, value, versions.get(0).root()))
                        .as(where)
                        .isFalse();
            }
        }
    }

    private static List<Version> acceptedVersions(LakeFixture lake, SchemaType format, RandomSchemas schemas) {
        List<Version> versions = new ArrayList<>();
        Node next = schemas.record(3);
        for (int tries = 0; versions.size() < VERSIONS && tries < 1_000; tries++) {
            try {
                if (versions.isEmpty() || !next.equals(versions.getLast().root())) {
                    versions.add(new Version(next, lake.register(ORDERS + "-value", format, schemas.text(next))));
                }
            } catch (SchemaException e) {
                assertThat(e).hasMessageContaining("incompatible");
            }
            next = schemas.changedRoot(versions.getLast().root());
        }
        assertThat(versions).hasSize(VERSIONS);
        return versions;
    }

    private static NewRecord recordOf(Written written) {
        Bytes value = written.version().encoder().apply(written.value().json().replace('\'', '"'));
        return new NewRecord(0, Optional.empty(), Optional.of(value), List.of());
    }

    /** Returns whether a value of its field's first type is missing in the first column, where queries look for it. */
    private static boolean hasMoved(Record row, Value value, Node first) {
        Map<?, ?> values = (Map<?, ?>) value.value();
        return value.type().fields().stream()
                .filter(field -> first.fields().stream().anyMatch(each -> each.number() == field.number()))
                .filter(field -> field.firstType().parts().isEmpty())
                .filter(field -> values.get(field) instanceof Value given
                        && given.type().name().equals(field.firstType().name()))
                .anyMatch(field -> row.getField(field.name(field.renames())) == null);
    }

    private static boolean holds(@Nullable Object cell, Value written) {
        Object value = written.value();
        if (written.type().is("record")) {
            return cell instanceof Record struct
                    && ((Map<?, ?>) value)
                            .entrySet().stream()
                                    .allMatch(
                                            each -> holdsField(struct, (Field) each.getKey(), (Value) each.getValue()));
        }
        if (value instanceof List<?> list) {
            return cell instanceof List<?> cells
                    && cells.size() == list.size()
                    && IntStream.range(0, list.size()).allMatch(i -> holdsElement(cells.get(i), (Value) list.get(i)));
        }
        if (value instanceof Map<?, ?> map) {
            return cell instanceof Map<?, ?> cells
                    && cells.keySet().equals(map.keySet())
                    && map.entrySet().stream()
                            .allMatch(each -> holdsElement(cells.get(each.getKey()), (Value) each.getValue()));
        }
        if (value instanceof BigDecimal number) {
            return cell instanceof Number && new BigDecimal(cell.toString()).compareTo(number) == 0;
        }
        if (value instanceof OffsetDateTime time
                && written.type().is("date-time")
                && !(cell instanceof OffsetDateTime)) {
            return Objects.equals(plain(cell), Bytes.utf8(time.toInstant().toString()));
        }
        return value.equals(plain(cell));
    }

    /** Text and its bytes are the same value. */
    private static @Nullable Object plain(@Nullable Object cell) {
        if (cell instanceof String text) {
            return Bytes.utf8(text);
        }
        return cell instanceof ByteBuffer bytes ? Bytes.copyOf(bytes.duplicate()) : cell;
    }

    /** A field has one primary column, whatever its names, and columns beside it. */
    private static boolean holdsField(Record struct, Field field, Value value) {
        List<String> columns = struct.struct().fields().stream()
                .map(Types.NestedField::name)
                .filter(name -> name.startsWith("f" + field.number() + "v"))
                .toList();
        List<Object> cells =
                columns.stream().map(struct::getField).filter(Objects::nonNull).toList();
        return columns.stream().filter(name -> !name.contains("__")).count() == 1
                && cells.size() == 1
                && holds(cells.get(0), value);
    }

    /** An element that is a union is a struct, of which one field is set. */
    private static boolean holdsElement(@Nullable Object cell, Value value) {
        if (cell instanceof Record union
                && !union.struct().fields().get(0).name().matches("f\\d.*")) {
            List<Object> cells = IntStream.range(0, union.size())
                    .mapToObj(union::get)
                    .filter(Objects::nonNull)
                    .toList();
            return cells.size() == 1 && holds(cells.get(0), value);
        }
        return holds(cell, value);
    }
}
