/** Parses and compares JSON Schemas. Nothing here opens an address. */
@NullMarked
package io.tidemark.schemas.json;

import org.jspecify.annotations.NullMarked;
