package io.tidemark.cli.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.cli.access.AccessTarget.Use;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.cluster.access.AccessValidation;
import io.tidemark.server.access.Admins;
import io.tidemark.topic.NearestName;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code tidemark users}. */
@Command(
        name = "users",
        description = "list, add and remove the users who can log in to a server",
        addMethodSubcommands = false,
        footer = {
            AccessTarget.HELP,
            "",
            "  tidemark users add admin --admin --data ./data",
            "  tidemark users add billing --user admin --ca ca.pem < password.txt"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UsersCommand implements Runnable {
    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions storage;

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    @Command(name = "list", description = "list the users (default)")
    public void run() {
        new AccessTarget(storage, connection).run(Use.READ, access -> {
            Set<AclBinding> acls = Set.copyOf(access.acls());
            listing.printTrees(
                    access.users().stream()
                            .map(name -> JsonNodeFactory.instance
                                    .objectNode()
                                    .put("user_name", name)
                                    .put("is_admin", acls.containsAll(Admins.aclsOf(name))))
                            .toList(),
                    "user_name",
                    "is_admin");
        });
    }

    @Command(
            description =
                    "add a user, or change a user's password. The password is read from a prompt or from standard input")
    void add(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Parameters(index = "1..*", hidden = true) @Nullable List<String> more,
            @Option(names = "--admin", description = "also add ACLs that allow everything") boolean isAdmin) {
        if (more != null) {
            throw new CommandFailure("Specify only the user name. The password is read from a prompt or from standard"
                    + " input, because other users can see a command's arguments.");
        }
        new AccessTarget(storage, connection).run(Use.CREATE, access -> {
            AccessValidation.checkUserName(name);
            boolean exists = access.users().contains(name);
            String password = NewPassword.of(name);
            AccessValidation.checkPassword(password);
            // Read them first: a new password can end the login of this command.
            List<String> denials = isAdmin ? Admins.rulesAgainst(name, access.acls()) : List.of();
            if (isAdmin) {
                access.addAcls(Admins.aclsOf(name));
            }
            access.putUser(name, password);
            listing.say((exists ? "Changed the password of " : "Added the user ")
                    + name
                    + (isAdmin && denials.isEmpty() ? ", with all permissions." : "."));
            denials.forEach(this::warnOf);
        });
    }

    private void warnOf(String rule) {
        spec.commandLine()
                .getErr()
                .println("tidemark: the ACL " + Terminal.safe(rule)
                        + " also applies to this admin. Use `tidemark acls remove` to remove it.");
    }

    @Command(
            description = "remove a user and the user's ACLs. Servers close the user's connections."
                    + " Subscriptions are kept")
    void remove(@Parameters(paramLabel = "NAME") String name) {
        new AccessTarget(storage, connection).run(Use.CHANGE, access -> {
            List<AclBinding> acls = access.acls().stream()
                    .filter(AclSelection.of(name)::matches)
                    .toList();
            if (acls.isEmpty() && !access.users().contains(name)) {
                throw new CommandFailure("There is no user " + name + "." + NearestName.hint(name, access.users())
                        + " `tidemark users list` shows the users.");
            }
            access.removeUser(name);
            listing.say("Removed the user " + name + " and " + AclSelection.count(acls) + ".");
        });
    }
}
