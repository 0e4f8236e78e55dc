/** Stores the users and ACLs of the servers. The library itself checks no permissions. */
@NullMarked
package io.tidemark.cluster.access;

import org.jspecify.annotations.NullMarked;
