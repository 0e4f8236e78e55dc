package io.tidemark.wire;

import java.util.List;

/** All users. */
@ResourceKind("UserList")
public record UserList(ListMetadata metadata, List<UserList.User> data) implements ResourceList<UserList.User> {
    /** One user. */
    public record User(String userName) {}
}
