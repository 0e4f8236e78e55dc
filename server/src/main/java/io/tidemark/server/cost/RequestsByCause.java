package io.tidemark.server.cost;

import io.tidemark.cluster.cost.CostCause;
import io.tidemark.produce.AvoidableWrites;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;

/** The requests of each cause. */
record RequestsByCause(Map<CostCause, Requests> requests) {
    static final RequestsByCause NONE = new RequestsByCause(Map.of());

    /** A seal needs three writes, and follows 16 updates of a head. */
    private static final double SEAL_UNITS_PER_UPDATE = 3.0 / 16;

    static RequestsByCause from(Function<CostCause, Requests> requestsOf) {
        Map<CostCause, Requests> all = new EnumMap<>(CostCause.class);
        for (CostCause cause : CostCause.values()) {
            all.put(cause, requestsOf.apply(cause));
        }
        return new RequestsByCause(all);
    }

    static RequestsByCause of(AvoidableWrites.Totals writes) {
        return new RequestsByCause(Map.of(
                CostCause.UPLOADS, new Requests(0, 0, (double) writes.uploads(), 0),
                CostCause.SMALL_UPLOADS, new Requests((double) writes.smallUploadUnits(), 0, 0, 0),
                CostCause.APPENDS, new Requests((double) writes.headUpdates(), 0, 0, 0),
                CostCause.SEALS, new Requests((double) writes.headUpdates() * SEAL_UNITS_PER_UPDATE, 0, 0, 0)));
    }

    Requests of(CostCause cause) {
        return requests.getOrDefault(cause, Requests.NONE);
    }

    Requests sum() {
        return requests.values().stream().reduce(Requests.NONE, Requests::plus);
    }

    RequestsByCause plus(RequestsByCause other) {
        return from(cause -> of(cause).plus(other.of(cause)));
    }

    /** Returns the rates a second between earlier totals and these. */
    RequestsByCause ratesSince(RequestsByCause earlier, double seconds) {
        return from(cause -> of(cause).plus(earlier.of(cause).times(-1)).times(1 / seconds));
    }
}
