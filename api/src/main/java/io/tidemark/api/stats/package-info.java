/**
 * Aggregates the records of one page in groups. {@link io.tidemark.api.stats.StatsQuery} is the request, and
 * {@link io.tidemark.api.stats.GroupAggregation} gives the rows. The caller merges the rows of all pages.
 */
@NullMarked
package io.tidemark.api.stats;

import org.jspecify.annotations.NullMarked;
