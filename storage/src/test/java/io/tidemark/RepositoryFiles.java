package io.tidemark;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The source files of all modules. */
public final class RepositoryFiles {
    static final Path ROOT = root();

    private RepositoryFiles() {}

    /** Returns the text of each Java file of the modules, by its path in the repository. */
    public static Map<String, String> java() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Path module : modules()) {
            try (Stream<Path> files = Files.walk(module.resolve("src"))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    sources.put(pathOf(file), Files.readString(file));
                }
            }
        }
        return sources;
    }

    /** Works like {@link #java}, but also returns the stand-alone programs that scripts compile. */
    static Map<String, String> javaWithPrograms() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        addJavaBelow(ROOT, sources);
        return sources;
    }

    private static void addJavaBelow(Path folder, Map<String, String> sources) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                boolean isGenerated = name.startsWith(".") || name.equals("target") || name.equals("node_modules");
                if (isGenerated) {
                    continue;
                }
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    addJavaBelow(entry, sources);
                } else if (name.endsWith(".java")) {
                    sources.put(pathOf(entry), Files.readString(entry));
                }
            }
        }
    }

    private static String pathOf(Path file) {
        return ROOT.relativize(file).toString().replace('\\', '/');
    }

    private static List<Path> modules() throws IOException {
        try (Stream<Path> folders = Files.list(ROOT)) {
            return Stream.concat(folders, Stream.of(ROOT.resolve("clients/java")))
                    .filter(folder -> Files.isDirectory(folder.resolve("src")))
                    .toList();
        }
    }

    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("mvnw")) ? here : here.resolve("..").normalize();
    }
}
