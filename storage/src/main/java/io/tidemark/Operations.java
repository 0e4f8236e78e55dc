package io.tidemark;

import io.tidemark.cluster.ServerRegistry;
import io.tidemark.cluster.access.QuotaStore;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.registry.RegistryStore;
import io.tidemark.table.TableAdmin;
import io.tidemark.table.TableRegistry;

/** Maintenance, and the state that other modules keep in the same stores. All of these services are thread-safe. */
public record Operations(
        MaintenanceRunner maintenance,
        TableRegistry tables,
        TableAdmin tableAdmin,
        ServerRegistry servers,
        QuotaStore quotas,
        RegistryStore registryStore) {}
