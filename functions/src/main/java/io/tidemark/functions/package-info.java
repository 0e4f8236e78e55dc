/**
 * The Lambda host: its handlers, their settings, and SnapStart. A handler passes its event to the module {@code api}.
 */
@NullMarked
package io.tidemark.functions;

import org.jspecify.annotations.NullMarked;
