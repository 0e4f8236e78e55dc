package io.tidemark.server.http;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.api.suite.ApiSuite;

/** Runs the tests of the API against the HTTP port of a server. */
@Exhaustive
@Nightly
class ApiOnServerIT extends ApiSuite {}
