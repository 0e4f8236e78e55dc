/** Tests the start script and the other shell scripts. */
package io.tidemark.server.script;
