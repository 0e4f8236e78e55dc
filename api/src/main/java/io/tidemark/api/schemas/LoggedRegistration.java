package io.tidemark.api.schemas;

import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.invocation.Caller;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.registry.Registrar;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.store.StoreUnavailableException;
import java.util.function.Function;

/** Logs a registration if it adds a version. Most do not: producers register the same schema again and again. */
public final class LoggedRegistration {
    private LoggedRegistration() {}

    public static SubjectVersion run(
            SchemaRegistry registry,
            ApiRequest request,
            String subject,
            Function<Registrar, SubjectVersion> registration) {
        Subject before = registry.lookup().subject(subject);
        Change change = Change.of("subject", subject);
        try {
            SubjectVersion version = registration.apply(registry.registrar());
            if (!before.versions().contains(version)) {
                write(request, change.with("version", version.number()).with("id", version.id()));
            }
            return version;
        } catch (StoreUnavailableException e) {
            write(request, change.withUnknownOutcome());
            throw e;
        }
    }

    private static void write(ApiRequest request, Change change) {
        Caller caller = request.invocation().context().caller();
        ChangeLog.write("registerSchema", caller.name(), caller.address(), change);
    }
}
