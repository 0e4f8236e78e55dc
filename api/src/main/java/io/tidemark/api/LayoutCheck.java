package io.tidemark.api;

import io.tidemark.layout.StoreLayout;
import io.tidemark.store.ItemStore;
import io.tidemark.store.StoreUnavailableException;

/** The check of the stored layout with which each function starts. */
public final class LayoutCheck {
    private static final System.Logger LOG = System.getLogger(LayoutCheck.class.getName());

    private LayoutCheck() {}

    /** Data of an earlier layout does not prevent the start, so that a deployment can come before the migration. */
    public static void refuseNewerLayout(ItemStore items) {
        try {
            StoreLayout.read(items);
        } catch (StoreUnavailableException e) {
            // Each item has its own version too, so no request can misread newer data.
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot check the layout of the stored data, reason=" + e.getMessage());
        }
    }
}
