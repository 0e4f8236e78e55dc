/** The command that writes files to a topic. It can stop anywhere and run again, and writes no record twice. */
@NullMarked
package io.tidemark.cli.load;

import org.jspecify.annotations.NullMarked;
