package io.tidemark.cli.access;

import io.tidemark.cli.access.AccessTarget.Use;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Listing;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.server.access.AclJson;
import io.tidemark.server.access.TokenValidator;
import io.tidemark.topic.NearestName;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclBinding;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code tidemark acls}. */
@Command(
        name = "acls",
        description = "list, add and remove ACLs, which define each user's permissions",
        addMethodSubcommands = false,
        footer = {
            AccessTarget.HELP,
            "",
            "  tidemark acls add shop --allow write --topic 'orders-*'",
            "  tidemark acls add billing --allow read --topic orders --group billing",
            "  tidemark acls remove billing --topic orders"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class AclsCommand implements Runnable {
    private static final String USER = "a user name, jwt:SUBJECT for tokens, or '*' for all authenticated users";

    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions storage;

    @Mixin
    Listing listing;

    @Mixin
    ConnectionOptions connection;

    @Override
    public void run() {
        list(Optional.empty(), new AclOptions());
    }

    @Command(description = "list the ACLs that match all given arguments (default)")
    void list(
            @Parameters(paramLabel = "USER", arity = "0..1", description = USER) Optional<String> user,
            @Mixin AclOptions options) {
        AclSelection selection = AclSelection.of(user, options);
        new AccessTarget(storage, connection)
                .run(
                        Use.READ,
                        access -> print(access.acls().stream()
                                .filter(selection::matches)
                                .toList()));
    }

    @Command(description = "allow or deny operations for a user, and show the new ACLs")
    void add(@Parameters(paramLabel = "USER", description = USER) String user, @Mixin AclOptions options) {
        AclSelection selection = AclSelection.of(Optional.of(user), options);
        List<AclBinding> acls = selection.toAdd();
        String name = selection.principal().orElseThrow().substring(AclSelection.PRINCIPAL_PREFIX.length());
        new AccessTarget(storage, connection).run(Use.CREATE, access -> {
            if (!name.equals("*")
                    && !name.startsWith(TokenValidator.USER_PREFIX)
                    && !access.users().contains(name)) {
                String hint = NearestName.hint(name, access.users());
                spec.commandLine()
                        .getErr()
                        .println(Terminal.safe(
                                "tidemark: there is no user " + name + " yet" + (hint.isEmpty() ? "" : "." + hint)));
            }
            access.addAcls(acls);
            print(acls);
            if (access instanceof ServedUsersAndAcls served) {
                options.topics.forEach(
                        topic -> warnOfSlip("topic", topic, served.api().hints()::newTopic));
                options.groups.forEach(
                        group -> warnOfSlip("group", group, served.api().hints()::group));
            }
        });
    }

    private void warnOfSlip(String kind, String name, UnaryOperator<String> hints) {
        String hint = name.endsWith("*") ? "" : hints.apply(name);
        if (!hint.isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println(Terminal.safe("tidemark: there is no " + kind + " " + name + " yet." + hint));
        }
    }

    @Command(description = "remove a user's ACLs that match all given options, and show them")
    void remove(@Parameters(paramLabel = "USER", description = USER) String user, @Mixin AclOptions options) {
        AclSelection selection = AclSelection.of(Optional.of(user), options);
        new AccessTarget(storage, connection).run(Use.CHANGE, access -> {
            List<AclBinding> acls =
                    access.acls().stream().filter(selection::matches).toList();
            if (acls.isEmpty()) {
                throw new CommandFailure(
                        "No ACL matches, so nothing was removed. Run `tidemark acls list` to see all ACLs.");
            }
            access.removeAcls(acls);
            print(acls);
        });
    }

    private void print(List<AclBinding> acls) {
        listing.print(
                AclJson.write(acls),
                "principal",
                "permission",
                "operation",
                "resource_type",
                "resource_name",
                "pattern_type",
                "host");
    }
}
