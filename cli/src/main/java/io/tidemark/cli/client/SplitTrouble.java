package io.tidemark.cli.client;

import io.tidemark.client.split.SplitApi.Trouble;

/** Says what a failure of an {@link ApiClient} means for a read in splits. */
public final class SplitTrouble {
    private SplitTrouble() {}

    public static Trouble of(RuntimeException failure) {
        boolean isTemporary = failure instanceof ApiOutage;
        return (isTemporary ? failure.getCause() : failure) instanceof ApiRefusal refusal
                ? Trouble.of(refusal.status(), refusal.body().path("error_name").asText(), isTemporary)
                : Trouble.of(0, "", isTemporary);
    }
}
