package io.tidemark.store;

/** A write that changes nothing. A process sends it to load the classes that real writes need. */
public final class RejectedUpdate {
    private static final AttributePath ATTRIBUTE = AttributePath.of("a");

    private RejectedUpdate() {}

    /** Sends an update whose condition fails, because there is no item with this key. */
    public static void send(ItemStore items, ItemKey missing) {
        items.update(
                missing,
                ItemUpdate.builder()
                        .when(ItemCondition.atMost(ATTRIBUTE, 0))
                        .set(ATTRIBUTE, ItemValue.of(1))
                        .build());
    }
}
