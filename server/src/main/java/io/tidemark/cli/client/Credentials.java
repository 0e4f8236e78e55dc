package io.tidemark.cli.client;

import java.net.URI;
import java.util.Map;

/** Says who sends a request. */
interface Credentials {
    /** Returns the headers to add. */
    Map<String, String> headersFor(String method, URI uri, byte[] body);
}
