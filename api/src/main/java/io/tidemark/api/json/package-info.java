/** Reads and writes JSON bodies. A request body is checked completely before the request changes any data. */
@NullMarked
package io.tidemark.api.json;

import org.jspecify.annotations.NullMarked;
