package io.tidemark.simulation.run;

import java.util.ArrayList;
import java.util.List;

/**
 * History of the expected states of a log. The log can change during a request. So a response is correct if it matches
 * any state that existed during the request.
 */
public final class ModelHistory<M> {
    private final List<M> states = new ArrayList<>();

    public ModelHistory(M first) {
        states.add(first);
    }

    /** Adds the new state, unless it equals the current state. */
    public void add(M next) {
        if (!next.equals(now())) {
            states.add(next);
        }
    }

    public M now() {
        return states.get(states.size() - 1);
    }

    /**
     * Returns the index of the current state. Call it before a request, and pass the index to {@link #during}
     * afterwards.
     */
    public int mark() {
        return states.size() - 1;
    }

    /**
     * Returns each state that the test's model of the log had while a request ran. The response is correct if it
     * matches any of them.
     *
     * @param mark the index that {@link #mark} returned before the request
     */
    public List<M> during(int mark) {
        return List.copyOf(states.subList(mark, states.size()));
    }
}
