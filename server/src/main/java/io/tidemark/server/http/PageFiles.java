package io.tidemark.server.http;

import io.tidemark.api.http.ApiReply;
import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/** The files of the web page. */
public final class PageFiles {
    private static final String START = "index.html";

    /** The names of the web page's files, which are resources of this module. */
    private static final Pattern FILE = Pattern.compile("[a-z-]+\\.(html|css|js|svg)");

    /** The files that come from the WebJar of uPlot, by the names under which the web UI requests them. */
    private static final Map<String, String> UPLOT_FILES =
            Map.of("uplot.js", "dist/uPlot.esm.js", "uplot.css", "dist/uPlot.min.css");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html;charset=UTF-8",
            "css", "text/css;charset=UTF-8",
            "js", "text/javascript;charset=UTF-8",
            "svg", "image/svg+xml");

    /** Content security policy for browsers. It allows the page to use only its own files and this server. */
    private static final String POLICY = "default-src 'self'; frame-ancestors 'none'; base-uri 'none'";

    private PageFiles() {}

    public static ApiReply start() {
        return file(START);
    }

    /** @throws HttpErrorException 404 if the page has no such file */
    public static ApiReply file(String name) {
        if (!FILE.matcher(name).matches()) {
            throw new HttpErrorException(HttpError.NOTHING_AT_PATH);
        }
        try (InputStream content = PageFiles.class.getResourceAsStream(resourceOf(name))) {
            if (content == null) {
                throw new HttpErrorException(HttpError.NOTHING_AT_PATH);
            }
            String type = TYPES.getOrDefault(name.substring(name.indexOf('.') + 1), "");
            return ApiReply.of(200, type, Bytes.wrap(content.readAllBytes()))
                    .with(Map.of("cache-control", "no-cache", "content-security-policy", POLICY));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String resourceOf(String name) throws IOException {
        String uplotFile = UPLOT_FILES.get(name);
        if (uplotFile == null) {
            return "/ui/" + name;
        }
        Properties webJar = new Properties();
        try (InputStream content =
                PageFiles.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/uplot/pom.properties")) {
            webJar.load(content);
        }
        return "/META-INF/resources/webjars/uplot/" + webJar.getProperty("version") + "/" + uplotFile;
    }
}
