package io.tidemark.server.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The release of Tidemark that runs. */
public final class Release {
    /** Maven writes this file into the jar. It is missing if an IDE runs the classes. */
    private static final String PROPERTIES = "/META-INF/maven/io.tidemark/tidemark-server/pom.properties";

    /** The revision in the parent POM, such as 1.2.3. */
    public static final String VERSION = readVersion();

    private Release() {}

    private static String readVersion() {
        Properties properties = new Properties();
        try (InputStream file = Release.class.getResourceAsStream(PROPERTIES)) {
            if (file != null) {
                properties.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty("version", "(not packaged)");
    }
}
