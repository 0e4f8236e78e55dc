package io.tidemark.server.quota;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.RouteHandler;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.json.JsonFieldReader;
import io.tidemark.api.json.RestResourcePathAndName;
import io.tidemark.cluster.access.QuotaStore.Alteration;
import io.tidemark.wire.QuotaData;
import io.tidemark.wire.QuotaList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/** The HTTP routes for quotas. Only a server has them. */
public final class QuotaRoutes {
    private static final String USER = "user_name";
    private static final String CLIENT_ID = "client_id";
    private static final Map<String, String> TYPES =
            Map.of(USER, ClientQuotaEntity.USER, CLIENT_ID, ClientQuotaEntity.CLIENT_ID);

    private final RestResourcePathAndName cluster;
    private final ClientQuotas quotas;

    public QuotaRoutes(String clusterId, ClientQuotas quotas) {
        this.cluster = RestResourcePathAndName.cluster(clusterId);
        this.quotas = quotas;
    }

    public Map<String, RouteHandler> byId() {
        return Map.of("listQuotas", _ -> list(), "alterQuotas", this::alter);
    }

    private ApiReply list() {
        List<QuotaData> stored = quotas.load().entrySet().stream()
                .map(entry -> quota(entry.getKey(), entry.getValue()))
                .sorted(Comparator.comparing((QuotaData quota) -> Objects.requireNonNullElse(quota.userName(), ""))
                        .thenComparing(quota -> Objects.requireNonNullElse(quota.clientId(), "")))
                .toList();
        List<QuotaList.Throttled> throttled = quotas.throttled()
                .map(each -> new QuotaList.Throttled(
                        each.user().isEmpty() ? null : each.user(),
                        each.clientId().isEmpty() ? null : each.clientId(),
                        each.quota(),
                        each.throttling().limit(),
                        each.throttling().totalMs(),
                        each.throttling().until().toString()))
                .toList();
        return ApiReply.json(200, new QuotaList(cluster.list("quotas"), stored, throttled));
    }

    private static QuotaData quota(Map<String, String> entity, Map<String, Long> rates) {
        return new QuotaData(
                entity.get(ClientQuotaEntity.USER),
                entity.get(ClientQuotaEntity.CLIENT_ID),
                rates.get(ClientQuotas.PRODUCER_RATE),
                rates.get(ClientQuotas.CONSUMER_RATE));
    }

    private ApiReply alter(ApiRequest request) {
        JsonNode json = StrictJsonMapper.read(request.text());
        JsonFieldReader body = JsonFieldReader.of(
                StrictJsonMapper.BODY,
                json,
                List.of(USER, CLIENT_ID, ClientQuotas.PRODUCER_RATE, ClientQuotas.CONSUMER_RATE));
        Map<String, String> entity = new HashMap<>();
        TYPES.forEach((field, type) -> body.text(field).ifPresent(name -> entity.put(type, name)));
        Map<String, Optional<Long>> rates = new HashMap<>();
        ClientQuotas.NAMES.stream()
                .filter(json::has)
                .forEach(name -> rates.put(name, body.number(name, 1, Long.MAX_VALUE)));
        if (entity.isEmpty() || rates.isEmpty()) {
            throw HttpErrorException.badRequest(
                    "The body needs user_name or client_id, and producer_byte_rate or consumer_byte_rate."
                            + " An empty name means the default, and a null rate removes a quota.");
        }
        Alteration alteration = new Alteration(entity, rates);
        request.describeChange(ClientQuotas.describe(alteration));
        try {
            quotas.alter(List.of(alteration));
            return ApiReply.noContent();
        } catch (PolicyViolationException e) {
            throw HttpErrorException.badRequest("Nothing was changed: " + e.getMessage() + ".");
        }
    }
}
