/** The commands for users and ACLs. They work on the stored data itself, or through a server. */
@NullMarked
package io.tidemark.cli.access;

import org.jspecify.annotations.NullMarked;
