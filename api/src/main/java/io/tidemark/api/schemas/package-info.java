/** The routes of the schema registry. They follow Confluent's API, and are at the root of both hosts. */
@NullMarked
package io.tidemark.api.schemas;

import org.jspecify.annotations.NullMarked;
