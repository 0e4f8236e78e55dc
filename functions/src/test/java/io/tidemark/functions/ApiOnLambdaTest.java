package io.tidemark.functions;

import io.tidemark.api.suite.ApiSuite;

/** Runs the tests of the API against the Lambda handlers. */
class ApiOnLambdaTest extends ApiSuite {}
