/** The responses to reads, which the client and the CLI share. Internal: it can change in any release. */
@NullMarked
package io.tidemark.client.page;

import org.jspecify.annotations.NullMarked;
