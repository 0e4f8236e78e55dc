package io.tidemark.api.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WhereTest {
    @Test
    void tooManyConditionsAreRefusedWithoutCompilingAPatternForEachPair() {
        List<Condition.AnyOf> conditions = List.of(Condition.parse("a<1 or ".repeat(580) + "a<1"));
        Where where = new Where(conditions, false, Optional.empty(), JsonNodeFactory.instance.arrayNode());
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();

        assertThatThrownBy(() -> where.check(false)).hasMessageContaining("too many conditions");

        assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000_000);
    }
}
