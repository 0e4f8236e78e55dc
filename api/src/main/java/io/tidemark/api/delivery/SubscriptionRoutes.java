package io.tidemark.api.delivery;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorConverter;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.invocation.Change;
import io.tidemark.api.json.RequestBinder;
import io.tidemark.api.json.SeekRequest;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.delivery.SubscriptionStatus;
import io.tidemark.layout.Subscription;
import io.tidemark.layout.Subscription.Replay;
import io.tidemark.wire.Move;
import io.tidemark.wire.SubscriptionData;
import io.tidemark.wire.SubscriptionSettings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;

/** HTTP operations for the subscriptions of a topic. */
public record SubscriptionRoutes(
        SubscriptionService subscriptions, SubscriberInvocationConfig access, String clusterId) {
    private static final String NAME = "subscription_name";
    private static final int CREATED = 201;

    public Map<String, RouteHandler> byId() {
        return Map.of(
                "listSubscriptions",
                this::list,
                "getSubscription",
                request -> reply(200, request),
                "putSubscription",
                this::put,
                "deleteSubscription",
                this::delete,
                "seekSubscription",
                this::seek,
                "pauseSubscription",
                this::pause,
                "resumeSubscription",
                this::resume,
                "redriveSubscription",
                this::redrive,
                "replaySubscription",
                this::replay);
    }

    private ApiReply list(ApiRequest request) {
        String after = request.query().text("page_token").orElse("");
        List<SubscriptionStatus> rest = HttpErrorConverter.valueOf(subscriptions.list(request.topic())).stream()
                .filter(status -> status.subscription().name().value().compareTo(after) > 0)
                .toList();
        return ApiReply.json(200, json(request).list(request.topic(), rest));
    }

    private ApiReply reply(int status, ApiRequest request) {
        return ApiReply.json(status, described(request, List.of()));
    }

    private SubscriptionData described(ApiRequest request, List<Move> moves) {
        SubscriptionStatus status = HttpErrorConverter.valueOf(describe(request));
        Optional<Boolean> isCalling =
                Optional.of(status.subscription()).filter(Subscription::paused).map(subscriptions::isCalling);
        return json(request).subscription(status, isCalling, moves);
    }

    /** Only those who may choose the URL see all of it. */
    private SubscriptionJson json(ApiRequest request) {
        return new SubscriptionJson(clusterId, request.permissions().allowsOnCluster(AclOperation.ALTER));
    }

    private ResultOrError<SubscriptionStatus> describe(ApiRequest request) {
        return subscriptions.describe(request.topic(), request.variable(NAME));
    }

    private ApiReply put(ApiRequest request) {
        SubscriptionSettings settings = RequestBinder.read(request.text(), SubscriptionSettings.class);
        var wanted = SubscriptionJson.request(request.topic(), request.variable(NAME), settings);
        Optional<String> refusal = access.refusal().apply(wanted.function());
        if (refusal.isPresent()) {
            throw HttpErrorException.badRequest(refusal.get());
        }
        request.describeChange(Change.of("target", UrlSecrets.hostOf(wanted.function())));
        boolean exists = describe(request) instanceof ResultOrError.Success;
        HttpErrorConverter.valueOf(subscriptions.put(wanted, access.maxPartitions(), settings.startPaused()));
        return reply(exists ? 200 : CREATED, request);
    }

    private ApiReply delete(ApiRequest request) {
        HttpErrorConverter.valueOf(subscriptions.delete(request.topic(), request.variable(NAME)));
        return ApiReply.noContent();
    }

    private ApiReply seek(ApiRequest request) {
        SeekRequest seek = SeekRequest.read(request.text());
        seek.report().log(request, seek.logged());
        ResultOrError<Subscription> moved = seek.timestampMs().isPresent()
                ? subscriptions.seekToTime(
                        request.topic(),
                        request.variable(NAME),
                        seek.timestampMs().get(),
                        seek.report()::approves)
                : subscriptions.seekToOffset(
                        request.topic(), request.variable(NAME), seek.partition(), seek.offset(), seek.isForwardOnly());
        HttpErrorConverter.valueOf(moved);
        return ApiReply.json(
                200, described(request, seek.report().moves(request.topic().value())));
    }

    private ApiReply pause(ApiRequest request) {
        HttpErrorConverter.valueOf(subscriptions.pause(request.topic(), request.variable(NAME)));
        return reply(200, request);
    }

    private ApiReply resume(ApiRequest request) {
        HttpErrorConverter.valueOf(subscriptions.resume(request.topic(), request.variable(NAME)));
        return reply(200, request);
    }

    private ApiReply replay(ApiRequest request) {
        SubscriptionJson.ReplayRequest wanted = SubscriptionJson.readReplay(request.text());
        Replay.Selection selection = wanted.selection();
        request.describeChange(Change.of("from", Instant.ofEpochMilli(selection.fromMs()))
                .with("to", Instant.ofEpochMilli(selection.toMs())));
        SubscriptionStatus replay = HttpErrorConverter.valueOf(
                subscriptions.replay(request.topic(), request.variable(NAME), selection, wanted.restarts()));
        return ApiReply.json(200, json(request).subscription(replay)).withWarning(whyNothingStarts(replay));
    }

    private static Optional<String> whyNothingStarts(SubscriptionStatus replay) {
        if (replay.subscription().paused()) {
            return Optional.of("This replay already exists, and is paused. To continue it, resume the subscription "
                    + replay.subscription().name() + ".");
        }
        boolean isEmpty = replay.partitions().stream()
                .allMatch(each -> each.cursor().until().equals(Optional.of(0L)));
        return isEmpty ? Optional.of("Nothing to send: the range has no record.") : Optional.empty();
    }

    private ApiReply redrive(ApiRequest request) {
        boolean hasNone = HttpErrorConverter.valueOf(describe(request))
                .deadLetters()
                .filter(deadLetters -> deadLetters.pending() == 0)
                .isPresent();
        HttpErrorConverter.valueOf(subscriptions.redrive(request.topic(), request.variable(NAME)));
        return reply(200, request)
                .withWarning(hasNone ? Optional.of(SubscriptionJson.NOTHING_TO_REDRIVE) : Optional.empty());
    }
}
