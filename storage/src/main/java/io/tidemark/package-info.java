/** Connects the services of a process. Start with {@link TidemarkServices}. */
@NullMarked
package io.tidemark;

import org.jspecify.annotations.NullMarked;
