package io.tidemark.api.invocation;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** What one caller may do, in the terms of Kafka's ACLs. Checks read only memory. */
public interface Permissions {
    /** The permissions of everybody where there are no logins. */
    Permissions ALL = uniform(true);

    Permissions NONE = uniform(false);

    /**
     * Returns whether the caller may do what it has asked for. A denial is logged and counted.
     *
     * @param name the name of the resource; {@code Resource.CLUSTER_NAME} for the cluster
     */
    boolean allows(AclOperation operation, ResourceType type, String name);

    /** Like {@link #allows}, but a denial is no event. This is for filtering lists, and for trying one of two rules. */
    boolean allowsQuietly(AclOperation operation, ResourceType type, String name);

    /** Returns whether the caller may do this to at least one resource of the type. A denial is no event. */
    boolean allowsAny(AclOperation operation, ResourceType type);

    private static Permissions uniform(boolean isAllowed) {
        return new Permissions() {
            @Override
            public boolean allows(AclOperation operation, ResourceType type, String name) {
                return isAllowed;
            }

            @Override
            public boolean allowsQuietly(AclOperation operation, ResourceType type, String name) {
                return isAllowed;
            }

            @Override
            public boolean allowsAny(AclOperation operation, ResourceType type) {
                return isAllowed;
            }
        };
    }
}
