/** Random simulation of writes with a condition. */
@NullMarked
package io.tidemark.simulation.conditions;

import org.jspecify.annotations.NullMarked;
