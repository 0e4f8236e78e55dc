/**
 * The log lines and the CloudWatch metrics of an invocation.
 */
@NullMarked
package io.tidemark.functions.invocation;

import org.jspecify.annotations.NullMarked;
