package io.tidemark.api.schemas;

import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.PermissionChecker;
import io.tidemark.registry.subject.Subject;
import io.tidemark.schemas.registry.SchemaDefinition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What a caller may do with subjects. The subjects {@code T-key} and {@code T-value} have the ACLs of the topic T. The
 * methods {@code require...} throw an {@link HttpErrorException} with status 403.
 */
public record SubjectPermissions(PermissionChecker permissions) {
    boolean maySee(String subject) {
        return Subject.topicOf(subject).map(permissions::maySeeTopic).orElse(true);
    }

    public void requireRead(String subject) {
        Subject.topicOf(subject)
                .ifPresent(topic -> permissions.require(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
    }

    /** Other subjects hold shared types, which serializers register for whichever topic they write to. */
    public void requireRegister(String subject) {
        Subject.topicOf(subject)
                .ifPresentOrElse(
                        topic -> permissions.require(AclOperation.WRITE, ResourceType.TOPIC, topic),
                        permissions::requireWriteOnSomeTopic);
    }

    /** Requires the right to read each subject that the schema refers to. */
    public void requireReferences(SchemaDefinition schema) {
        schema.references().forEach(reference -> requireRead(reference.subject()));
    }

    void requireConfigure(String subject) {
        requireOnTopicOrCluster(AclOperation.ALTER_CONFIGS, subject);
    }

    void requireDelete(String subject) {
        requireOnTopicOrCluster(AclOperation.DELETE, subject);
    }

    /** An import takes ids, which all subjects share. */
    void requireImport() {
        requireAlterCluster();
    }

    private void requireOnTopicOrCluster(AclOperation operation, String subject) {
        Subject.topicOf(subject)
                .ifPresentOrElse(
                        topic -> permissions.require(operation, ResourceType.TOPIC, topic), this::requireAlterCluster);
    }

    private void requireAlterCluster() {
        permissions.require(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }
}
