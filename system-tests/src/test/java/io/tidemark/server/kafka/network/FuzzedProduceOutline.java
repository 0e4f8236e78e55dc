package io.tidemark.server.kafka.network;

import io.tidemark.fuzz.FuzzedParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** Reads a Produce request that is too large for the memory. */
public final class FuzzedProduceOutline implements FuzzedParser {
    @Override
    public List<byte[]> examples() {
        ProduceRequestData request = new ProduceRequestData().setTransactionalId("pay");
        request.topicData()
                .add(new TopicProduceData()
                        .setName("orders")
                        .setTopicId(Uuid.ONE_UUID)
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setRecords(MemoryRecords.readableRecords(ByteBuffer.allocate(20))))));
        return ApiKeys.PRODUCE.allVersions().stream()
                .map(version -> Utils.toArray(new ProduceRequest(request, version)
                        .serializeWithHeader(new RequestHeader(ApiKeys.PRODUCE, version, "client", 1))))
                .toList();
    }

    @Override
    public boolean parse(byte[] input) throws IOException {
        ProduceOutlineReader reader = new ProduceOutlineReader(input.length);
        try (ReadableByteChannel socket = Channels.newChannel(new ByteArrayInputStream(input))) {
            Optional<ByteBuffer> outline = Optional.empty();
            while (outline.isEmpty()) {
                outline = reader.read(socket, ByteBuffer.allocate(7));
            }
            return true;
        } catch (InvalidReceiveException refused) {
            return false;
        }
    }
}
