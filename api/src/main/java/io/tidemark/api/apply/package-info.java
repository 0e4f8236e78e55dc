/** Topics as code. It is a client of the API's routes, for the function admin and for the command apply. */
@NullMarked
package io.tidemark.api.apply;

import org.jspecify.annotations.NullMarked;
