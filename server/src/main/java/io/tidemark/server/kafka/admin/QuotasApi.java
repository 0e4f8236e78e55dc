package io.tidemark.server.kafka.admin;

import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;

import io.tidemark.api.http.ErrorTextShortener;
import io.tidemark.cluster.access.QuotaStore.Alteration;
import io.tidemark.server.kafka.network.ClientRequestContext;
import io.tidemark.server.quota.ClientQuotas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;
import org.apache.kafka.image.ClientQuotasDelta;
import org.apache.kafka.image.ClientQuotasImage;

/** Answers the requests about quotas. A change is in force on this server before it is answered. */
public record QuotasApi(ClientQuotas quotas) {
    private static final int ENTITY_BYTES = 400;

    /** Kafka takes a rate as whole if it is this close to a whole number. */
    private static final double WHOLE_WITHIN = 1e-6;

    public AbstractResponse describe(DescribeClientQuotasRequest request, ClientRequestContext source) {
        Map<Map<String, String>, Map<String, Long>> stored = quotas.load();
        source.responseSize().add((long) stored.size() * ENTITY_BYTES);
        ClientQuotasDelta all = new ClientQuotasDelta(ClientQuotasImage.EMPTY);
        stored.forEach((entity, rates) -> rates.forEach((quota, rate) -> {
            ClientQuotaRecord entry = new ClientQuotaRecord().setKey(quota).setValue(rate.doubleValue());
            entity.forEach((type, name) -> entry.entity()
                    .add(new ClientQuotaRecord.EntityData()
                            .setEntityType(type)
                            .setEntityName(name.isEmpty() ? null : name)));
            all.replay(entry);
        }));
        return new DescribeClientQuotasResponse(all.apply().describe(request.data()));
    }

    public AbstractResponse alter(AlterClientQuotasRequest request, ClientRequestContext source) {
        Map<ClientQuotaEntity, ApiError> results = new LinkedHashMap<>();
        List<Alteration> valid = alterations(request, results);
        if (!valid.isEmpty()) {
            quotas.alter(valid);
        }
        return AlterClientQuotasResponse.fromQuotaEntities(results, 0);
    }

    /** Returns what a request asks to store, and puts the answer for each of its entities into {@code results}. */
    public static List<Alteration> alterations(
            AlterClientQuotasRequest request, Map<ClientQuotaEntity, ApiError> results) {
        List<Alteration> valid = new ArrayList<>();
        for (ClientQuotaAlteration entry : request.entries()) {
            try {
                check(
                        !results.containsKey(entry.entity()),
                        "An entity appears more than once. Only its first entry is applied.");
                valid.add(new Alteration(entity(entry.entity()), rates(entry)));
                results.put(entry.entity(), ApiError.NONE);
            } catch (InvalidRequestException e) {
                results.put(entry.entity(), ApiError.fromThrowable(e));
            }
        }
        valid.removeIf(each -> request.validateOnly() || each.rates().isEmpty());
        return valid;
    }

    private static Map<String, String> entity(ClientQuotaEntity entity) {
        Map<String, String> names = new HashMap<>();
        entity.entries().forEach((type, name) -> {
            check(ClientQuotaEntity.isValidEntityType(type), "The entity type must be user or client-id.");
            check(!"".equals(name), "The entity name is empty. For the default entity, omit the name.");
            names.put(type, name == null ? "" : name);
        });
        check(!names.isEmpty(), "An entity needs a user, a client id, or both.");
        check(
                names.size() == 1 || !names.containsKey(IP),
                "An ip entity cannot be combined with a user or a client id.");
        return names;
    }

    /** Accepts the removal of any other quota, which has nothing to do. */
    private static Map<String, Optional<Long>> rates(ClientQuotaAlteration entry) {
        Set<String> named = new HashSet<>();
        Map<String, Optional<Long>> rates = new HashMap<>();
        for (ClientQuotaAlteration.Op op : entry.ops()) {
            check(named.add(op.key()), "A quota appears more than once for the same entity.");
            if (ClientQuotas.NAMES.contains(op.key())
                    && !entry.entity().entries().containsKey(IP)) {
                rates.put(op.key(), Optional.ofNullable(op.value()).map(rate -> whole(op.key(), rate)));
            } else if (op.value() != null) {
                throw new InvalidRequestException(
                        "Tidemark does not support the quota " + ErrorTextShortener.text(op.key())
                                + " for this entity. It supports producer_byte_rate and consumer_byte_rate,"
                                + " for users and client ids.");
            }
        }
        return rates;
    }

    private static long whole(String quota, double rate) {
        long whole = Math.round(rate);
        check(whole > 0 && Math.abs((double) whole - rate) <= WHOLE_WITHIN, quota + " must be a positive integer.");
        return whole;
    }

    private static void check(boolean isValid, String problem) {
        if (!isValid) {
            throw new InvalidRequestException(problem);
        }
    }
}
