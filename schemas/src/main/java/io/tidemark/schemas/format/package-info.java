/** What the three languages of schemas have in common: errors, limits, and the interface of a parsed schema. */
@NullMarked
package io.tidemark.schemas.format;

import org.jspecify.annotations.NullMarked;
