/** Tidemark for the tests of other projects. */
@NullMarked
package io.tidemark.testing;

import org.jspecify.annotations.NullMarked;
