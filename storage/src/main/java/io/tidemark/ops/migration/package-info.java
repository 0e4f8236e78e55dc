/** Brings the stored data of earlier releases to the newest layout. */
@NullMarked
package io.tidemark.ops.migration;

import org.jspecify.annotations.NullMarked;
