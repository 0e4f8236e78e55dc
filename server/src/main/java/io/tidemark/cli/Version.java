package io.tidemark.cli;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import picocli.CommandLine.IVersionProvider;

/** The answer to {@code tidemark --version}. */
final class Version implements IVersionProvider {
    /** Maven and the start script write this file into the jar. It is missing if an IDE runs the classes. */
    private static final String PROPERTIES = "/META-INF/maven/io.tidemark/tidemark-server/pom.properties";

    @Override
    public String[] getVersion() throws IOException {
        Properties properties = new Properties();
        try (InputStream file = Version.class.getResourceAsStream(PROPERTIES)) {
            if (file != null) {
                properties.load(file);
            }
        }
        return new String[] {"tidemark " + properties.getProperty("version", "(not packaged)")};
    }
}
