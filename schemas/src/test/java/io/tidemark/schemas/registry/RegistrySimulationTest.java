package io.tidemark.schemas.registry;

import static io.tidemark.schemas.SchemaAssertions.pick;
import static io.tidemark.schemas.registry.TestRegistry.listOf;
import static io.tidemark.schemas.registry.TestRegistry.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.registry.RegistryStore;
import io.tidemark.registry.subject.Subject;
import io.tidemark.registry.subject.SubjectVersion;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.run.ActorScheduler;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.StoreUnavailableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Lets processes register and delete at the same time, while replies are lost, writes arrive late and processes crash.
 * Each write of a subject is compared with the state that it really replaces.
 */
@Exhaustive
final class RegistrySimulationTest {
    private static final List<String> SUBJECTS = List.of("a", "b");
    private static final String REFERRER = "list";
    private static final int PROCESSES = 3;
    private static final int OPERATIONS = 15;

    @Test
    void noIdHasTwoSchemasAndNoAcknowledgedVersionIsMissing() throws InterruptedException {
        Set<String> seen = new HashSet<>();
        SeededTestRunner.forEach(15, 2_000, seed -> seen.addAll(new Run(seed).run()));

        if (Long.getLong("tidemark.seed") == null) {
            assertThat(seen)
                    .contains(
                            "REGISTER", "SOFT_DELETE", "PERMANENT_DELETE", "STILL_REFERENCED", "crash", "unavailable");
        }
    }

    private enum Kind {
        REGISTER,
        SOFT_DELETE,
        PERMANENT_DELETE
    }

    /** @param changed gets the versions that the operation's write has added, changed or removed */
    private record Operation(Kind kind, String subject, List<SubjectVersion> changed) {}

    private static final class Crash extends Error {
        private static final long serialVersionUID = 1L;
    }

    private static final class Run {
        private final TestRegistry stores = new TestRegistry();
        private final RegistryStore observer = stores.store(StoreInterceptor.NONE);
        private final Random random;
        private final ActorScheduler scheduler;
        private final List<Runnable> lateWrites = new ArrayList<>();
        private final Map<Integer, UUID> schemaOfId = new HashMap<>();
        private final Map<UUID, Integer> idOfSchema = new HashMap<>();
        /** Each state that a subject has had. */
        private final Map<String, List<Subject>> history = new HashMap<>();

        private final Set<String> seen = new HashSet<>();

        Run(long seed) {
            this.random = new Random(new SplittableRandom(seed).nextLong());
            this.scheduler = new ActorScheduler(random, () -> {});
        }

        Set<String> run() throws InterruptedException {
            scheduler.run(
                    Stream.<Runnable>generate(Process::new).limit(PROCESSES).toList());
            lateWrites.forEach(Runnable::run);

            SchemaLookup fresh = stores.process().lookup();
            schemaOfId.forEach((id, fingerprint) -> {
                assertThat(fresh.byId(id).map(RegisteredSchema::fingerprint)).contains(fingerprint);
                assertThat(fresh.idOf(fingerprint)).contains(id);
            });
            return seen;
        }

        private List<Subject> historyOf(String subject) {
            return history.computeIfAbsent(subject, name -> new ArrayList<>(List.of(Subject.unused(name))));
        }

        /** Runs a write. If it changes the subject, that must be the only change of this operation, and of its kind. */
        private <T> T checked(Operation operation, Supplier<T> write) {
            Subject before = observer.subject(operation.subject());
            T result = write.get();
            Subject after = observer.subject(operation.subject());
            if (!after.equals(before)) {
                assertThat(operation.changed())
                        .as("earlier changes of the operation")
                        .isEmpty();
                List<SubjectVersion> gone = before.versions().stream()
                        .filter(version -> !after.versions().contains(version))
                        .toList();
                List<SubjectVersion> added = after.versions().stream()
                        .filter(version -> !before.versions().contains(version))
                        .toList();
                switch (operation.kind()) {
                    case REGISTER -> {
                        assertThat(gone).isEmpty();
                        assertThat(added)
                                .singleElement()
                                .matches(version -> before.liveVersionOf(version.fingerprint())
                                        .isEmpty());
                    }
                    case SOFT_DELETE ->
                        assertThat(added)
                                .isEqualTo(gone.stream()
                                        .map(version -> version.withDeleted(true))
                                        .toList());
                    case PERMANENT_DELETE -> {
                        assertThat(added).isEmpty();
                        assertThat(gone).isNotEmpty().allMatch(SubjectVersion::deleted);
                    }
                }
                operation.changed().addAll(operation.kind() == Kind.REGISTER ? added : gone);
                historyOf(operation.subject()).add(after);
            }
            return result;
        }

        private final class Process implements Runnable, StoreInterceptor {
            private SchemaRegistry registry = stores.process(this);
            private Operation operation = new Operation(Kind.REGISTER, REFERRER, List.of());

            @Override
            public void run() {
                for (int i = 0; i < OPERATIONS; i++) {
                    Kind kind = pick(
                            random, List.of(Kind.REGISTER, Kind.REGISTER, Kind.SOFT_DELETE, Kind.PERMANENT_DELETE));
                    operation = new Operation(
                            kind, random.nextInt(5) == 0 ? REFERRER : pick(random, SUBJECTS), new ArrayList<>());
                    try {
                        if (kind == Kind.REGISTER) {
                            register();
                        } else {
                            delete(kind == Kind.PERMANENT_DELETE);
                        }
                        seen.add(kind.name());
                    } catch (SchemaException refused) {
                        assertThat(operation.changed())
                                .as("changes of an operation that got: %s", refused.getMessage())
                                .isEmpty();
                        // A write that arrives after the refusal now fails the test.
                        operation
                                .changed()
                                .add(new SubjectVersion(0, 0, new UUID(0, 0), new UUID(0, 0), List.of(), true));
                        seen.add(refused.error().name());
                    } catch (StoreUnavailableException unknown) {
                        seen.add("unavailable");
                    } catch (Crash crash) {
                        registry = stores.process(this);
                        seen.add("crash");
                    }
                }
            }

            private void register() {
                List<Subject> states = historyOf(operation.subject());
                int first = states.size() - 1;
                SchemaDefinition schema = operation.subject().equals(REFERRER)
                        ? listOf(pick(random, SUBJECTS), SchemaDefinition.LATEST)
                        : record("f" + random.nextInt(8) + "?");

                SubjectVersion version = registry.registrar().register(operation.subject(), schema);

                assertThat(states.subList(first, states.size()))
                        .anyMatch(state -> state.liveVersions().contains(version));
                assertThat(observer.schema(version.id()).orElseThrow().content().text())
                        .isEqualTo(schema.text());
                assertThat(schemaOfId.computeIfAbsent(version.id(), _ -> version.fingerprint()))
                        .isEqualTo(version.fingerprint());
                assertThat(idOfSchema.computeIfAbsent(version.fingerprint(), _ -> version.id()))
                        .isEqualTo(version.id());
            }

            private void delete(boolean permanent) {
                int number = pick(random, List.of(1, 2, 3, SchemaDefinition.LATEST));
                List<Integer> deleted = random.nextInt(4) == 0
                        ? registry.deleter().deleteSubject(operation.subject(), permanent)
                        : List.of(registry.deleter().deleteVersion(operation.subject(), number, permanent));

                assertThat(operation.changed()).map(SubjectVersion::number).isEqualTo(deleted);
            }

            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                scheduler.awaitTurn(random.nextInt(10) == 0 ? 20 : 0);
                if (!lateWrites.isEmpty() && random.nextInt(4) == 0) {
                    lateWrites.remove(random.nextInt(lateWrites.size())).run();
                }
                Operation owner = operation;
                int fault = random.nextInt(call.isWrite() ? 12 : 100);
                if (fault == 0) {
                    throw new StoreUnavailableException(StoreUnavailableException.Effect.NONE, "refused");
                }
                if (!call.isWrite()) {
                    return action.get();
                }
                switch (fault) {
                    case 1, 2 -> checked(owner, action);
                    case 3, 4, 5 -> lateWrites.add(() -> checked(owner, action));
                    default -> {
                        return checked(owner, action);
                    }
                }
                if (random.nextInt(4) == 0) {
                    throw new Crash();
                }
                throw new StoreUnavailableException(StoreUnavailableException.Effect.UNKNOWN, "no reply");
            }
        }
    }
}
