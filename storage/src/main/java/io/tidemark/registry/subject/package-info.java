/** The values that the schema registry stores. The module {@code schemas} gives them their meaning. */
@NullMarked
package io.tidemark.registry.subject;

import org.jspecify.annotations.NullMarked;
