package io.tidemark.cli.access;

import java.util.List;
import org.apache.kafka.common.acl.AclBinding;

/** What the commands do with users and ACLs, wherever these are. Each change can be repeated. */
interface UsersAndAcls {
    /** Returns the names in their order. */
    List<String> users();

    void putUser(String name, String password);

    /** Also removes the user's ACLs. */
    void removeUser(String name);

    List<AclBinding> acls();

    void addAcls(List<AclBinding> acls);

    void removeAcls(List<AclBinding> acls);
}
