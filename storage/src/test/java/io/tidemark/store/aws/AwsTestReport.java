package io.tidemark.store.aws;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * JUnit listener that counts the tests that used AWS or an emulator, and appends the count to a file. CI reads this
 * file, and fails if all these tests were skipped. The listener also prints the skipped tests and how to run them.
 */
public final class AwsTestReport implements TestExecutionListener {
    private static final Path REPORT = Path.of("target", "endpoint-tests.txt");

    private final AtomicInteger ran = new AtomicInteger();
    private final TreeSet<String> skippedTests = new TreeSet<>();

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.isTest() && needsEndpoint(test)) {
            ran.incrementAndGet();
        }
    }

    @Override
    public void executionSkipped(TestIdentifier skipped, String reason) {
        if (needsEndpoint(skipped)) {
            synchronized (skippedTests) {
                skippedTests.add(name(skipped));
            }
        }
    }

    private static String name(TestIdentifier test) {
        Optional<TestSource> source = test.getSource();
        if (source.isPresent() && source.get() instanceof ClassSource type) {
            return type.getJavaClass().getSimpleName();
        }
        return test.getDisplayName();
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        // Maven can call this method after each test class, so each call reports only what is new.
        int count = ran.getAndSet(0);
        if (count > 0) {
            URI endpoint = AwsTestEndpoint.found().orElseThrow();
            System.out.println(count + " tests ran on the endpoint " + endpoint);
            write(count + " " + endpoint + "\n");
        }
        synchronized (skippedTests) {
            if (!skippedTests.isEmpty()) {
                System.out.println("Skipped, because there is no AWS endpoint: " + String.join(", ", skippedTests)
                        + ". To run them, use .ci/run or -Plocalstack, or set " + AwsTestEndpoint.VARIABLE
                        + ", see system-tests/README.md.");
                skippedTests.clear();
            }
        }
    }

    private static boolean needsEndpoint(TestIdentifier test) {
        return test.getTags().contains(TestTag.create(NeedsAws.TAG));
    }

    private static void write(String line) {
        try {
            Files.createDirectories(REPORT.toAbsolutePath().getParent());
            Files.writeString(REPORT, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
