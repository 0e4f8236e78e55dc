package io.tidemark.server.kafka.group;

import static io.tidemark.server.kafka.network.ErrorTexts.shortened;

import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Shortens the error messages of Kafka's coordinator. They quote the ids of groups and members in full, so they can be
 * longer than a text in a response may be.
 */
final class CoordinatorErrorTexts {
    private CoordinatorErrorTexts() {}

    static void shorten(ApiMessage response) {
        switch (response) {
            case DescribeGroupsResponseData classic ->
                classic.groups().forEach(group -> group.setErrorMessage(shortened(group.errorMessage())));
            case ConsumerGroupDescribeResponseData consumer ->
                consumer.groups().forEach(group -> group.setErrorMessage(shortened(group.errorMessage())));
            case ShareGroupDescribeResponseData share ->
                share.groups().forEach(group -> group.setErrorMessage(shortened(group.errorMessage())));
            case StreamsGroupDescribeResponseData streams ->
                streams.groups().forEach(group -> group.setErrorMessage(shortened(group.errorMessage())));
            case ConsumerGroupHeartbeatResponseData heartbeat ->
                heartbeat.setErrorMessage(shortened(heartbeat.errorMessage()));
            case ShareGroupHeartbeatResponseData heartbeat ->
                heartbeat.setErrorMessage(shortened(heartbeat.errorMessage()));
            case StreamsGroupHeartbeatResponseData heartbeat ->
                heartbeat.setErrorMessage(shortened(heartbeat.errorMessage()));
            default -> {}
        }
    }
}
