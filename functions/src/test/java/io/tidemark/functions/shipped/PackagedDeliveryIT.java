package io.tidemark.functions.shipped;

import static io.tidemark.functions.shipped.SampleDeployment.changedHead;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.EventFilter;
import io.tidemark.common.Bytes;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.functions.shipped.LambdaRuntimeApi.FunctionResponse;
import io.tidemark.layout.Subscription.Settings;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.record.NewRecord;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Tests the two packaged Lambda functions that run subscriptions and the functions of queues, against a local stub of Lambda's Invoke API. When a
 * partition has new records, {@code wake} invokes {@code deliver}, which sends them to the subscriber.
 */
@NeedsAws
class PackagedDeliveryIT {
    private static final TopicName ORDERS = new TopicName("orders");
    private static final QueueName QUEUE = new QueueName(ORDERS, new GroupId("packers"));
    private static final String BILLING = "arn:aws:lambda:us-east-1:111122223333:function:billing";
    private static final String DELIVER = "shipped-deliver:live";

    /** The last event that each function received, keyed by function name or ARN. */
    private final Map<String, String> invoked = new ConcurrentHashMap<>();

    @Test
    void dynamoDbStreamEventTriggersDeliveryToSubscribedFunction() throws IOException {
        DeploymentPackage shipped = DeploymentPackage.unpack(Path.of("target"));
        AwsSettings stores = AwsTestEndpoint.newStores();
        HttpServer lambda = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        lambda.setExecutor(Executors.newCachedThreadPool());
        lambda.createContext("/2015-03-31/functions/", this::invoke);
        lambda.start();
        String endpoint = "http://127.0.0.1:" + lambda.getAddress().getPort();
        try (PackagedFunction wake = start(shipped, "wake", stores, endpoint);
                PackagedFunction deliver = start(shipped, "deliver", stores, endpoint)) {
            Topic topic = subscribedTopicWithOneRecord(stores);

            FunctionResponse woken = wake.invoke(changedHead(topic));
            assertThat(woken.body()).isEqualTo("{\"started\":1}");
            FunctionResponse delivered = deliver.invoke(event(DELIVER), Duration.ofMinutes(15));
            assertThat(delivered.body()).isEqualTo("{\"records\":1}");

            JsonNode record = StrictJsonMapper.read(event(BILLING)).at("/records/orders-0/0");
            assertThat(record.path("value").textValue()).isEqualTo("dGVh");
        } finally {
            lambda.stop(0);
        }
    }

    /** Each job takes a second. The first 20 also wait for each other, and job 0 waits for all others. */
    @Test
    void twoHundredJobsOfOnePartitionRunTwentyAtOnceBesideOneThatHangs() throws IOException {
        DeploymentPackage shipped = DeploymentPackage.unpack(Path.of("target"));
        AwsSettings stores = AwsTestEndpoint.newStores();
        Jobs jobs = new Jobs();
        HttpServer lambda = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        lambda.setExecutor(Executors.newCachedThreadPool());
        lambda.createContext("/2015-03-31/functions/", this::invoke);
        lambda.createContext("/2015-03-31/functions/" + BILLING, jobs::run);
        lambda.start();
        String endpoint = "http://127.0.0.1:" + lambda.getAddress().getPort();
        try (AwsStores opened = AwsTestEndpoint.open(stores);
                PackagedFunction wake = start(shipped, "wake", stores, endpoint);
                PackagedFunction deliver = start(shipped, "deliver", stores, endpoint)) {
            TestProcess log = new TestProcess(opened.objects(), opened.items(), ProductionRuntimeEnvironment.create());
            Topic topic = topicWithJobs(log);

            assertThat(wake.invoke(changedHead(topic)).body()).isEqualTo("{\"started\":1}");
            long startNanos = System.nanoTime();
            FunctionResponse delivered = deliver.invoke(event(DELIVER), Duration.ofMinutes(15));

            System.out.println("200 jobs took "
                    + Duration.ofNanos(System.nanoTime() - startNanos).toMillis() + " ms");
            assertThat(delivered.body()).isEqualTo("{\"records\":200}");
            assertThat(jobs.offsets).hasSize(Jobs.COUNT);
            assertThat(jobs.most).hasValue(Jobs.AT_ONCE);
            assertThat(HttpErrorConverter.valueOf(log.queues().admin().describe(QUEUE))
                            .lag())
                    .isZero();
            assertThat(wake.invoke(StrictJsonMapper.read("{}")).body()).isEqualTo("{\"started\":0}");
        } finally {
            lambda.stop(0);
        }
    }

    /** The function of the queue. */
    private static final class Jobs {
        static final int COUNT = 200;
        static final int AT_ONCE = 20;

        final Set<Long> offsets = ConcurrentHashMap.newKeySet();
        final AtomicInteger most = new AtomicInteger();
        private final AtomicInteger running = new AtomicInteger();
        private final CountDownLatch together = new CountDownLatch(AT_ONCE);
        private final CountDownLatch others = new CountDownLatch(COUNT - 1);

        void run(HttpExchange exchange) throws IOException {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            long offset = StrictJsonMapper.read(
                            new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8))
                    .at("/records/orders-0/0/offset")
                    .longValue();
            offsets.add(offset);
            together.countDown();
            ConditionWaiter.open(together);
            if (offset == 0) {
                ConditionWaiter.open(others);
            } else {
                ProductionRuntimeEnvironment.create().sleeper().sleep(Duration.ofSeconds(1));
                others.countDown();
            }
            running.decrementAndGet();
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        }
    }

    private static Topic topicWithJobs(TestProcess log) {
        Topic topic =
                HttpErrorConverter.valueOf(log.topics().create(new NewTopic(ORDERS.value(), Optional.of(1), Map.of())));
        HttpErrorConverter.valueOf(log.queues().admin().create(QUEUE, Optional.empty(), List.of()));
        HttpErrorConverter.valueOf(log.queueFunctions()
                .put(QUEUE, new QueueFunction.Settings(BILLING, Jobs.AT_ONCE, 1, false), 1, /* startsPaused= */ false));
        NewRecord job = new NewRecord(-1, Optional.empty(), Optional.of(Bytes.utf8("job")), List.of());
        log.produceRecords(new ProduceRecordsRequest(
                ORDERS,
                Collections.nCopies(Jobs.COUNT, new ProduceRecordsRequest.RecordWithPartition(Optional.empty(), job)),
                Optional.empty(),
                Optional.empty()));
        return topic;
    }

    private String event(String function) {
        return Optional.ofNullable(invoked.get(function)).orElseThrow();
    }

    private void invoke(HttpExchange exchange) throws IOException {
        String path = URLDecoder.decode(exchange.getRequestURI().getRawPath(), StandardCharsets.UTF_8);
        String function = path.split("/", -1)[3];
        invoked.put(function, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        exchange.sendResponseHeaders(function.equals(DELIVER) ? 202 : 200, -1);
        exchange.close();
    }

    private static PackagedFunction start(DeploymentPackage shipped, String handler, AwsSettings stores, String lambda)
            throws IOException {
        return PackagedFunction.start(
                shipped,
                PackagedFunction.HANDLER,
                AwsTestEndpoint.withLongTimeouts(Map.of(
                        "QUARKUS_LAMBDA_HANDLER",
                        handler,
                        "TIDEMARK_STORE",
                        "aws",
                        "TIDEMARK_TABLE",
                        stores.table(),
                        "TIDEMARK_BUCKET",
                        stores.bucket(),
                        "TIDEMARK_ENDPOINT",
                        stores.endpoint().orElseThrow().toString(),
                        "TIDEMARK_DELIVER_FUNCTION",
                        DELIVER,
                        "AWS_ENDPOINT_URL_LAMBDA",
                        lambda)));
    }

    private static Topic subscribedTopicWithOneRecord(AwsSettings settings) {
        try (AwsStores stores = AwsTestEndpoint.open(settings)) {
            TestProcess log = new TestProcess(stores.objects(), stores.items(), ProductionRuntimeEnvironment.create());
            log.useFilters(EventFilter.compiler(new SchemaRegistry(log.registryStore()).lookup()));
            Topic topic = HttpErrorConverter.valueOf(
                    log.topics().create(new NewTopic(ORDERS.value(), Optional.of(1), Map.of())));
            HttpErrorConverter.valueOf(log.subscriptions()
                    .put(
                            new SubscriptionRequest(
                                    ORDERS,
                                    "billing",
                                    BILLING,
                                    Optional.of(Settings.EARLIEST),
                                    Optional.empty(),
                                    Optional.empty(),
                                    Optional.empty(),
                                    Optional.empty(),
                                    List.of("{\"value\":[\"tea\",{\"numeric\":[\">\",1]}]}"),
                                    Duration.ZERO),
                            10,
                            /* startsPaused= */ false));
            NewRecord tea = new NewRecord(-1, Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of());
            log.produceRecords(new ProduceRecordsRequest(
                    ORDERS,
                    List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.empty(), tea)),
                    Optional.empty(),
                    Optional.empty()));
            return topic;
        }
    }
}
