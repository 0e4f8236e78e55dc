/**
 * Maps each HTTP route to the Lambda function that serves it. The handlers, the local server, the deployment and the
 * OpenAPI description are all checked against this mapping.
 */
@NullMarked
package io.tidemark.api.route;

import org.jspecify.annotations.NullMarked;
