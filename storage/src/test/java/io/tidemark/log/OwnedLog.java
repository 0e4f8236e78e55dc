package io.tidemark.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.LogStores;
import io.tidemark.TestProcess;
import io.tidemark.TidemarkSettings;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.partition.InMemoryTimeIndex;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A topic whose stores belong to one process with an in-memory time index. A process without that index is the judge of
 * its answers.
 */
class OwnedLog extends TestEnvironment {
    static final long ROOMY_BYTES = 1 << 20;

    Topic topic;
    InMemoryTimeIndex memoryIndex;
    TestProcess owner;

    OwnedLog(long seed, int partitions, Map<String, String> configs) {
        super(seed);
        topic = create("events", partitions, configs);
        start(Bytes.EMPTY, ROOMY_BYTES, StoreInterceptor.NONE);
    }

    /** Replaces the owner. An empty hint stands for a crash. */
    final void start(Bytes hint, long limitBytes, StoreInterceptor calls) {
        memoryIndex = new InMemoryTimeIndex(items(calls), new MemoryBudget("time_steps", limitBytes));
        owner = new TestProcess(
                LogStores.withTimeIndex(objects(calls), memoryIndex, environment()), TidemarkSettings.DEFAULT);
        if (!hint.isEmpty()) {
            memoryIndex.load(hint);
        }
    }

    final TopicPartition partition(int number) {
        return new TopicPartition(topic.name(), number);
    }

    final ListOffsetsRequest request(int number, long timestamp, IsolationLevel isolation) {
        return new ListOffsetsRequest(
                isolation, false, List.of(new OffsetQuery(partition(number), timestamp, Optional.empty())));
    }

    /** Returns the answer that needs no store, and checks it against the judge. */
    final Optional<ResultOrError<OffsetLookupResult>> atOnce(ListOffsetsRequest request) {
        Optional<List<ResultOrError<OffsetLookupResult>>> answers =
                owner.log().lookups().listAtOnce(request);
        answers.ifPresent(
                quick -> assertThat(quick).as("%s", request).isEqualTo(process().listOffsets(request)));
        return answers.map(quick -> quick.get(0));
    }
}
