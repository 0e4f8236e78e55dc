package io.tidemark.lake.aws;

import io.tidemark.lake.TableCatalog;
import io.tidemark.store.aws.AwsSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.BaseMetastoreTableOperations;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.aws.AwsClientFactories;
import org.apache.iceberg.aws.AwsClientProperties;
import org.apache.iceberg.aws.AwsProperties;
import org.apache.iceberg.aws.HttpClientProperties;
import org.apache.iceberg.aws.glue.GlueCatalog;
import org.apache.iceberg.aws.s3.S3FileIO;
import org.apache.iceberg.aws.s3.S3FileIOProperties;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.io.SupportsPrefixOperations;
import software.amazon.awssdk.services.glue.GlueClient;
import software.amazon.awssdk.services.glue.model.EntityNotFoundException;

/**
 * Keeps tables in one database of the Glue Data Catalog, and their files below {@code tables/} in the log's bucket. A
 * commit is an update of the Glue table under the condition of its version. Thread-safe.
 */
final class GlueTables implements TableCatalog, AutoCloseable {
    private static final String PREFIX = "tables/";

    private final String bucket;
    private final String database;
    private final Catalog catalog = new Catalog();
    private final S3FileIO files = new S3FileIO();
    private final GlueClient glue;

    /** Iceberg gives only subclasses the access to a table that does not exist yet. */
    private static final class Catalog extends GlueCatalog {
        TableOperations open(TableIdentifier table) {
            return newTableOps(table);
        }
    }

    GlueTables(AwsSettings stores, String database) {
        this.bucket = stores.bucket();
        this.database = database;
        Map<String, String> properties = properties(stores);
        catalog.initialize("glue", properties);
        files.initialize(properties);
        this.glue = AwsClientFactories.from(properties).glue();
    }

    private static Map<String, String> properties(AwsSettings stores) {
        Map<String, String> properties = new HashMap<>(Map.of(
                CatalogProperties.FILE_IO_IMPL,
                KeepingS3FileIO.class.getName(),
                HttpClientProperties.CLIENT_TYPE,
                HttpClientProperties.CLIENT_TYPE_URLCONNECTION,
                // Otherwise each commit would leave a version of the table in Glue, and their number is limited.
                AwsProperties.GLUE_CATALOG_SKIP_ARCHIVE,
                "true"));
        stores.region().ifPresent(region -> properties.put(AwsClientProperties.CLIENT_REGION, region));
        stores.endpoint().ifPresent(endpoint -> {
            properties.put(AwsProperties.GLUE_CATALOG_ENDPOINT, endpoint.toString());
            properties.put(S3FileIOProperties.ENDPOINT, endpoint.toString());
            properties.put(S3FileIOProperties.PATH_STYLE_ACCESS, "true");
        });
        return properties;
    }

    @Override
    public TableOperations open(String name) {
        return catalog.open(TableIdentifier.of(database, name));
    }

    @Override
    public String locationOf(String name, Instant createdAt) {
        return "s3://" + bucket + "/" + PREFIX + name + "-" + createdAt.toEpochMilli();
    }

    @Override
    public SupportsPrefixOperations files() {
        return files;
    }

    /** Reads no file, so that a table with damaged metadata can be dropped too. */
    @Override
    public void remove(String name, String location) {
        try {
            Map<String, String> parameters = glue.getTable(
                            request -> request.databaseName(database).name(name))
                    .table()
                    .parameters();
            boolean isOurs = Optional.ofNullable(parameters.get(BaseMetastoreTableOperations.METADATA_LOCATION_PROP))
                    .filter(metadata -> metadata.startsWith(location + "/"))
                    .isPresent();
            if (isOurs) {
                glue.deleteTable(request -> request.databaseName(database).name(name));
            }
        } catch (EntityNotFoundException _) {
            // It was never created, or an earlier run has removed it.
        }
    }

    @Override
    public void close() {
        glue.close();
        files.close();
        try {
            catalog.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
