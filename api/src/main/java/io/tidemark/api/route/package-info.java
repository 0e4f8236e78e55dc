/**
 * All HTTP routes of both hosts. The handlers, the deployment and the OpenAPI description are checked against them.
 */
@NullMarked
package io.tidemark.api.route;

import org.jspecify.annotations.NullMarked;
