/** Parses, prints and compares Protobuf schemas. The library protobuf-java resolves their names and options. */
@NullMarked
package io.tidemark.schemas.protobuf;

import org.jspecify.annotations.NullMarked;
