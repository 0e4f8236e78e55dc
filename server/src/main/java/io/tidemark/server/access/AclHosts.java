package io.tidemark.server.access;

import io.netty.util.NetUtil;
import io.tidemark.api.http.ErrorTextShortener;
import java.net.InetAddress;
import java.util.Optional;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Checks the host of an ACL. Kafka's authorizer compares it as text with the client's address, as Java spells that. */
public final class AclHosts {
    static final String ANY = "*";

    private AclHosts() {}

    /** @throws InvalidRequestException if no client can match the ACL's host */
    public static void check(AclBinding acl) {
        String host = acl.entry().host();
        if (!canMatch(host)) {
            throw new InvalidRequestException(
                    "the host \"" + ErrorTextShortener.text(host) + "\" of an ACL would never match. "
                            + spelled(host)
                                    .filter(AclHosts::canMatch)
                                    .map(right -> "Write it as " + right)
                                    .orElse("Specify one IP address, or * for all hosts."
                                            + " Host names and address ranges are not supported"));
        }
    }

    private static boolean canMatch(String host) {
        return host.equals(ANY)
                || parse(host)
                        .filter(address -> address.getHostAddress().equals(host)
                                && !address.isAnyLocalAddress()
                                && !address.isMulticastAddress())
                        .isPresent();
    }

    /** Returns an IP address as an ACL must spell it; empty for any other text. Looks up no name. */
    public static Optional<String> spelled(String address) {
        return parse(address).map(InetAddress::getHostAddress);
    }

    private static Optional<InetAddress> parse(String address) {
        return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(address));
    }
}
