/** Calls the Lambda functions that subscriptions need. */
@NullMarked
package io.tidemark.functions.delivery;

import org.jspecify.annotations.NullMarked;
