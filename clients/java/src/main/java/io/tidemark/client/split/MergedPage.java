package io.tidemark.client.split;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;

/**
 * The next part of the merged answer. It can be empty before the end.
 *
 * @param fields as in a page of the API. Until the end, {@code next_page_token} is the token where splitting began.
 * @param passed for some partitions, the offset up to which the read has come after this page, inclusive
 * @param lastAnswers the last answer of each split that has ended, and the last plan. A histogram is their sum.
 * @param isLast whether the splits have ended. A read that follows goes on with the token of this page.
 */
public record MergedPage<R>(
        JsonNode fields, List<R> records, Map<Integer, Long> passed, List<JsonNode> lastAnswers, boolean isLast) {}
