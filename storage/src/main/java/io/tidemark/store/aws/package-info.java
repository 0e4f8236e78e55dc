/**
 * Stores items in a DynamoDB table, and objects in an S3 bucket. Only this package uses the AWS SDK.
 *
 * <p>Most calls send one request. Some calls can send several requests: writing an object in parts, listing many
 * objects, and deleting more than 1,000 objects.
 *
 * <p>The SDK retries reads, and writes that are safe to repeat. It never retries a conditional write of an item. If the
 * response to such a write is lost, the caller must read the item, to see whether the write was applied.
 */
@NullMarked
package io.tidemark.store.aws;

import org.jspecify.annotations.NullMarked;
