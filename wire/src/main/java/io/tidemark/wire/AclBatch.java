package io.tidemark.wire;

import java.util.List;

/** The ACLs to create or delete. */
public record AclBatch(@MaxItems(AclBatch.MAX_ACLS) List<AclRule> data) implements Request {
    /** Each ACL is one write, and they must all fit into the time of a request. */
    public static final int MAX_ACLS = 500;
}
