package io.tidemark.server;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.IcebergErrors;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.store.ObjectStore;
import io.tidemark.table.TableRegistry;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Serves the read-only part of Iceberg's REST catalog. It passes on the metadata file that the last run has reported, so it
 * needs neither Glue nor Iceberg's library. Thread-safe.
 *
 * @param objects the log's bucket, which also has the tables on AWS
 */
record IcebergCatalogRoutes(TableRegistry tables, ObjectStore objects) {
    private static final String NAMESPACE = "tidemark";
    private static final Pattern TABLE_NAME = Pattern.compile("[a-z0-9_]{1," + TopicName.MAX_LENGTH + "}");
    private static final int MAX_METADATA_BYTES = HeapShare.LARGEST_PIECE_BYTES / 4;

    Map<String, RouteHandler> byId() {
        return Map.of(
                "getCatalogConfig", _ -> ApiReply.json(200, config()),
                "listCatalogNamespaces", IcebergCatalogRoutes::listNamespaces,
                "getCatalogNamespace", IcebergCatalogRoutes::getNamespace,
                "checkCatalogNamespace",
                        request -> {
                            requireNamespace(request.variable("namespace"));
                            return ApiReply.noContent();
                        },
                "listCatalogTables", this::listTables,
                "checkCatalogTable",
                        request -> {
                            visibleTable(request);
                            return ApiReply.noContent();
                        },
                "loadCatalogTable", this::loadTable);
    }

    /** Clients that know the list of endpoints refuse a write themselves. */
    private static ObjectNode config() {
        ObjectNode json = StrictJsonMapper.object();
        json.putObject("defaults");
        json.putObject("overrides");
        ArrayNode endpoints = json.putArray("endpoints");
        RouteTable.ALL.stream()
                .filter(route -> route.path().text().startsWith(RouteTable.ICEBERG + "/namespaces"))
                .forEach(route -> endpoints.add(
                        route.method() + " " + route.path().text().replace(RouteTable.ICEBERG, "/v1/{prefix}")));
        return json;
    }

    private static ApiReply listNamespaces(ApiRequest request) {
        ObjectNode json = StrictJsonMapper.object();
        ArrayNode namespaces = json.putArray("namespaces");
        request.query()
                .withoutEmptyValues()
                .text("parent")
                .ifPresentOrElse(
                        IcebergCatalogRoutes::requireNamespace,
                        () -> namespaces.addArray().add(NAMESPACE));
        return ApiReply.json(200, json);
    }

    private static ApiReply getNamespace(ApiRequest request) {
        requireNamespace(request.variable("namespace"));
        ObjectNode json = StrictJsonMapper.object();
        json.putArray("namespace").add(NAMESPACE);
        json.putObject("properties");
        return ApiReply.json(200, json);
    }

    private ApiReply listTables(ApiRequest request) {
        requireNamespace(request.variable("namespace"));
        ObjectNode json = StrictJsonMapper.object();
        ArrayNode identifiers = json.putArray("identifiers");
        tables.list().stream()
                .filter(table -> isVisible(table, request))
                .map(StoredTable::name)
                .sorted()
                .forEach(name -> identifiers
                        .addObject()
                        .put("name", name)
                        .putArray("namespace")
                        .add(NAMESPACE));
        return ApiReply.json(200, json);
    }

    private ApiReply loadTable(ApiRequest request) {
        StoredTable table = visibleTable(request);
        request.permissions()
                .require(AclOperation.READ, ResourceType.TOPIC, table.topic().value());
        String location = table.progress().metadataLocation().orElseThrow();
        ObjectNode json = StrictJsonMapper.object().put("metadata-location", location);
        json.putRawValue("metadata", new RawValue(metadata(location).utf8())).putObject("config");
        return ApiReply.json(200, json);
    }

    /** Another namespace gives "no table" too. Only then do clients take tidemark.t.snapshots for the metadata of t. */
    private StoredTable visibleTable(ApiRequest request) {
        if (!request.variable("namespace").equals(NAMESPACE)) {
            throw new HttpErrorException(IcebergErrors.NO_TABLE);
        }
        // A table's name is also a valid name of a topic, and that topic would have this table.
        return Optional.of(request.variable("table"))
                .filter(TABLE_NAME.asMatchPredicate())
                .map(TopicName::new)
                .flatMap(tables::find)
                .filter(table -> isVisible(table, request))
                .orElseThrow(() -> new HttpErrorException(IcebergErrors.NO_TABLE));
    }

    private static boolean isVisible(StoredTable table, ApiRequest request) {
        return !table.dropping()
                && table.progress().metadataLocation().isPresent()
                && request.permissions().maySeeTopic(table.topic().value());
    }

    private Bytes metadata(String location) {
        Optional<Bytes> file = location.startsWith("s3://")
                ? objects.get(location.replaceFirst("^s3://[^/]*/", ""), 0, MAX_METADATA_BYTES + 1)
                : localFile(Path.of(location.replaceFirst("^file:(//)?", "")));
        return file.filter(json -> json.size() <= MAX_METADATA_BYTES && !json.isEmpty() && json.at(0) == '{')
                .orElseThrow(() -> new HttpErrorException(HttpError.unavailable(
                        "The table's metadata file is missing, is not valid JSON, or is larger than "
                                + MAX_METADATA_BYTES
                                + " bytes. Try again after the next table update, and run tidemark tables describe"
                                + " for details.")));
    }

    private static Optional<Bytes> localFile(Path path) {
        try (InputStream file = Files.newInputStream(path)) {
            return Optional.of(Bytes.wrap(file.readNBytes(MAX_METADATA_BYTES + 1)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void requireNamespace(String name) {
        if (!name.equals(NAMESPACE)) {
            throw new HttpErrorException(IcebergErrors.NO_NAMESPACE);
        }
    }
}
