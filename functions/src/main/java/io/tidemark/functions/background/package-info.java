/** Background Lambda handlers that deliver records to subscriber functions. They are not part of the HTTP API. */
@NullMarked
package io.tidemark.functions.background;

import org.jspecify.annotations.NullMarked;
