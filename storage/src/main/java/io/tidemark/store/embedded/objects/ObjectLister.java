package io.tidemark.store.embedded.objects;

import io.tidemark.store.StoredObject;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Lists stored objects, sorted by key. */
final class ObjectLister {
    private final String prefix;
    private final String after;
    private final int limit;
    private final List<StoredObject> found = new ArrayList<>();

    ObjectLister(String prefix, String after, int limit) {
        this.prefix = prefix;
        this.after = after;
        this.limit = limit;
    }

    /** Lists the objects of an in-memory store whose keys have the requested prefix, up to the limit. */
    <T> List<StoredObject> of(NavigableMap<String, T> objects, ToLongFunction<T> sizeBytes) {
        boolean startsAfter = after.compareTo(prefix) >= 0;
        return objects.tailMap(startsAfter ? after : prefix, !startsAfter).entrySet().stream()
                .takeWhile(object -> object.getKey().startsWith(prefix))
                .limit(limit)
                .map(object -> new StoredObject(object.getKey(), sizeBytes.applyAsLong(object.getValue())))
                .toList();
    }

    /** Lists the files under {@code root} as objects. Skips subdirectories that cannot contain matching keys. */
    List<StoredObject> of(Path root) throws IOException {
        walk(root, "");
        return List.copyOf(found);
    }

    private void walk(Path directory, String base) throws IOException {
        for (Map.Entry<String, Long> entry : children(directory, base).entrySet()) {
            String key = entry.getKey();
            if (found.size() == limit) {
                return;
            }
            if (key.endsWith("/")) {
                if (mayContainMatches(key)) {
                    walk(directory.resolve(key.substring(base.length(), key.length() - 1)), key);
                }
            } else if (key.startsWith(prefix) && key.compareTo(after) > 0) {
                found.add(new StoredObject(key, entry.getValue()));
            }
        }
    }

    private boolean mayContainMatches(String directoryName) {
        boolean hasPrefix = directoryName.startsWith(prefix) || prefix.startsWith(directoryName);
        return hasPrefix && (directoryName.compareTo(after) > 0 || after.startsWith(directoryName));
    }

    /**
     * Returns the files and subdirectories of a directory with their sizes, sorted by name. Subdirectory names get a
     * trailing slash, so that the order matches the order of object keys.
     */
    private static Map<String, Long> children(Path directory, String base) throws IOException {
        Map<String, Long> children = new TreeMap<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
            for (Path child : stream) {
                String name = base + child.getFileName();
                attributes(child).ifPresent(file -> children.put(file.isDirectory() ? name + "/" : name, file.size()));
            }
        } catch (NoSuchFileException | NotDirectoryException _) {
            // another thread has deleted the directory meanwhile, because it was empty
            return Map.of();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return children;
    }

    private static Optional<BasicFileAttributes> attributes(Path file) throws IOException {
        try {
            return Optional.of(Files.readAttributes(file, BasicFileAttributes.class));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }
}
