/**
 * The caller, the deadline and the metrics of a call.
 */
@NullMarked
package io.tidemark.api.invocation;

import org.jspecify.annotations.NullMarked;
