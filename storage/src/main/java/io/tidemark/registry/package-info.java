/** Reads and writes the items of the schema registry. The rules of the registry are in the module {@code schemas}. */
@NullMarked
package io.tidemark.registry;

import org.jspecify.annotations.NullMarked;
