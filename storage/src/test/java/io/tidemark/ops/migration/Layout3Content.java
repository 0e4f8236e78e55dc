package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.TestProcess;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.common.RequestDeadline;
import io.tidemark.log.IsolationLevel;
import io.tidemark.ops.migration.release.JavaApi;
import io.tidemark.ops.migration.release.SampleWriter;
import io.tidemark.range.Histogram;
import io.tidemark.range.RangeSelection;
import io.tidemark.store.ItemStore;
import io.tidemark.table.TableStatus;
import io.tidemark.topic.TopicName;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** Checks what the samples from layout 3 on have beyond their answers. The expected values are those in the writer. */
final class Layout3Content {
    private static final TopicName VISITS = new TopicName(SampleWriter.VISITS);

    private Layout3Content() {}

    static void assertIsIn(TestProcess log, ItemStore items) {
        AccessStore.Contents access = new AccessStore(items).load();
        assertThat(access.users()).containsOnlyKeys("admin", "shop");
        access.users().forEach((name, credential) -> assertHasPassword(credential, "password of " + name));
        assertThat(access.acls())
                .map(Layout3Content::describe)
                .containsExactlyInAnyOrder(
                        "User:admin * ALLOW ALL CLUSTER LITERAL kafka-cluster",
                        "User:admin * ALLOW ALL TOPIC LITERAL *",
                        "User:admin * ALLOW ALL GROUP LITERAL *",
                        "User:admin * ALLOW ALL TRANSACTIONAL_ID LITERAL *",
                        "User:shop * ALLOW READ TOPIC PREFIXED shop.",
                        "User:shop * ALLOW READ GROUP LITERAL billing",
                        "User:shop * DENY READ TOPIC LITERAL shop.secrets");
        assertTableLacksTheLastRun(log);
        assertRunsAreCounted(log);
    }

    private static void assertHasPassword(ScramCredential stored, String password) {
        try {
            ScramFormatter scram = new ScramFormatter(ScramMechanism.SCRAM_SHA_512);
            byte[] salted = scram.saltedPassword(password, stored.salt(), stored.iterations());
            assertThat(stored.storedKey()).isEqualTo(scram.storedKey(scram.clientKey(salted)));
            assertThat(stored.serverKey()).isEqualTo(scram.serverKey(salted));
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static String describe(AclBinding acl) {
        return "%s %s %s %s %s %s %s"
                .formatted(
                        acl.entry().principal(),
                        acl.entry().host(),
                        acl.entry().permissionType(),
                        acl.entry().operation(),
                        acl.pattern().resourceType(),
                        acl.pattern().patternType(),
                        acl.pattern().name());
    }

    private static void assertTableLacksTheLastRun(TestProcess log) {
        TableStatus table = log.tableAdmin().describe(VISITS).orElseThrow();
        assertThat(table.state()).isEqualTo(TableStatus.State.ACTIVE);
        assertThat(table.lag()).contains(3L);
        assertThat(table.columns()).hasToString("id long, city string /to/city");
        assertThat(table.metadataLocation().orElseThrow()).contains("/tables/visits/metadata/00002-");
        assertThat(table.missedOffsets()).isZero();
        assertThat(table.error()).isEmpty();
    }

    /** The buckets begin and end inside runs, so a wrong smallest timestamp of a run changes a count. */
    private static void assertRunsAreCounted(TestProcess log) {
        RangeSelection times = new RangeSelection(
                VISITS, Set.of(), Optional.of(1_100L), Optional.of(2_300L), IsolationLevel.READ_COMMITTED);
        assertThat(JavaApi.value(log.histogram(times, 4, RequestDeadline.NONE)).buckets())
                .extracting(Histogram.Bucket::atLeast, Histogram.Bucket::atMost)
                .hasSize(4)
                .containsOnly(tuple(3L, 3L));
    }
}
