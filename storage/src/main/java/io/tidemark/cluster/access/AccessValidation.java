package io.tidemark.cluster.access;

import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Says which users and ACLs can be stored. Each check throws the exception that a Kafka broker would answer with. */
public final class AccessValidation {
    /** SCRAM carries only ASCII. HTTP Basic ends the name at a colon, and names with one are kept for tokens. */
    private static final Pattern USER_NAME = Pattern.compile("[!-~&&[^:]]{1,255}");

    private static final Pattern PASSWORD = Pattern.compile("\\P{Cc}{1,1024}");

    private static final int MAX_ACL_FIELD_CHARS = 2_048;

    private AccessValidation() {}

    public static void checkUserName(String name) {
        if (!USER_NAME.matcher(name).matches()) {
            throw new UnacceptableCredentialException(
                    "a user name must have 1 to 255 ASCII characters, and no spaces or colons");
        }
        if (name.equals("*") || name.equals(KafkaPrincipal.ANONYMOUS.getName())) {
            throw new UnacceptableCredentialException("the name " + name + " is reserved; choose another one");
        }
    }

    /** PLAIN and HTTP Basic cannot carry control characters. */
    public static void checkPassword(String password) {
        if (!PASSWORD.matcher(password).matches()) {
            throw new UnacceptableCredentialException(
                    "a password must be one line of 1 to 1024 characters, without control characters");
        }
    }

    public static void checkUser(String name, ScramCredential credential) {
        checkUserName(name);
        ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_512;
        if (credential.iterations() < mechanism.minIterations()) {
            throw new UnacceptableCredentialException("Too few iterations: use at least " + mechanism.minIterations());
        }
        if (credential.iterations() > mechanism.maxIterations()) {
            throw new UnacceptableCredentialException("Too many iterations: use at most " + mechanism.maxIterations());
        }
        if (credential.salt().length == 0 || credential.salt().length > 1_024) {
            throw new UnacceptableCredentialException("the salt must have 1 to 1024 bytes");
        }
    }

    public static void checkAcl(AclBinding acl) {
        if (acl.isUnknown()) {
            throw new InvalidRequestException("an ACL has an unknown resource type, pattern type or operation");
        }
        String name = acl.pattern().name();
        if (name.isEmpty()) {
            throw new InvalidRequestException("the resource name of an ACL must not be empty; * means all names");
        }
        if (acl.pattern().resourceType() == ResourceType.CLUSTER && !name.equals(Resource.CLUSTER_NAME)) {
            throw new InvalidRequestException("the resource name of a cluster ACL must be " + Resource.CLUSTER_NAME);
        }
        String principal = acl.entry().principal();
        if (principal.indexOf(':') < 0) {
            throw new InvalidRequestException("the principal of an ACL must look like User:NAME");
        }
        if (Math.max(
                        name.length(),
                        Math.max(principal.length(), acl.entry().host().length()))
                > MAX_ACL_FIELD_CHARS) {
            throw new InvalidRequestException("the resource name, principal and host of an ACL can each have at most "
                    + MAX_ACL_FIELD_CHARS + " characters");
        }
    }
}
