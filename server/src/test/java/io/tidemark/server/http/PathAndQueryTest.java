package io.tidemark.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PathAndQueryTest {
    @Test
    void parsingDoesNotDecodeOrNormalizeThePath() {
        for (String path : new String[] {"/", "/a%2Fb", "/a/../b", "//a//b/", "/%C3%A9", "/a+b", "/a:b"}) {
            assertThat(PathAndQuery.of(path)).isEqualTo(new PathAndQuery(path, ""));
        }
    }

    @Test
    void nonAsciiBytesInPathArePercentEncoded() {
        assertThat(PathAndQuery.of("/\u00C3\u00A9").rawPath()).isEqualTo("/%C3%A9");
    }

    @Test
    void schemeAndHostAreRemovedFromRequestUrl() {
        assertThat(PathAndQuery.of("http://host:1/a?b=c")).isEqualTo(new PathAndQuery("/a", "b=c"));
        assertThat(PathAndQuery.of("http://host")).isEqualTo(new PathAndQuery("/", ""));
        assertThat(PathAndQuery.of("*")).isEqualTo(new PathAndQuery("/", ""));
    }

    @Test
    void queryStartsAtTheFirstQuestionMark() {
        assertThat(PathAndQuery.of("/a?b=c?d#e")).isEqualTo(new PathAndQuery("/a", "b=c?d"));
    }
}
