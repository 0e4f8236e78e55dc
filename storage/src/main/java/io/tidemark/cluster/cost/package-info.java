/** Why requests to the stores are made, and the items in which servers tell each other their usage. */
@NullMarked
package io.tidemark.cluster.cost;

import org.jspecify.annotations.NullMarked;
