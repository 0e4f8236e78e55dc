package io.tidemark.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.TimedLog;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class FirstWriteWaitsTest {
    @Test
    void firstSmallWriteWaitsThreeTimesAndTheNextOneTwice() {
        TimedLog log = new TimedLog(1);
        log.append(1, 1, 10);
        RemoteProcess process = new RemoteProcess(log);
        NewRecord record =
                new NewRecord(log.clock().millis(), Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of());
        Runnable write = () -> assertThat(process.tidemark.produceRecords(new ProduceRecordsRequest(
                        log.topic().name(),
                        List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.empty(), record)),
                        Optional.empty(),
                        Optional.empty())))
                .singleElement()
                .isInstanceOf(ResultOrError.Success.class);

        RemoteProcess.Cost first = process.cost(write);

        assertThat(first.roundTrips()).isEqualTo(3);
        assertThat(first.requests()).as("reads of topic, layout and head").isEqualTo(3);
        assertThat(process.cost(write).roundTrips()).isEqualTo(2);
    }
}
