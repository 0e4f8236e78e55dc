/** Tests the web page in a real browser. */
package io.tidemark.server.page;
