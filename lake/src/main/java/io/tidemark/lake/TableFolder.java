package io.tidemark.lake;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** The data and metadata files that are in a table's folder, whether the table needs them or not. */
final class TableFolder {
    static final String METADATA_SUFFIX = ".metadata.json";

    private final FileIO files;
    private final List<FileInfo> listed = new ArrayList<>();

    /** Lists the folder. */
    TableFolder(SupportsPrefixOperations files, String location) {
        this.files = files;
        List.of("/data/", "/metadata/")
                .forEach(folder -> files.listPrefix(location + folder).forEach(listed::add));
    }

    List<FileInfo> files() {
        return listed;
    }

    Set<String> names() {
        return listed.stream().map(file -> OrphanSweep.nameOf(file.location())).collect(Collectors.toSet());
    }

    /** Reads the metadata files whose names are wanted. Skips those that are incomplete, or deleted meanwhile. */
    Stream<TableMetadata> metadata(Predicate<String> isWanted) {
        return listed.stream()
                .map(FileInfo::location)
                .filter(file -> file.endsWith(METADATA_SUFFIX) && isWanted.test(OrphanSweep.nameOf(file)))
                .flatMap(file -> read(file).stream());
    }

    private Optional<TableMetadata> read(String file) {
        try {
            return Optional.of(TableMetadataParser.read(files, file));
        } catch (NotFoundException | IllegalArgumentException _) {
            return Optional.empty();
        } catch (UncheckedIOException e) {
            if (e.getCause() instanceof JsonProcessingException) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
