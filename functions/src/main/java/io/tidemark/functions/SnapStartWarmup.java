package io.tidemark.functions;

import static io.tidemark.functions.WarmupRequests.send;

import com.amazonaws.services.lambda.runtime.Context;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quarkus.amazon.lambda.runtime.QuarkusStreamHandler;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.background.DeliveryTriggerJob;
import io.tidemark.api.background.MaintenanceJob;
import io.tidemark.api.delivery.DeliverySettings;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.functions.delivery.LambdaSubscriberInvoker;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RejectedUpdate;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsRehearsal;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.ConnectionRehearsal;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import net.jpountz.lz4.LZ4Factory;
import software.amazon.awssdk.services.lambda.LambdaClient;

/**
 * Runs typical requests before the SnapStart snapshot, so that it has their classes and their compiled code. This speeds
 * up the first request after a restore. The warm-up changes no stored data.
 */
public final class SnapStartWarmup {
    static final String CLUSTER = "primed";

    /** Java compiles a method after 256 calls, but puts that off by 128 calls at a time while its compiler is busy. */
    private static final int ROUNDS = 660;

    private static final int ROUNDS_PER_RARE_REQUEST = 40;

    /** From the start of the JVM, which is slow in a small function: it has a part of a core. Lambda allows 130 seconds in all. */
    private static final Duration MAX_TIME = Duration.ofSeconds(60);

    private static final Set<String> WITH_LARGE_READS =
            Set.of(HttpLambdaFunction.FETCH.handlerName(), MaintenanceJob.NAME);

    /** Handlers whose IAM role does not allow any call to the S3 bucket. */
    private static final Set<String> WITHOUT_OBJECTS =
            Set.of(HttpLambdaFunction.TRANSACTIONS.handlerName(), HttpLambdaFunction.SCHEMAS.handlerName(), "wake");

    /** Handlers whose IAM role does not allow updates of items in the DynamoDB table. */
    private static final Set<String> WITHOUT_WRITES = Set.of(
            HttpLambdaFunction.FETCH.handlerName(),
            HttpLambdaFunction.LOOKUP.handlerName(),
            HttpLambdaFunction.SCHEMAS.handlerName(),
            "wake");

    private final RuntimeEnvironment environment;
    private final Instant jvmStart;
    private final Optional<AwsSettings> aws;
    private final Wiring wiring;
    private final Optional<Integer> exactRounds;

    /** Connects the parts of a function to stores, in the same way as for real requests. */
    interface Wiring {
        HandlerDependencies connect(ObjectStore objects, ItemStore items, RuntimeEnvironment environment);
    }

    /**
     * @param aws empty if the function's stores are not on AWS
     * @param exactRounds for tests: so many rounds run, however long they take
     */
    SnapStartWarmup(
            RuntimeEnvironment environment,
            Instant jvmStart,
            Optional<AwsSettings> aws,
            Optional<Integer> exactRounds,
            Wiring wiring) {
        this.exactRounds = exactRounds;
        this.environment = environment;
        this.jvmStart = jvmStart;
        this.aws = aws;
        this.wiring = wiring;
    }

    /** Returns the whole warm-up. The real stores come first, because each new class can undo compiled code. */
    List<Runnable> steps(String name, ObjectStore objects, ItemStore items) {
        List<Runnable> steps = new ArrayList<>(storeCalls(name, objects, items));
        steps.add(SnapStartWarmup::loadClassesOfTheRuntime);
        steps.add(SnapStartWarmup::loadNativeLz4);
        steps.add(() -> withConnections(connect -> handler(name, () -> {
            connect.run();
            callEntryPoint(name);
        })));
        if (WITH_LARGE_READS.contains(name)) {
            HeapGrowth growth = new HeapGrowth();
            steps.add(0, growth::begin);
            steps.add(growth::end);
        }
        return steps;
    }

    /** Kafka's codec takes the native code only if that is loaded already, because Lambda has its own class loader. */
    private static void loadNativeLz4() {
        try {
            var _ = LZ4Factory.nativeInstance();
        } catch (LinkageError | AssertionError e) {
            throw new IllegalStateException(
                    "the native lz4 library cannot be loaded, so lz4 batches are read more slowly", e);
        }
    }

    private static void loadClassesOfTheRuntime() {
        try {
            for (String name : List.of("api.client.api.LambdaContext", "LambdaRuntimeInternal")) {
                Class.forName(
                        "com.amazonaws.services.lambda.runtime." + name, false, ClassLoader.getSystemClassLoader());
            }
        } catch (ClassNotFoundException expected) {
            // Another runtime has other names.
        }
    }

    /**
     * Runs the code of one handler, and that of the AWS clients that it uses. The log is in memory.
     *
     * @param inEachRound all other code to compile. Java drops compiled code that has not run for a few full collections,
     *     so a loop of its own would be in vain.
     */
    void handler(String name, Runnable inEachRound) {
        EmbeddedStore store = EmbeddedStore.inMemory();
        if (aws.isEmpty()) {
            use(name, store, inEachRound, own -> wiring.connect(store.objects(), store.items(), own));
            return;
        }
        try (AwsRehearsal rehearsal = new AwsRehearsal(aws.get(), environment.random())) {
            if (name.equals(MaintenanceJob.NAME)) {
                rehearsal.uploadInParts();
            }
            SubscriberInvocationConfig delivery = FunctionSettings.DELIVERY_HANDLERS.contains(name)
                    ? new LambdaSubscriberInvoker(CLUSTER, rehearsal.offline(LambdaClient.builder()))
                            .access(new DeliverySettings(List.of(), 1, "primed:live", CLUSTER))
                    : SubscriberInvocationConfig.NONE;
            use(
                    name,
                    store,
                    inEachRound,
                    own -> wiring.connect(rehearsal.objects(store.objects()), rehearsal.items(store.items()), own)
                            .with(delivery));
        }
    }

    private void use(
            String name,
            EmbeddedStore store,
            Runnable inEachRound,
            Function<RuntimeEnvironment, HandlerDependencies> rehearsed) {
        Instant end = exactRounds.isPresent() ? Instant.MAX : jvmStart.plus(MAX_TIME);
        WarmupWork work = WarmupWork.of(
                name,
                new WarmupLog(environment, own -> wiring.connect(store.objects(), store.items(), own), rehearsed));
        IntConsumer runRound = round -> {
            if (round % ROUNDS_PER_RARE_REQUEST == 0) {
                work.rare().run();
            }
            work.usual().run();
            inEachRound.run();
        };
        for (int round = 0;
                round < exactRounds.orElse(ROUNDS)
                        && environment.clock().instant().isBefore(end);
                round++) {
            runRound.accept(round);
        }
        // Java checks each compiled method at its first call after a full collection. This round pays for that.
        runRound.accept(0);
    }

    /** Gives the work a task that opens a connection, because a restored function has none. The work also runs if that fails. */
    void withConnections(Consumer<Runnable> work) {
        boolean hasBegun = false;
        try (ConnectionRehearsal connections = new ConnectionRehearsal(environment.executor())) {
            connections.run();
            hasBegun = true;
            work.accept(connections);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        } finally {
            if (!hasBegun) {
                work.accept(() -> {});
            }
        }
    }

    /** Sends an event that asks for nothing, on the way of a real event: through Quarkus. */
    private static void callEntryPoint(String name) {
        // Maintenance would take an empty event for one of its schedule. A helper that comes too late does nothing.
        ObjectNode event = (ObjectNode) StrictJsonMapper.read(
                name.equals(MaintenanceJob.NAME) ? MaintenanceJob.helperEvent(Instant.EPOCH) : "{}");
        if (name.equals(DeliveryTriggerJob.NAME)) {
            event.putArray("Records");
        }
        send(SnapStartWarmup::callAsTheRuntimeDoes, event);
    }

    /** The first call of a method by reflection generates classes. */
    private static void callAsTheRuntimeDoes(InputStream event, OutputStream response, Context context) {
        try {
            QuarkusStreamHandler.class
                    .getMethod("handleRequest", InputStream.class, OutputStream.class, Context.class)
                    .invoke(new QuarkusStreamHandler(), event, response, context);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns warm-up tasks that load the classes for credentials and connections, by calling DynamoDB and S3. No data changes: the only
     * write is a conditional update of a missing item, which DynamoDB rejects. Omits calls that the function's IAM role
     * forbids.
     *
     * @param handler the name of the function's handler
     */
    public static List<Runnable> storeCalls(String handler, ObjectStore objects, ItemStore items) {
        ItemKey missing = new ItemKey("primed", "-");
        List<Runnable> calls = new ArrayList<>();
        calls.add(() -> items.get(missing));
        if (!WITHOUT_OBJECTS.contains(handler)) {
            calls.add(() -> objects.get("data/primed", 0, 1));
        }
        if (!WITHOUT_WRITES.contains(handler)) {
            calls.add(() -> RejectedUpdate.send(items, missing));
        }
        return calls;
    }
}
