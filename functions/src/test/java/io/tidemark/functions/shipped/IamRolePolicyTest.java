package io.tidemark.functions.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.functions.http.StrictJsonMapper;
import io.tidemark.functions.shipped.IamActionInterceptor.Action;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IamRolePolicyTest {
    private static final Action GET_ITEM = new Action("dynamodb:GetItem", "table/log");
    private static final Action GET_OBJECT = new Action("s3:GetObject", "log/data/1/a");

    private final IamRolePolicy policy = IamRolePolicy.read(StrictJsonMapper.read("""
        {"Statement":[
          {"Effect":"Allow","Action":["dynamodb:GetItem"],"Resource":["arn:aws:dynamodb:eu-central-1:1:table/log"]},
          {"Effect":"Allow","Action":["s3:GetObject"],"Resource":["arn:aws:s3:::log/data/*"]}]}
        """));

    @Test
    void noDifferenceIsReportedIfAwsCallsMatchIamPermissions() {
        assertThat(policy.denied(Set.of(GET_ITEM, GET_OBJECT))).isEmpty();
        assertThat(policy.unused(Set.of(GET_ITEM, GET_OBJECT))).isEmpty();
    }

    @Test
    void awsCallWithoutMatchingIamPermissionIsReported() {
        Action otherAction = new Action("dynamodb:PutItem", "table/log");
        Action otherTable = new Action("dynamodb:GetItem", "table/log2");
        Action otherPrefix = new Action("s3:GetObject", "log/segments/a");
        assertThat(policy.denied(Set.of(GET_ITEM, otherAction, otherTable, otherPrefix)))
                .containsExactlyInAnyOrder(otherAction, otherTable, otherPrefix);
    }

    @Test
    void unusedIamPermissionIsReported() {
        assertThat(policy.unused(Set.of(GET_ITEM))).containsExactly(new Action("s3:GetObject", "log/data/*"));
    }
}
