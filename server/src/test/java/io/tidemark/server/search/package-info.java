/** Searches for input that makes a server fail, hang, or allocate far more than its limits. */
@NullMarked
package io.tidemark.server.search;

import org.jspecify.annotations.NullMarked;
