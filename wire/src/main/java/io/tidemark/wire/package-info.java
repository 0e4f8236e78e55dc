/**
 * The JSON bodies of the HTTP API, which the API, the Java client and the CLI share. This package is internal.
 *
 * <p>The schemas in {@code docs/openapi.yaml} are generated from these types, and their descriptions from the Javadoc.
 * A component is a field with the same name in snake case, and fields are written in the order of the components.
 *
 * <ul>
 *   <li>An {@code Optional} is left out if it is empty, and so is a list or a flag with {@link OmitEmpty}.
 *   <li>A {@code @Nullable} component is always written, possibly as null.
 *   <li>The suffix {@code Data} distinguishes a record from another class with that name, such as {@code Topic}.
 * </ul>
 */
@NullMarked
package io.tidemark.wire;

import org.jspecify.annotations.NullMarked;
