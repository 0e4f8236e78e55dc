/** The command that serves the web page for a deployment without a server. */
@NullMarked
package io.tidemark.cli.page;

import org.jspecify.annotations.NullMarked;
