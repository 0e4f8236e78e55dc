package io.tidemark.cli.client;

import java.net.URI;
import java.util.Map;

/** Says who sends a request. */
interface Credentials {
    /** Returns the headers to add. */
    Map<String, String> headersFor(String method, URI uri, byte[] body);

    /** Returns what to tell the user if a server with logins answers with status 401. It follows the server's URL. */
    String refusal();
}
