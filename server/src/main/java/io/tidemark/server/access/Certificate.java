package io.tidemark.server.access;

import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * A server's certificate with the key that belongs to it.
 *
 * @param chain the server's own certificate, followed by those of its issuers
 */
public record Certificate(List<X509Certificate> chain, PrivateKey key) {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    public String chainPem() {
        StringBuilder pem = new StringBuilder();
        try {
            for (X509Certificate certificate : chain) {
                pem.append(pem("CERTIFICATE", certificate.getEncoded()));
            }
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was decoded can be encoded", e);
        }
        return pem.toString();
    }

    /** Returns the key as PKCS#8. */
    public String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    private static String pem(String label, byte[] der) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
    }

    public Instant expiry() {
        return chain.get(0).getNotAfter().toInstant();
    }

    /** Returns the earliest expiry in the chain. An issuer's certificate can expire before the server's own. */
    Instant chainExpiry() {
        return chain.stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns the host names and addresses that the certificate is for. */
    List<String> names() {
        X509Certificate own = chain.get(0);
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> alternatives = Objects.requireNonNullElse(own.getSubjectAlternativeNames(), List.of());
            alternatives.stream()
                    .filter(name -> name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS))
                    .forEach(name -> names.add(name.get(1).toString()));
            if (names.isEmpty()) {
                new LdapName(own.getSubjectX500Principal().getName())
                        .getRdns().stream()
                                .filter(part -> part.getType().equals("CN"))
                                .forEach(part -> names.add(part.getValue().toString()));
            }
        } catch (CertificateParsingException | InvalidNameException _) {
            return List.of();
        }
        return names;
    }

    /** Returns whether a client that connects to this host name or address accepts the certificate's names. */
    boolean isFor(String host) {
        String wildcard = "*" + host.substring(Math.max(0, host.indexOf('.')));
        return names().stream().anyMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
    }

    /** Returns the first of these hosts that the certificate is for, or else one of its own names. */
    public Optional<String> hostFor(List<String> preferred) {
        return Stream.concat(preferred.stream(), names().stream().filter(name -> !name.startsWith("*")))
                .filter(this::isFor)
                .findFirst();
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return "certificate for " + String.join(", ", names());
    }
}
