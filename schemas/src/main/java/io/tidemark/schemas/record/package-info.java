/**
 * Decodes, encodes and validates the keys and values of records with the schemas of the registry. Neither a schema nor
 * a record is trusted: all work on them has a limit.
 */
@NullMarked
package io.tidemark.schemas.record;

import org.jspecify.annotations.NullMarked;
