package io.tidemark.functions.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/**
 * The Terraform module always deploys from S3, so only Lambda's limit on the unzipped size applies. A larger package can
 * also slow a cold start, which {@code benchmarks/functions.sh} measures.
 */
class PackageSizeIT {
    private static final long MAX_UNZIPPED_BYTES = 250L << 20;

    @Test
    void unzippedPackageFitsIntoLambda() throws IOException {
        try (ZipFile zip = new ZipFile("target/function.zip")) {
            assertThat(zip.stream().mapToLong(ZipEntry::getSize).sum()).isBetween(1L, MAX_UNZIPPED_BYTES);
        }
    }
}
