/**
 * Work that both hosts run on a schedule. It is not part of the HTTP API.
 */
@NullMarked
package io.tidemark.api.background;

import org.jspecify.annotations.NullMarked;
