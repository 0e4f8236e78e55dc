package io.tidemark.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** Reads PEM files as people save them: also in UTF-16, with a byte order mark, on one line, or with other text. */
public final class Pem {
    private static final int MAX_FILE_BYTES = 1 << 20;

    private Pem() {}

    public static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            // PEM is ASCII, so without the zero bytes a file in UTF-16 reads like any other.
            return new String(in.readNBytes(MAX_FILE_BYTES), ISO_8859_1).replace("\0", "");
        }
    }

    /** Returns the certificates in their order. Throws if one of them is damaged. */
    public static List<X509Certificate> certificates(String text) throws CertificateException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (byte[] der : blocks(text, "CERTIFICATE")) {
                certificates.add((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
            }
        } catch (IllegalArgumentException e) {
            throw new CertificateException("a certificate is not in base64", e);
        }
        return List.copyOf(certificates);
    }

    /** Returns the content of each block that has this label, such as {@code PRIVATE KEY}. */
    public static List<byte[]> blocks(String text, String label) {
        return Pattern.compile("-----BEGIN " + label + "-----([^-]*)-----END " + label + "-----")
                .matcher(text)
                .results()
                .map(block -> Base64.getMimeDecoder().decode(block.group(1)))
                .toList();
    }
}
