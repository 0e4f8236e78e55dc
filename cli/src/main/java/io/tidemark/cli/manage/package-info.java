/** The commands that list and change topics, consumer groups and subscriptions. */
@NullMarked
package io.tidemark.cli.manage;

import org.jspecify.annotations.NullMarked;
