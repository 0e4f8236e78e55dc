package io.tidemark.server.kafka.records;

import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.server.access.TrafficMetrics;
import io.tidemark.server.kafka.network.AnonymousClient;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.kafka.network.KafkaReply;
import io.tidemark.server.runtime.VirtualEnvironment;
import io.tidemark.simulation.queue.FaultyProcess;
import io.tidemark.simulation.queue.QueueSimulation;
import io.tidemark.store.StoreUnavailableException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;

/** A {@link ShareApi} on a process that fails, without sockets. After a crash or a restart, a new one takes its place. */
final class SimulatedShareServer {
    private final QueueSimulation simulation;
    private final MemoryBudget memory = new MemoryBudget("simulated", 64 << 20);
    private Running running;
    private int connections;

    private record Running(FaultyProcess process, ShareApi api) {}

    SimulatedShareServer(QueueSimulation simulation) {
        this.simulation = simulation;
        this.running = start();
    }

    private Running start() {
        FaultyProcess process = simulation.faultyProcess();
        VirtualEnvironment environment = new VirtualEnvironment(simulation.env().clock(), simulation.time());
        TrafficMetrics traffic = new TrafficMetrics(environment.clock());
        return new Running(
                process,
                new ShareApi(
                        process.log().topics(),
                        process.log().services().consumers(),
                        simulation.time(),
                        memory,
                        memory,
                        traffic,
                        environment));
    }

    void restart() {
        simulation.model().count("restart");
        running = start();
    }

    long usedBytes() {
        return memory.usedBytes();
    }

    Connection connect() {
        if (running.process().hasCrashed()) {
            restart();
        }
        return new Connection(running, "connection-" + connections++);
    }

    /** Its requests return empty if the server has gone, or if a store has failed the whole request. */
    final class Connection {
        private final Running server;
        private final String id;

        private Connection(Running server, String id) {
            this.server = server;
            this.id = id;
        }

        /** Returns another connection to the same process. */
        Connection second() {
            return new Connection(server, id + "-second");
        }

        Optional<AbstractResponse> send(ShareFetchRequestData request) {
            ApiKeys api = ApiKeys.SHARE_FETCH;
            return await(server.api().fetch(new ShareFetchRequest(request, api.latestVersion()), source(api)));
        }

        Optional<AbstractResponse> send(ShareAcknowledgeRequestData request) {
            ApiKeys api = ApiKeys.SHARE_ACKNOWLEDGE;
            return await(
                    server.api().acknowledge(new ShareAcknowledgeRequest(request, api.latestVersion()), source(api)));
        }

        private Optional<AbstractResponse> await(CompletableFuture<KafkaReply> pending) {
            simulation.time().await(pending);
            try {
                KafkaReply reply = pending.join();
                reply.afterSend().run();
                return isOpen() ? reply.response() : Optional.empty();
            } catch (CompletionException e) {
                if (e.getCause() instanceof StoreUnavailableException) {
                    return Optional.empty();
                }
                throw e;
            }
        }

        private boolean isOpen() {
            return server.equals(running) && !server.process().hasCrashed();
        }

        /** A server that has crashed cannot reach its stores, so it releases nothing. */
        void close() {
            server.api().disconnected(id);
        }

        private ClientRequestContext source(ApiKeys api) {
            return AnonymousClient.context(api, id, this::isOpen);
        }
    }
}
