/** What the commands share that call the HTTP API: the connection, its errors, and the terminal. */
@NullMarked
package io.tidemark.cli.client;

import org.jspecify.annotations.NullMarked;
