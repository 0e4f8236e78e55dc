package io.tidemark.store.aws;

import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.Collections;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets TLS and signatures use the processor's instructions for AES-GCM and SHA-2. Java has them only in its full compiler,
 * which Lambda turns off. The code is that of Amazon Corretto Crypto Provider.
 *
 * <p>Java sees only algorithms that need no random numbers. The library's generator has a state, which all copies of a
 * snapshot could share. So keys, random numbers and the rules for certificates stay Java's own.
 */
public final class NativeCipher extends Provider {
    private static final long serialVersionUID = 1L;
    private static final String PACKAGE = "com.amazon.corretto.crypto.provider.";
    private static final Set<String> ALGORITHMS =
            Set.of("AES/GCM/NOPADDING", "SHA-256", "SHA-384", "HMACSHA256", "HMACSHA384");
    private static final Map<String, String> JARS =
            Map.of("Linux amd64", "linux-x86_64", "Linux aarch64", "linux-aarch_64");
    private static final Logger LOG = LoggerFactory.getLogger(NativeCipher.class);
    private static final String NAME = "TidemarkNativeCipher";

    private final Provider library;

    private NativeCipher(Provider library) {
        super(NAME, library.getVersionStr(), library.getInfo());
        this.library = library;
    }

    /** Makes this process use the library. If it does not load or fails its own tests, warns and changes nothing. */
    public static synchronized void install() {
        if (Security.getProvider(NAME) != null) {
            return;
        }
        try {
            Security.insertProviderAt(load(System.getProperty("os.name") + " " + System.getProperty("os.arch")), 1);
        } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError e) {
            Throwable reason =
                    Stream.iterate(e, Objects::nonNull, Throwable::getCause).reduce(e, (_, inner) -> inner);
            LOG.warn(
                    "the native cipher cannot be loaded, so large reads and writes are slower, reason={}",
                    reason.toString());
        }
    }

    private static Provider load(String system) throws IOException, ReflectiveOperationException {
        // The jars of both architectures have the same names inside, so the right one needs a loader of its own.
        ClassLoader loader = new URLClassLoader(new URL[] {jarFor(system)}, ClassLoader.getPlatformClassLoader());
        // The library unpacks itself, and leaves its file behind if it cannot load it.
        Path unpacked = Files.createTempDirectory("tidemark-cipher");
        try {
            System.setProperty(PACKAGE + "tmpdir", unpacked.toString());
            Class<?> type = loader.loadClass(PACKAGE + "AmazonCorrettoCryptoProvider");
            Provider library = (Provider) type.getField("INSTANCE").get(null);
            type.getMethod("assertHealthy").invoke(library);
            return new NativeCipher(library);
        } finally {
            try (Stream<Path> files = Files.walk(unpacked)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static URL jarFor(String system) throws IOException {
        String inEachJar = PACKAGE.replace('.', '/') + "version.properties";
        for (URL found : Collections.list(NativeCipher.class.getClassLoader().getResources(inEachJar))) {
            if (found.openConnection() instanceof JarURLConnection jar
                    && jar.getJarFileURL().getPath().endsWith("-" + JARS.getOrDefault(system, "none") + ".jar")) {
                return jar.getJarFileURL();
            }
        }
        throw new IOException("the package has no library for " + system);
    }

    @Override
    public @Nullable Service getService(String type, String algorithm) {
        return ALGORITHMS.contains(algorithm.toUpperCase(Locale.ROOT)) ? library.getService(type, algorithm) : null;
    }
}
