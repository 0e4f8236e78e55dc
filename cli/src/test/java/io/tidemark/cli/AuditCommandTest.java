package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.ops.audit.AuditScope;
import io.tidemark.server.StorageBackend;
import io.tidemark.topic.TopicName;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AuditCommandTest {
    private record AuditOptions(StorageBackend location, AuditScope scope) {}

    @Test
    void auditWithoutArgumentsChecksTheDefaultDirectory() {
        assertThat(parse())
                .isEqualTo(new AuditOptions(
                        new StorageBackend.Directory(Path.of(".tidemark")), new AuditScope(false, Duration.ofDays(2))));
    }

    @Test
    void allAuditOptionsAreParsed() {
        assertThat(parse(
                        "--topic",
                        "orders",
                        "--deep",
                        "--data",
                        "some dir",
                        "--topic",
                        "payments",
                        "--garbage-days",
                        "3"))
                .isEqualTo(new AuditOptions(
                        new StorageBackend.Directory(Path.of("some dir")),
                        new AuditScope(
                                true, Duration.ofDays(3), Set.of(new TopicName("orders"), new TopicName("payments")))));
    }

    @Test
    void tableAndBucketOptionsAreParsedWithOrWithoutEndpoint() {
        assertThat(parse("--table", "t", "--bucket", "b"))
                .isEqualTo(new AuditOptions(new StorageBackend.Aws("t", "b", Optional.empty()), AuditScope.quick()));
        assertThat(parse("--endpoint", "http://127.0.0.1:4566", "--table", "t", "--bucket", "b"))
                .isEqualTo(new AuditOptions(
                        new StorageBackend.Endpoint(URI.create("http://127.0.0.1:4566"), "t", "b", Optional.empty()),
                        AuditScope.quick()));
    }

    @Test
    void invalidArgumentIsRejectedWithTheReason() {
        assertRejected("unexpected argument orders", "orders");
        assertRejected("--data needs a value", "--data");
        assertRejected("--topic needs a value", "--topic", " ");
        assertRejected("--garbage-days 0 is not a time from 1d to 365d", "--garbage-days", "0");
        assertRejected("--garbage-days x is not a time from 1d to 365d", "--garbage-days", "x");
        assertRejected("invalid topic name: a/b", "--topic", "a/b");
        assertRejected(
                "--data cannot be combined with --bucket, --table", "--data", "x", "--table", "t", "--bucket", "b");
        assertRejected("--table and --bucket must be given together", "--table", "t");
        assertRejected(
                "--table and --bucket must be given together", "--endpoint", "http://127.0.0.1:4566", "--bucket", "b");
    }

    private static AuditOptions parse(String... arguments) {
        AuditCommand command = CommandResult.parse("audit", arguments);
        return new AuditOptions(command.storage.location(), command.scope());
    }

    private static void assertRejected(String reason, String... arguments) {
        CommandResult.assertRejected(reason, "audit", arguments);
    }
}
