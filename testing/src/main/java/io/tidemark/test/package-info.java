/** A server for the tests of other projects. This package may use only the JDK. */
@NullMarked
package io.tidemark.test;

import org.jspecify.annotations.NullMarked;
