package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.client.page.UncomparedSum;
import java.util.List;

/** Adds up the last answers of the splits of a histogram, and of their plan. That has the counts of the chain before them. */
final class HistogramSum {
    /** In the end, this is the answer that the chain would end with. */
    final ObjectNode sum;

    HistogramSum(JsonNode first) {
        sum = first.<ObjectNode>deepCopy().retain("data");
        sum.path("data")
                .forEach(bucket -> ((ObjectNode) bucket).put("at_least", 0L).put("at_most", 0L));
    }

    void add(JsonNode answer) {
        for (int i = 0; i < sum.path("data").size(); i++) {
            for (String bound : List.of("at_least", "at_most")) {
                increase(
                        (ObjectNode) sum.path("data").path(i),
                        bound,
                        answer.path("data").path(i));
            }
        }
        UncomparedSum before = UncomparedSum.of(sum);
        // The plan comes last, but has counted the first records.
        UncomparedSum both = answer.has("splits") ? UncomparedSum.of(answer).plus(before) : before.plus(answer);
        both.writeTo(sum);
    }

    private static void increase(ObjectNode sum, String name, JsonNode part) {
        sum.put(name, sum.path(name).asLong() + part.path(name).asLong());
    }
}
