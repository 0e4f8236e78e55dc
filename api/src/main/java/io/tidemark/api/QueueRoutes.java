package io.tidemark.api;

import io.tidemark.admin.GroupStore;
import io.tidemark.api.delivery.QueueFunctionJson;
import io.tidemark.api.delivery.QueueFunctionJson.Sight;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.delivery.SubscriptionJson;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.json.QueueJson;
import io.tidemark.api.json.RequestBinder;
import io.tidemark.api.json.SeekRequest;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.QueueAdmin;
import io.tidemark.queue.QueueAges;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.queue.function.QueueFunctionService;
import io.tidemark.queue.group.GroupConfig;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueFunction;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import io.tidemark.wire.Move;
import io.tidemark.wire.NewQueueFunction;
import io.tidemark.wire.QueueData;
import io.tidemark.wire.QueueFunctionData;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** HTTP operations that manage queues. {@link DeliveryRoutes} has those of their workers. */
record QueueRoutes(
        QueueAdmin queues,
        QueueFunctionService functions,
        GroupStore groups,
        SubscriberInvocationConfig delivery,
        Clock clock,
        QueueJson resources) {
    /** Each queue of a list costs a read of its topic. */
    private static final int PAGE_SIZE = 100;

    Map<String, RouteHandler> byId() {
        return Map.of(
                "listQueues",
                this::list,
                "getQueue",
                this::get,
                "putQueue",
                this::put,
                "seekQueue",
                this::seek,
                "deleteQueue",
                this::delete,
                "putQueueFunction",
                this::putFunction,
                "deleteQueueFunction",
                this::deleteFunction,
                "pauseQueue",
                request -> control(request, functions::pause),
                "resumeQueue",
                request -> control(request, functions::resume),
                "redriveQueue",
                this::redrive);
    }

    static QueueName name(ApiRequest request) {
        return new QueueName(request.topic(), GroupConfigRoutes.group(request));
    }

    private ApiReply list(ApiRequest request) {
        PermissionChecker permissions = request.permissions();
        Iterator<QueueName> rest = queues.list(
                        request.query().text("page_token").map(QueueJson::readPageToken))
                .filter(name -> permissions.allows(
                        AclOperation.DESCRIBE, ResourceType.GROUP, name.group().value()))
                .iterator();
        List<QueueName> names = new ArrayList<>();
        Map<String, Integer> unlisted = new TreeMap<>();
        while (names.size() < PAGE_SIZE && rest.hasNext()) {
            QueueName name = rest.next();
            if (permissions.maySeeTopic(name.topic().value())) {
                names.add(name);
            } else {
                unlisted.merge(name.group().value(), 1, Integer::sum);
            }
        }
        return ApiReply.json(200, resources.list(names, rest.hasNext(), unlisted));
    }

    private ApiReply get(ApiRequest request) {
        boolean sendsMetric = request.query().flag("metric");
        boolean sendsSeconds = request.query().flag("seconds_metric");
        QueueStatus status = HttpErrorConverter.valueOf(queues.describe(name(request)));
        QueueAges ages = queues.ages(status);
        Optional<Long> offsets = sendsMetric ? Optional.of(status.lag()) : Optional.empty();
        Optional<Long> seconds = sendsSeconds ? ages.highest().map(Duration::toSeconds) : Optional.empty();
        if (offsets.isPresent() || seconds.isPresent()) {
            request.invocation()
                    .setQueueLag(new FunctionInvocation.QueueLag(QueueJson.text(status.name()), offsets, seconds));
        }
        return ApiReply.json(200, queue(request, status, ages, List.of()));
    }

    private ApiReply put(ApiRequest request) {
        QueueName name = name(request);
        QueueJson.Creation wanted = QueueJson.readPut(request.text());
        List<TopicConfigChange> defaults = missingConfigs(name.group(), wanted, request.permissions());
        request.describeChange(TopicConfigRoutes.logged(defaults));
        QueueAdmin.Created created = HttpErrorConverter.valueOf(queues.createSeparate(
                name,
                wanted.start(),
                defaults,
                deadLetters ->
                        request.permissions().check(AclOperation.WRITE, ResourceType.TOPIC, deadLetters.value())));
        if (!created.isNew()) {
            request.changesNothing();
        }
        queues.createDeadLetterTopic(created.status());
        return reply(created.isNew() ? 201 : 200, request, created.status());
    }

    /** Returns the wanted configs that the group lacks. Whoever names the dead-letter topic must be able to write to it. */
    private List<TopicConfigChange> missingConfigs(
            GroupId group, QueueJson.Creation wanted, PermissionChecker permissions) {
        List<TopicConfigChange> all =
                new ArrayList<>(wanted.hasDeadLetters() ? QueueAdmin.deadLetterDefaults(group) : List.of());
        wanted.retryBackoff().map(QueueAdmin::retryBackoff).ifPresent(all::add);
        if (queues.list(group).isEmpty()) {
            QueueAdmin.SAFE_DEFAULTS.stream()
                    .filter(safe ->
                            all.stream().noneMatch(chosen -> chosen.name().equals(safe.name())))
                    .toList()
                    .forEach(all::add);
        }
        GroupConfig config = groups.fresh(group).config();
        List<TopicConfigChange> missing = config.notSetAmong(all);
        if (wanted.hasDeadLetters() && !config.isSet(GroupConfigKey.DEAD_LETTER_TOPIC)) {
            TopicName topic = GroupConfig.deadLetterTopicIn(missing)
                    .orElseThrow(() -> HttpErrorException.badRequest(
                            "Dead letters go to the topic dlq.<group id>, but with this group id"
                                    + " that is not a valid topic name. Set the group's "
                                    + GroupConfigKey.DEAD_LETTER_TOPIC.configName()
                                    + " first, or create the queue without dead letters (\"dead_letters\":false)."));
            permissions.require(AclOperation.WRITE, ResourceType.TOPIC, topic.value());
        }
        return missing;
    }

    private ApiReply seek(ApiRequest request) {
        QueueName name = name(request);
        SeekRequest seek = SeekRequest.read(request.text());
        seek.report().log(request, seek.logged());
        ResultOrError<QueueStatus> moved;
        if (seek.timestampMs().isPresent()) {
            moved = queues.seek(name, seek.timestampMs().get(), seek.report()::approves);
        } else if (seek.isForwardOnly()) {
            moved = queues.skipTo(name, seek.partition(), seek.offset());
        } else {
            moved = queues.seek(name, seek.partition(), seek.offset());
        }
        QueueStatus status = HttpErrorConverter.valueOf(moved);
        functions.restart(name);
        List<Move> moves = seek.report().moves(name.topic().value());
        return ApiReply.json(200, queue(request, status, queues.ages(status), moves));
    }

    private ApiReply delete(ApiRequest request) {
        HttpErrorConverter.valueOf(queues.delete(name(request)));
        return ApiReply.noContent();
    }

    private ApiReply putFunction(ApiRequest request) {
        NewQueueFunction wanted = RequestBinder.read(request.text(), NewQueueFunction.class);
        QueueFunction.Settings settings = QueueFunctionJson.settings(wanted);
        delivery.refusal().apply(settings.function()).ifPresent(refusal -> {
            throw HttpErrorException.badRequest(refusal);
        });
        request.describeChange(Change.of("target", QueueFunctionJson.logged(settings)));
        boolean isNew = HttpErrorConverter.valueOf(
                functions.put(name(request), settings, delivery.maxPartitions(), wanted.startPaused()));
        return reply(isNew ? 201 : 200, request, HttpErrorConverter.valueOf(queues.describe(name(request))));
    }

    private ApiReply deleteFunction(ApiRequest request) {
        HttpErrorConverter.valueOf(functions.delete(name(request)));
        return ApiReply.noContent();
    }

    /** The lag in the answer cannot show that there was nothing to send, because a quick redrive has ended by then. */
    private ApiReply redrive(ApiRequest request) {
        Optional<QueueFunction.Redrive> before = lastRedrive(request);
        ApiReply reply = control(request, functions::redrive);
        return reply.withWarning(lastRedrive(request)
                .filter(now -> now.end()
                        <= before.filter(last -> last.deadLetters().equals(now.deadLetters()))
                                .map(QueueFunction.Redrive::next)
                                .orElse(0L))
                .map(_ -> SubscriptionJson.NOTHING_TO_REDRIVE));
    }

    private Optional<QueueFunction.Redrive> lastRedrive(ApiRequest request) {
        return HttpErrorConverter.valueOf(functions.find(name(request))).flatMap(QueueFunction::redrive);
    }

    private ApiReply control(ApiRequest request, Function<QueueName, ResultOrError<QueueName>> action) {
        return reply(
                200,
                request,
                HttpErrorConverter.valueOf(action.apply(name(request)).then(queues::describe)));
    }

    private ApiReply reply(int status, ApiRequest request, QueueStatus queue) {
        return ApiReply.json(status, queue(request, queue, queues.ages(queue), List.of()));
    }

    private QueueData queue(ApiRequest request, QueueStatus queue, QueueAges ages, List<Move> moves) {
        Optional<Long> deadLetters = queue.deadLetterTopic()
                .filter(topic -> request.permissions().maySeeTopic(topic.value()))
                .flatMap(topic -> queues.countDeadLetters(queue.name(), topic));
        Optional<QueueFunctionData> function = HttpErrorConverter.valueOf(functions.find(queue.name()))
                .map(found ->
                        QueueFunctionJson.write(found, functions.redriveLag(found), sight(request), clock.millis()));
        return resources.queue(queue, ages, deadLetters, function, moves);
    }

    private static Sight sight(ApiRequest request) {
        PermissionChecker permissions = request.permissions();
        if (permissions.allowsOnCluster(AclOperation.ALTER)) {
            return Sight.ALL;
        }
        return permissions.allows(
                        AclOperation.READ, ResourceType.TOPIC, request.topic().value())
                ? Sight.NO_SECRETS
                : Sight.HOST;
    }
}
