package io.tidemark.simulation.run;

import java.util.ArrayList;
import java.util.List;

/**
 * All expected states of the log during a test, oldest first. The log can change during a request. So a response is
 * correct if it matches any state that the log had during the request.
 */
public final class ModelHistory<M> {
    private final List<M> states = new ArrayList<>();

    public ModelHistory(M first) {
        states.add(first);
    }

    public void add(M next) {
        if (!next.equals(now())) {
            states.add(next);
        }
    }

    public M now() {
        return states.getLast();
    }

    /**
     * Returns the index of the model's current state. Call this before a request. Afterwards, pass the index to
     * {@link #during} to get all states that the request may have seen.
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
