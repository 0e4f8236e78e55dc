package io.tidemark.test;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The class loader that sees only the JDK and the jars inside this one. All servers share it, so that a further start
 * loads no class again.
 */
final class ServerLibraries {
    private static @Nullable ClassLoader loader;

    private ServerLibraries() {}

    static synchronized ClassLoader loader() {
        if (loader == null) {
            // The JDK starts one timer thread for all futures. If the server caused that, the user's callbacks would
            // run with the server's loader.
            CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run)
                    .execute(() -> {});
            loader = new URLClassLoader("tidemark", unpack(), ClassLoader.getPlatformClassLoader());
        }
        return loader;
    }

    /** Returns the class path. Java reads no jar inside a jar, so they become temporary files. */
    private static URL[] unpack() {
        InputStream packed = ServerLibraries.class.getResourceAsStream("server.zip");
        if (packed == null) {
            throw new IllegalStateException("This build of tidemark-test lacks the server. Run Maven's \"package\".");
        }
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(packed))) {
            Path directory = Files.createTempDirectory("tidemark-test-");
            directory.toFile().deleteOnExit();
            List<URL> classPath = new ArrayList<>(List.of(directory.toUri().toURL()));
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    continue;
                }
                Path file = directory.resolve(Path.of(entry.getName()).getFileName());
                file.toFile().deleteOnExit();
                Files.copy(zip, file);
                if (entry.getName().endsWith(".jar")) {
                    classPath.add(file.toUri().toURL());
                }
            }
            return classPath.toArray(URL[]::new);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "Tidemark cannot unpack its libraries. Give -Djava.io.tmpdir a folder with room for 100 MB: " + e,
                    e);
        }
    }
}
