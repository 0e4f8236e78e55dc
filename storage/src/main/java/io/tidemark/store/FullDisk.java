package io.tidemark.store;

/** Tells whether new records wait for space. Work that frees space then does not wait for its usual time. */
public final class FullDisk {
    private FullDisk() {}

    public static boolean blocks(ObjectStore objects) {
        try {
            objects.checkFreeSpace();
            return false;
        } catch (StoreUnavailableException _) {
            return true;
        }
    }
}
