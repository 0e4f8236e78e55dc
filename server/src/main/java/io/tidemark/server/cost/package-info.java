/** The route for the bill: what the servers use, what that costs on AWS, and which fixed capacity to buy. */
@NullMarked
package io.tidemark.server.cost;

import org.jspecify.annotations.NullMarked;
