package io.tidemark.server.kafka.group;

import io.tidemark.concurrent.MemoryBudget;

/** The memory for what Kafka's coordinator keeps of all groups. */
public record GroupBudgets(MemoryBudget offsets, MemoryBudget members) {}
