package io.tidemark.wire;

import java.util.List;

/** All ACLs. */
@ResourceKind("KafkaAclList")
public record AclList(ListMetadata metadata, List<AclRule> data) implements ResourceList<AclRule> {}
