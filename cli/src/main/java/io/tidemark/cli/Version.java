package io.tidemark.cli;

import io.tidemark.ops.migration.Migration;
import io.tidemark.server.runtime.Release;
import picocli.CommandLine.IVersionProvider;

/** The answer to {@code tidemark --version}. Scripts read its first line, so that keeps its form. */
final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"tidemark " + Release.VERSION, "newest layout " + Migration.NEWEST_LAYOUT};
    }
}
