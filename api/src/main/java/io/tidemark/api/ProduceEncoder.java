package io.tidemark.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.admin.TopicAdmin;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.NewPayload;
import io.tidemark.api.json.SchemaChoice;
import io.tidemark.api.schemas.LoggedRegistration;
import io.tidemark.api.schemas.SubjectPermissions;
import io.tidemark.common.Bytes;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.record.MisfitException;
import io.tidemark.schemas.record.RecordEncoder;
import io.tidemark.schemas.registry.RegisteredSchema;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SchemaLookup;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.schemas.registry.SubjectReader;
import io.tidemark.topic.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes the keys and values of one produce request with their schemas. Holds the memory by which they have grown
 * until it is closed. Used by one thread.
 */
final class ProduceEncoder implements NewPayload.Encoder, AutoCloseable {
    /** Each choice can cost requests to the store, and holds its schema in memory. */
    private static final int MAX_CHOICES = 20;

    /** So much growth is not counted. The number of threads limits it. */
    private static final int FREE_GROWTH_BYTES = 16 << 10;

    private final SchemaRegistry schemas;
    private final TopicAdmin topics;
    private final ApiRequest request;
    private final boolean isServer;
    private final Map<SchemaChoice, Chosen> chosen = new HashMap<>();
    private long grownBytes;
    private long reservedBytes;

    private record Chosen(int id, RecordEncoder encoder, ObjectNode description) {}

    ProduceEncoder(SchemaRegistry schemas, TopicAdmin topics, ApiRequest request, boolean isServer) {
        this.schemas = schemas;
        this.topics = topics;
        this.request = request;
        this.isServer = isServer;
    }

    @Override
    public NewPayload encode(SchemaChoice choice, Bytes json, String where) {
        if (!chosen.containsKey(choice) && chosen.size() == MAX_CHOICES) {
            throw HttpErrorException.tooMany("The request has more than " + MAX_CHOICES + " schemas");
        }
        if (request.invocation().isLate()) {
            throw new HttpErrorException(HttpError.unavailable(
                    "There was not enough time to encode the records. Send fewer in one request."));
        }
        CpuBudget.check("Send fewer records in one request.");
        try {
            Chosen schema = chosen.computeIfAbsent(choice, _ -> choose(choice, where));
            Bytes encoded = encode(schema, json, where);
            grow(encoded.size() - json.size());
            return new NewPayload(Optional.of(encoded), schema.description());
        } catch (SchemaException e) {
            if (e.error() == SchemaError.NO_SUBJECT && choice.isImplicit()) {
                throw HttpErrorException.at(
                        where,
                        "type is missing, and the subject " + choice.part().subjectOf(request.topic())
                                + " has no schema. Specify BINARY, STRING or JSON.");
            }
            throw HttpErrorException.at(e.error().code(), where, e.getMessage());
        }
    }

    private static Bytes encode(Chosen schema, Bytes json, String where) {
        try {
            return schema.encoder().encode(json);
        } catch (MisfitException e) {
            throw HttpErrorException.at(where, "data does not match schema " + schema.id() + ": " + e.getMessage());
        }
    }

    private Chosen choose(SchemaChoice choice, String where) {
        SchemaLookup lookup = schemas.lookup();
        ObjectNode description = StrictJsonMapper.object();
        int id;
        if (choice.id().isPresent() && choice.subject().isEmpty()) {
            id = choice.id().get();
        } else {
            String subject = choice.subject().orElseGet(() -> choice.part().subjectOf(request.topic()));
            SubjectVersion version;
            if (choice.text().isPresent()) {
                version = register(subject, choice);
            } else {
                version = find(subject, choice);
            }
            description.put("subject", subject).put("schema_version", version.number());
            id = choice.id().orElse(version.id());
        }
        RegisteredSchema schema = byId(id);
        String type = SchemaChoice.nameOf(schema.type());
        if (choice.type().filter(wanted -> wanted != schema.type()).isPresent()) {
            throw HttpErrorException.at(where, "type must be " + type + ", which is the type of schema " + id + ".");
        }
        return new Chosen(
                id,
                new RecordEncoder(schema, lookup),
                description.put("type", type).put("schema_id", id));
    }

    private RegisteredSchema byId(int id) {
        return schemas.lookup()
                .byId(id)
                .orElseThrow(() -> SchemaError.NO_SCHEMA.exception("There is no schema with the id " + id + "."));
    }

    private SubjectVersion find(String name, SchemaChoice choice) {
        new SubjectPermissions(request.permissions()).requireRead(name);
        Subject subject = schemas.subjects().existing(name, /* includeDeleted= */ false);
        if (choice.id().isEmpty()) {
            return SubjectReader.version(
                    subject, choice.version().orElse(SchemaDefinition.LATEST), /* includeDeleted= */ false);
        }
        return subject.liveVersionOf(byId(choice.id().get()).fingerprint())
                .orElseThrow(() -> SchemaError.NO_SCHEMA.exception("The subject " + SchemaException.quoted(name)
                        + " has no version with the schema " + choice.id().get() + "."));
    }

    /** On Lambda, IAM has only checked the path of the request, which names the topic. */
    private SubjectVersion register(String subject, SchemaChoice choice) {
        TopicName topic = request.topic();
        if (!isServer && !Subject.topicOf(subject).equals(Optional.of(topic.value()))) {
            throw new HttpErrorException(new HttpError(
                    40301,
                    "This route registers schemas only under " + Subject.forKeysOf(topic) + " and "
                            + Subject.forValuesOf(topic) + ". Register others with POST /subjects/SUBJECT/versions."));
        }
        new SubjectPermissions(request.permissions()).requireRegister(subject);
        // A mistyped topic must not leave a subject behind.
        HttpErrorConverter.valueOf(topics.find(topic, List.of()));
        SchemaDefinition definition =
                new SchemaDefinition(choice.type().orElseThrow(), choice.text().orElseThrow(), List.of());
        return LoggedRegistration.run(schemas, request, subject, registrar -> registrar.register(subject, definition));
    }

    private void grow(long bytes) {
        grownBytes += bytes;
        long lacking = grownBytes - FREE_GROWTH_BYTES - reservedBytes;
        if (lacking <= 0) {
            return;
        }
        if (reservedBytes >= HandlerDependencies.ENCODED_RECORDS.limitBytes()) {
            throw new HttpErrorException(new HttpError(
                    41300, "The encoded records are far larger than their JSON. Send fewer records in one request."));
        }
        if (!HandlerDependencies.ENCODED_RECORDS.tryReserve(lacking)) {
            throw new HttpErrorException(HttpError.unavailable(
                    "There is currently not enough memory to encode the records. Send the request again."));
        }
        reservedBytes += lacking;
    }

    @Override
    public void close() {
        HandlerDependencies.ENCODED_RECORDS.release(reservedBytes);
    }
}
