/** The time, the threads and the version that the parts of the server get from outside. */
@NullMarked
package io.tidemark.server.runtime;

import org.jspecify.annotations.NullMarked;
