/** Decides whether a record matches a filter. Searches and subscriptions use the same filters. */
@NullMarked
package io.tidemark.api.search;

import org.jspecify.annotations.NullMarked;
