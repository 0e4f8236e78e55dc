/** What is stored about a group apart from its members and offsets: its configs and its queues. Only values. */
@NullMarked
package io.tidemark.queue.group;

import org.jspecify.annotations.NullMarked;
