/**
 * Delivers the records of a queue to a function. A <i>run</i> acts like any other worker of the queue: it receives
 * records, calls the function on several threads, and acknowledges the records. Read the classes in this order:
 *
 * <ol>
 *   <li>{@link io.tidemark.queue.function.QueueFunctionService} sets and removes functions.
 *   <li>{@link io.tidemark.queue.function.RunStarter} starts a run for each queue that has work.
 *   <li>{@link io.tidemark.queue.function.FunctionRun} is that run. It holds the
 *       {@link io.tidemark.queue.function.RunLease}.
 *   <li>{@link io.tidemark.queue.function.QueueCall} and {@link io.tidemark.queue.function.DeadLetterReader} interpret
 *       the function's response, for records and for dead letters respectively.
 * </ol>
 */
@NullMarked
package io.tidemark.queue.function;

import org.jspecify.annotations.NullMarked;
