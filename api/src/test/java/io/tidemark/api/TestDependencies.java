package io.tidemark.api;

import io.tidemark.TestProcess;
import io.tidemark.api.invocation.InvocationRunner;
import io.tidemark.schemas.registry.SchemaRegistry;
import java.time.Clock;
import java.time.Duration;

/** Creates the dependencies of the handlers for a process that a test also uses directly. */
public final class TestDependencies {
    private TestDependencies() {}

    public static HandlerDependencies of(TestProcess process, String clusterId, Clock clock) {
        return new HandlerDependencies(
                process.services(), new SchemaRegistry(process.registryStore()), clusterId, clock);
    }

    public static HandlerDependencies of(
            TestProcess process,
            String clusterId,
            Clock clock,
            InvocationRunner invocations,
            Duration maintenanceMargin) {
        return of(process, clusterId, clock).withInvocations(invocations, maintenanceMargin);
    }
}
