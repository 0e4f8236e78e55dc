package io.tidemark.lake;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.fuzz.FuzzedParser;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.StoredBatch;
import io.tidemark.topic.TableColumns;
import java.util.List;
import java.util.Optional;

/** Reads the columns of a table from the first line, and makes a row of the rest. */
public final class FuzzedTableRow implements FuzzedParser {
    @Override
    public List<byte[]> examples() {
        return FuzzedParser.utf8(
                "id long, price decimal(18,2), ok boolean, rate double\n{\"id\":7,\"price\":\"1.5e1\",\"ok\":true,\"rate\":2e-1}",
                "at timestamp, city string /to/0/c~1y\n{\"at\":\"2026-09-21T16:15:00+02:00\",\"to\":[{\"c/y\":{\"a\":1}}]}",
                "at timestamp\n{\"at\":1790000000000}");
    }

    @Override
    public boolean parse(byte[] input) {
        String[] parts = new String(input, UTF_8).split("\n", 2);
        if (parts.length == 1
                || !(TableColumns.parse(parts[0]) instanceof ResultOrError.Success<TableColumns> columns)) {
            return false;
        }
        TableSchema.of(columns.value());
        Bytes batch = BatchWriter.plain(List.of(LakeFixture.record(0, parts[1])), Optional.empty());
        RowConverter converter = LakeFixture.converterOf(columns.value());
        converter.rowOf(0, StoredBatch.at(0, batch).records().get(0));
        return converter.rowsWithError() == 0;
    }
}
