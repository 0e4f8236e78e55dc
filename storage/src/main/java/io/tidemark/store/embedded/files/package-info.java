/**
 * Classes that write and sync files and directories, even if the thread is interrupted. The embedded stores use them.
 */
@NullMarked
package io.tidemark.store.embedded.files;

import org.jspecify.annotations.NullMarked;
