package io.tidemark.store;

import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Stores objects, like an S3 bucket. An object is a sequence of bytes that is written once and never changed.
 * Thread-safe.
 *
 * <p>Readers see a whole object or nothing. After {@link #putIfAbsent} or {@link ObjectWriter#commitIfAbsent} has
 * returned, all later calls see the object. An item in the {@link ItemStore} can safely refer to the object: a crash
 * cannot keep the item and lose the object. A local store may delay the object's fsync, but finishes it before the next
 * item write is acknowledged.
 *
 * <p>A key is a path such as {@code data/0f/name.log}. It consists of names with one {@code /} between them. A name has
 * letters, digits, {@code .}, {@code _} and {@code -}. If {@code a/b} is a key, {@code a} must not be a key, because a
 * file system cannot have a file and a directory with the same name.
 *
 * <p>Every method throws {@link StoreUnavailableException} if the store cannot be reached or fails. It throws {@link
 * IllegalArgumentException} if an argument is not valid.
 */
public interface ObjectStore {
    /** Maximum length of an object's key. S3 has the same limit. */
    int MAX_KEY_LENGTH = 1024;

    /**
     * Maximum length of each path element of a key. On a local disk, the elements become file names, and most file
     * systems have this limit.
     */
    int MAX_NAME_LENGTH = 255;

    /** Maximum number of objects that one call of {@link #list} can return. */
    int MAX_LISTED = 1_000;

    /**
     * Pattern of a valid object key. A path element of the key must not consist of dots only. On a local disk, the key
     * becomes a file path, and ".." could lead out of the data directory.
     */
    Pattern KEY = Pattern.compile("NAME(/NAME)*".replace("NAME", "(?!\\.+(/|$))[A-Za-z0-9._-]+"));

    /**
     * Creates an object, if no object with this key exists. If several callers do this at the same time, exactly one of
     * them creates the object.
     *
     * @return true if this call has created the object; false if another object with this key exists, which stays
     *     unchanged
     */
    boolean putIfAbsent(String key, Bytes content);

    /**
     * Starts to write an object in parts. The object can be larger than the memory of the process. Readers see it only
     * after {@link ObjectWriter#commitIfAbsent}.
     */
    ObjectWriter write(String key);

    /**
     * Reads a part of an object. Returns fewer bytes if the object ends earlier, and no bytes if {@code position} is at
     * or after its end.
     *
     * @param position the first byte to read; the object begins at 0
     * @param length the number of bytes to read, at least 1
     * @return empty if the object does not exist
     */
    Optional<Bytes> get(String key, long position, int length);

    /**
     * Reads a part of an object into a buffer, until the buffer is full or the object ends. Advances the position of
     * the buffer. A store that can do this without an extra copy overrides this method.
     *
     * @param position the first byte to read; the object begins at 0
     * @param target must have space for at least 1 byte
     * @return false if the object does not exist
     */
    default boolean readInto(String key, long position, ByteBuffer target) {
        Optional<Bytes> content = get(key, position, target.remaining());
        content.ifPresent(bytes -> target.put(bytes.asByteBuffer()));
        return content.isPresent();
    }

    /**
     * Reads parts of several objects, as {@link #get} does. A store that can read them in parallel or with fewer
     * requests overrides this method.
     *
     * @return one result for each range, in the same order
     */
    default List<Optional<Bytes>> getAll(List<ObjectRange> ranges) {
        List<Optional<Bytes>> contents = new ArrayList<>(ranges.size());
        for (ObjectRange range : ranges) {
            contents.add(get(range.key(), range.position(), range.length()));
        }
        return contents;
    }

    /**
     * Returns whether the objects are on this machine. Local reads and writes are too fast to be worth parallelizing.
     */
    default boolean isLocal() {
        return false;
    }

    /**
     * Returns the name of the S3 bucket, if there is one. The name tells a bucket from a copy with the same objects.
     */
    default Optional<String> bucketName() {
        return Optional.empty();
    }

    /**
     * Checks whether there is space for new records. Only local stores do this.
     *
     * @throws StoreUnavailableException if the disk is almost full
     */
    default void checkFreeSpace() {}

    /**
     * Returns a message for users that explains why a required object is missing, and what they can do. Returns empty
     * if the store cannot tell whether the object is permanently lost.
     */
    default Optional<String> describeLoss(String key) {
        return Optional.empty();
    }

    /**
     * Lists the objects whose key begins with {@code prefix}, sorted by key.
     *
     * @param after the list contains only keys that come after this string. If it is empty, the list begins with the
     *     first object.
     * @param limit maximum number of objects to return, 1 to {@link #MAX_LISTED}
     */
    List<StoredObject> list(String prefix, String after, int limit);

    /**
     * Deletes the objects with these keys. Ignores keys that do not exist. If the call fails, some of the objects may
     * be deleted already.
     */
    void delete(List<String> keys);

    /**
     * Returns the key if it is a valid object key, and throws an exception if not. Every object store calls this for
     * the keys that it gets.
     */
    static String checkKey(String key) {
        if (key.length() > MAX_KEY_LENGTH || !KEY.matcher(key).matches()) {
            throw new IllegalArgumentException("not a valid object key: '" + key + "'");
        }
        if (key.length() <= MAX_NAME_LENGTH) {
            return key;
        }
        for (String name : key.split("/", -1)) {
            if (name.length() > MAX_NAME_LENGTH) {
                throw new IllegalArgumentException(
                        "a name in object key '" + key + "' is longer than " + MAX_NAME_LENGTH);
            }
        }
        return key;
    }

    /**
     * Checks the arguments of {@link #get}, and throws an exception if they are not valid. Every object store calls
     * this first.
     */
    static void checkRange(long position, int length) {
        if (position < 0 || length < 1) {
            throw new IllegalArgumentException("cannot read " + length + " bytes from position " + position);
        }
    }

    /**
     * Checks the limit that a caller passes to {@link #list}, and throws an exception if it is not valid. Every object
     * store calls this first.
     */
    static void checkLimit(int limit) {
        if (limit < 1 || limit > MAX_LISTED) {
            throw new IllegalArgumentException("a listing needs a limit from 1 to " + MAX_LISTED + ", not " + limit);
        }
    }
}
