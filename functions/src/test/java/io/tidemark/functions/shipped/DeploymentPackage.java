package io.tidemark.functions.shipped;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;

/**
 * The unpacked Lambda deployment package, and the AWS runtime interface client. That client is the program that starts
 * a Java handler on Lambda and passes events to it.
 *
 * @param root the directory of the unpacked package
 * @param clientJars the class path of the client
 * @param clientLibrary the client's native library. It is unpacked in advance, so that several processes do not write
 *     the same file at once.
 */
record DeploymentPackage(Path root, String clientJars, Path clientLibrary) {

    /**
     * Unpacks the deployment package into a new directory, which is deleted when this process ends. Tests run side by
     * side, so no two of them share a file.
     *
     * @param target the build directory of the module {@code functions}
     */
    static DeploymentPackage unpack(Path target) throws IOException {
        return unpack(target, target.resolve("function.zip"));
    }

    /** Unpacks any package, such as that of an earlier release. */
    static DeploymentPackage unpack(Path target, Path file) throws IOException {
        Path folder = Files.createTempDirectory(target, "unpacked");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(folder)));
        Path root = folder.resolve("task");
        try (InputStream zip = Files.newInputStream(file);
                ZipInputStream entries = new ZipInputStream(zip)) {
            for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                if (!entry.isDirectory()) {
                    copy(entries, root.resolve(entry.getName()));
                }
            }
        }
        List<Path> jars = jars(target.resolve("runtime-interface"));
        Path library = folder.resolve("client.so");
        for (Path jar : jars) {
            unpackLibrary(jar, library);
        }
        return new DeploymentPackage(
                root.toAbsolutePath(),
                jars.stream()
                        .map(jar -> jar.toAbsolutePath().toString())
                        .collect(Collectors.joining(System.getProperty("path.separator"))),
                library.toAbsolutePath());
    }

    private static void delete(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> jars(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    private static void unpackLibrary(Path jar, Path library) throws IOException {
        String processor = System.getProperty(
                "function.processor", System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64");
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            ZipEntry entry = zip.getEntry("jni/libaws-lambda-jni.linux-" + processor + ".so");
            if (entry != null) {
                try (InputStream content = zip.getInputStream(entry)) {
                    copy(content, library);
                }
            }
        }
    }

    private static void copy(InputStream content, Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.copy(content, file, StandardCopyOption.REPLACE_EXISTING);
    }
}
