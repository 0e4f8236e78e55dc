/** Read-only routes that tell the web page what there is, and what its user may do. */
@NullMarked
package io.tidemark.server.overview;

import org.jspecify.annotations.NullMarked;
