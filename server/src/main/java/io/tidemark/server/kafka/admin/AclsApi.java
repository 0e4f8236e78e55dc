package io.tidemark.server.kafka.admin;

import io.tidemark.cluster.access.AccessValidation;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.server.access.AccessRules;
import io.tidemark.server.access.AclHosts;
import io.tidemark.server.kafka.network.ClientRequestContext;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateAclsResponse;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/** Answers the requests of {@code kafka-acls}. A change is in force on this server before it is answered. */
public final class AclsApi {
    private static final int ACL_BYTES = 250;

    private final AccessRules rules;

    public AclsApi(AccessRules rules) {
        this.rules = rules;
    }

    public AbstractResponse describe(DescribeAclsRequest request, ClientRequestContext source) {
        List<AclBinding> acls = rules.acls(request.filter());
        source.responseSize().add((long) acls.size() * ACL_BYTES);
        return new DescribeAclsResponse(
                new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(acls)),
                request.version());
    }

    /** Stores all valid ACLs in one change, so that no ALLOW rule applies without the DENY rules of its request. */
    public AbstractResponse create(CreateAclsRequest request, ClientRequestContext source) {
        CreateAclsResponseData response = new CreateAclsResponseData();
        List<AclBinding> valid = new ArrayList<>();
        for (AclCreation creation : request.aclCreations()) {
            ApiError error = ApiError.NONE;
            try {
                valid.add(parse(creation));
            } catch (ApiException e) {
                error = ApiError.fromThrowable(e);
            }
            response.results()
                    .add(new AclCreationResult()
                            .setErrorCode(error.error().code())
                            .setErrorMessage(error.message()));
        }
        rules.changeGuarded(source.address(), store -> store.addAcls(valid));
        return new CreateAclsResponse(response);
    }

    private static AclBinding parse(AclCreation creation) {
        AclBinding acl;
        try {
            acl = CreateAclsRequest.aclBinding(creation);
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException("ANY and MATCH are only valid in filters: " + e.getMessage(), e);
        }
        AccessValidation.checkAcl(acl);
        AclHosts.check(acl);
        return acl;
    }

    public AbstractResponse delete(DeleteAclsRequest request, ClientRequestContext source) {
        // Each filter lists all its matches, also those that another filter has.
        for (AclBindingFilter filter : request.filters()) {
            CpuBudget.check("Send fewer filters in one request.");
            source.responseSize().add((long) rules.acls(filter).size() * ACL_BYTES);
        }
        DeleteAclsResponseData response = new DeleteAclsResponseData();
        for (List<AclBinding> removed : rules.removeAcls(source.address(), request.filters())) {
            response.filterResults()
                    .add(new DeleteAclsFilterResult()
                            .setErrorMessage(null)
                            .setMatchingAcls(removed.stream()
                                    .map(acl -> DeleteAclsResponse.matchingAcl(acl, ApiError.NONE))
                                    .toList()));
        }
        return new DeleteAclsResponse(response, request.version());
    }
}
