/**
 * Stores items in a DynamoDB table, and objects in an S3 bucket. Only this package uses the AWS SDK.
 *
 * <p>Most calls send one request. Multipart uploads, long listings and deletes of over 1,000 objects send several.
 *
 * <p>The SDK retries reads and idempotent writes, but never conditional item writes. If such a write loses its
 * response, the caller must read the item to learn the outcome.
 */
@NullMarked
package io.tidemark.store.aws;

import org.jspecify.annotations.NullMarked;
