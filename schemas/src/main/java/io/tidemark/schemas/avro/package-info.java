/** Parses and compares Avro schemas. */
@NullMarked
package io.tidemark.schemas.avro;

import org.jspecify.annotations.NullMarked;
