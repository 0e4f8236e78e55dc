/** The HTTP API: routes, JSON and errors. */
@NullMarked
package io.tidemark.api;

import org.jspecify.annotations.NullMarked;
