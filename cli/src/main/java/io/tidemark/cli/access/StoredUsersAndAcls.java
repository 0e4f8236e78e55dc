package io.tidemark.cli.access;

import io.tidemark.cluster.access.AccessStore;
import io.tidemark.server.access.Scram;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;

/** The users and ACLs in a data directory or a table. Needs no login. */
record StoredUsersAndAcls(AccessStore store) implements UsersAndAcls {
    @Override
    public List<String> users() {
        return List.copyOf(store.load().users().keySet());
    }

    @Override
    public void putUser(String name, String password) {
        store.putUser(name, Scram.credentialOf(password));
    }

    @Override
    public void removeUser(String name) {
        store.removeUserWithAcls(name);
    }

    @Override
    public List<AclBinding> acls() {
        return store.load().acls();
    }

    @Override
    public void addAcls(List<AclBinding> acls) {
        store.addAcls(acls);
    }

    @Override
    public void removeAcls(List<AclBinding> acls) {
        store.removeAcls(acls);
    }
}
