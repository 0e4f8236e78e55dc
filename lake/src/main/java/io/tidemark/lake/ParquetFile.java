package io.tidemark.lake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.data.parquet.InternalWriter;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.parquet.ParquetUtil;
import org.apache.iceberg.types.Type.TypeID;
import org.jspecify.annotations.Nullable;

/** A new data file. It is created with the first row. Rows have Iceberg's internal types, such as micros for a time. */
final class ParquetFile implements AutoCloseable {
    /** The size is checked often, so that a row group stays near its limit even if the records suddenly grow. */
    private static final Map<String, String> SETTINGS = Map.of(
            TableProperties.PARQUET_COMPRESSION,
            "zstd",
            TableProperties.PARQUET_COMPRESSION_LEVEL,
            "1",
            TableProperties.PARQUET_ROW_GROUP_SIZE_BYTES,
            Integer.toString(16 << 20),
            TableProperties.PARQUET_ROW_GROUP_CHECK_MIN_RECORD_COUNT,
            "1",
            TableProperties.PARQUET_ROW_GROUP_CHECK_MAX_RECORD_COUNT,
            "10",
            // The lowest and the highest of whole values skip no file, and are costly to find.
            TableProperties.PARQUET_COLUMN_STATS_ENABLED_PREFIX + "kafka_value",
            "false",
            TableProperties.PARQUET_COLUMN_STATS_ENABLED_PREFIX + "kafka_value_bytes",
            "false");

    private static final Set<TypeID> SELDOM_REPEATED =
            Set.of(TypeID.LONG, TypeID.TIMESTAMP, TypeID.DECIMAL, TypeID.DOUBLE);

    private final FileIO files;
    private final String location;
    private final Schema schema;
    private @Nullable DataWriter<StructLike> writer;

    ParquetFile(FileIO files, String location, Schema schema) {
        this.files = files;
        this.location = location;
        this.schema = schema;
    }

    /** Reads the rows of a file. Columns that it does not have are null. */
    static CloseableIterable<StructLike> read(InputFile file, Schema schema) {
        return Parquet.read(file)
                .project(schema)
                .createReaderFunc(stored -> InternalReader.create(schema, stored))
                .build();
    }

    /** Returns what {@link #finish} has returned for a file. Empty if it cannot be read, such as without its end. */
    static Optional<DataFile> describe(InputFile file) {
        try {
            return Optional.of(DataFiles.builder(PartitionSpec.unpartitioned())
                    .withInputFile(file)
                    .withMetrics(ParquetUtil.fileMetrics(file, MetricsConfig.getDefault()))
                    .build());
        } catch (RuntimeException _) {
            // Parquet has no more exact exception for a file that is cut off.
            return Optional.empty();
        }
    }

    void write(StructLike row) {
        if (writer == null) {
            writer = open();
        }
        writer.write(row);
    }

    private DataWriter<StructLike> open() {
        try {
            return Parquet.writeData(files.newOutputFile(location))
                    .schema(schema)
                    .withSpec(PartitionSpec.unpartitioned())
                    .setAll(SETTINGS)
                    .setAll(withoutDictionaries())
                    .createWriterFunc(InternalWriter::createWriter)
                    .overwrite()
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Times and amounts seldom repeat, and to look them up in a dictionary takes longer than to compress them. */
    private Map<String, String> withoutDictionaries() {
        return schema.columns().stream()
                .filter(column -> SELDOM_REPEATED.contains(column.type().typeId()))
                .collect(Collectors.toMap(
                        column -> TableProperties.PARQUET_DICT_ENCODING_ENABLED_COLUMN_PREFIX + column.name(),
                        _ -> "false"));
    }

    /** Stores the file. Returns empty if it has no rows. */
    Optional<DataFile> finish() {
        Optional<DataWriter<StructLike>> finished = Optional.ofNullable(writer);
        finished.ifPresent(ParquetFile::close);
        writer = null;
        return finished.map(DataWriter::toDataFile);
    }

    /** Deletes the file unless it is finished. No commit knows it, and a failure in each run would fill the disk. */
    @Override
    public void close() {
        if (writer != null) {
            try {
                close(writer);
            } finally {
                writer = null;
                files.deleteFile(location);
            }
        }
    }

    private static void close(DataWriter<StructLike> writer) {
        try {
            writer.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
