package io.tidemark.schemas.record;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.schemas.protobuf.ProtobufSchema;
import java.io.IOException;

/** The codec of a Protobuf schema. It encodes the first message, and decodes the one that the record names. */
final class ProtobufCodec implements Codec {
    private final FileDescriptor file;
    private final ProtobufTypes types;

    /** The bytes of a message, without the indexes before them. */
    private record Body(Descriptor type, ByteInput bytes) {}

    ProtobufCodec(ProtobufSchema parsed) {
        this.file = parsed.file();
        this.types = new ProtobufTypes(file);
    }

    @Override
    public void check(TaggedBytes data) {
        Body body = body(data);
        new ProtobufChecker(types).check(body.type(), body.bytes(), 1);
    }

    @Override
    public void decode(TaggedBytes data, JsonGenerator json) throws IOException {
        write(data, new ProtobufJsonWriter(types, json, /* writesZeros= */ false));
    }

    @Override
    public void decodeWithZeros(TaggedBytes data, JsonGenerator json) throws IOException {
        write(data, new ProtobufJsonWriter(types, json, /* writesZeros= */ true));
    }

    private void write(TaggedBytes data, ProtobufJsonWriter writer) throws IOException {
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            memory.growTo((long) data.data().size() * ProtobufMessage.INDEX_BYTES);
            Body body = body(data);
            writer.write(ProtobufMessage.read(body.type(), body.bytes()));
        }
    }

    @Override
    public Shape shapeOf(TaggedBytes data) {
        return new ProtobufShapes(types).of(body(data).type());
    }

    @Override
    public String typeNameOf(TaggedBytes data) {
        return body(data).type().getFullName();
    }

    @Override
    public void encode(JsonNode value, ByteOutput out) {
        out.write(MessageIndexes.FIRST_MESSAGE);
        new ProtobufEncoder(types, out).encode(firstMessage(), value);
    }

    /** kafkajs writes no indexes. So data without valid ones is the first message. */
    private Body body(TaggedBytes tagged) {
        byte[] data = tagged.data().toByteArray();
        ByteInput in = new ByteInput(data);
        ByteInput indexes = tagged.headerRest()
                .map(rest -> new ByteInput(rest.toByteArray()))
                .orElse(in);
        return MessageIndexes.read(file, indexes)
                .map(type -> new Body(type, in))
                .orElseGet(() -> new Body(firstMessage(), new ByteInput(data)));
    }

    private Descriptor firstMessage() {
        if (file.getMessageTypes().isEmpty()) {
            throw new MisfitException("the schema has no message");
        }
        return file.getMessageTypes().get(0);
    }
}
