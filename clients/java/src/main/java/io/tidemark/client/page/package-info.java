/** The answers to reads, which the client and the commands share. Internal: it can change in any release. */
@NullMarked
package io.tidemark.client.page;

import org.jspecify.annotations.NullMarked;
