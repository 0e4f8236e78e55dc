package io.tidemark.cli.client;

import io.tidemark.client.page.Page;
import io.tidemark.client.transport.HttpTransport;
import java.util.Optional;

/** Loads the libraries of {@link ApiClient} in another thread. That takes as long as reading the arguments. */
public final class ClientPreloader {
    private ClientPreloader() {}

    public static void start() {
        Thread thread = new Thread(ClientPreloader::load, "client-preloader");
        thread.setDaemon(true);
        thread.start();
    }

    private static void load() {
        new HttpTransport(Optional.empty()).close();
        var _ = Page.JSON;
    }
}
