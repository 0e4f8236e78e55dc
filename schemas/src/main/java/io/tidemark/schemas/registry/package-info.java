/** The rules of the registry: ids, versions, compatibility, deletes and modes. */
@NullMarked
package io.tidemark.schemas.registry;

import org.jspecify.annotations.NullMarked;
