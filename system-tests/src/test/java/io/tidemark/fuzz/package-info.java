/** Runs Jazzer, a fuzzer that is guided by coverage, on the parsers of this project. */
@NullMarked
package io.tidemark.fuzz;

import org.jspecify.annotations.NullMarked;
