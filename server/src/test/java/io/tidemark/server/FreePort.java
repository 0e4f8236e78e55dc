package io.tidemark.server;

import java.io.IOException;
import java.net.ServerSocket;

/** Finds a port for a server whose address must be known before it starts. */
public final class FreePort {
    private FreePort() {}

    /** Returns a port that no process uses now. */
    public static int find() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
