/**
 * Lets a queue call a function. A <i>run</i> is one more worker of the queue: it receives records, calls the function on
 * threads, and acknowledges. Read in this order:
 *
 * <ol>
 *   <li>{@link io.tidemark.queue.function.QueueFunctionService} sets and removes functions.
 *   <li>{@link io.tidemark.queue.function.RunStarter} starts a run for each queue that has work.
 *   <li>{@link io.tidemark.queue.function.FunctionRun} is that run. It holds the {@link
 *       io.tidemark.queue.function.RunLease}.
 *   <li>{@link io.tidemark.queue.function.QueueCall} and {@link io.tidemark.queue.function.LetterReader} say what an
 *       answer means for records, and for dead letters.
 * </ol>
 */
@NullMarked
package io.tidemark.queue.function;

import org.jspecify.annotations.NullMarked;
