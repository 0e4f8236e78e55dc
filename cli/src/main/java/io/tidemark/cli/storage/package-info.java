/** What the commands share that open the stores themselves. */
@NullMarked
package io.tidemark.cli.storage;

import org.jspecify.annotations.NullMarked;
