package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ApplyCommandIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    Path directory;

    @Test
    void dryRunShowsWhatApplyThenChangesOnce() throws IOException {
        String caller = "{'start':'earliest','function':'http://127.0.0.1:"
                + SERVER.url().getPort() + "/?key=secret','paused':true}";
        String file = "{'topics':{'t':{'partitions':2,'subscriptions':{'s':@},'queues':{'q':@}}}}".replace("@", caller);

        String shown = apply(file, true).out();

        assertThat(shown)
                .startsWith("topics.t: create, partitions 2\n")
                .hasLineCount(4)
                .doesNotContain("secret");
        assertThat(apply(file, false)).isEqualTo(new CommandResult(0, shown, ""));
        assertThat(apply(file, false)).isEqualTo(new CommandResult(0, "", "Nothing differs.\n"));
        assertThat(apply(file.replace("true", "false"), false))
                .isEqualTo(new CommandResult(0, "topics.t.subscriptions.s: resume\ntopics.t.queues.q: resume\n", ""));
    }

    @Test
    void switchToCompactionNamesTheRecordsWithoutAKey() throws IOException {
        CommandResult.of("write", "keyless", "v", "--url=" + SERVER.url());

        assertThat(apply("{'topics':{'keyless':{'configs':{'cleanup.policy':'compact'}}}}", false)
                        .err())
                .contains("can delete all records without a key", "other_cleanup_policy");
    }

    @Test
    void topicWithRecordsIsNotBothCompactedAndGrown() throws IOException {
        String file = "{'topics':{'states':{@,'allow':['more_partitions','other_cleanup_policy']}}}";
        String compact = "'configs':{'cleanup.policy':'compact'}";
        apply(file.replace("@", "'partitions':1"), false);
        CommandResult.of("write", "states", "v", "-k", "k", "--url=" + SERVER.url());

        assertThat(apply(file.replace("@", "'partitions':2," + compact), true).err())
                .contains("topics.states: ", "in a separate apply");
        assertThat(apply(file.replace("@", compact), false).status()).isZero();
        assertThat(apply(file.replace("@", "'partitions':2"), true).err())
                .contains("topics.states: The topic states is compacted and has records");
    }

    @Test
    void whatWasTakenOutOfTheFileIsNamed() throws IOException {
        String caller = "'start':'latest','function':'" + SERVER.url() + "/'";
        String all = """
                {'topics':{'left':{'configs':{'retention.ms':-1,'cleanup.policy':'delete','tidemark.key.index':false},
                  'subscriptions':{'a':{@,'paused':true,'filters':[{'key':['k']}]},'b':{@},'c':{@}},
                  'queues':{'x':{@,'concurrency':2,'retry_backoff_ms':0,'dead_letters':false},'y':{@},'z':{'start':'latest'}}}}}""";
        String less =
                "{'topics':{'dlq.z':{},'left':{'subscriptions':{'a':{@},'c':{@}},'queues':{'x':{@},'z':{'start':'latest'}}}}}";
        assertThat(apply(all.replace("@", caller), false).err()).isEmpty();

        assertThat(apply(all.replace("@", caller), false).err()).isEqualTo("Nothing differs.\n");
        assertThat(apply(less.replace("@", caller), false)).isEqualTo(new CommandResult(0, "", """
                topics.left: not declared, and left unchanged: config retention.ms=-1, subscription b, queue y
                topics.left.subscriptions.a: not declared, and left unchanged: filters [{"key":["k"]}], paused true
                topics.left.queues.x: not declared, and left unchanged: concurrency 2, dead_letters false, retry_backoff_ms 0
                Nothing differs.
                """));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                                        | The declaration is empty
            {                                         | The declaration is not valid JSON
            {}                                        | topics is missing
            {'topics':{'a':{'subscriptions':{'s':{'start':'latest','function':'http://localhost/','tries':'x'}}}}} | tidemark: topics.a.subscriptions.s: tries
            {'topics':{'a':{},'a':{}}}                | Duplicate field 'a'
            {'topics':{'a':{},'b':{'configs':{'x':1}}}} | topics.b: Unknown topic config
            {'topics':{'a':{'queues':{'q':{'start':'latest','function':'f'}}}}} | topics.a.queues.q: function must
            """)
    void wrongFileChangesNothing(String file, String message) throws IOException {
        CommandResult result = apply(file, false);

        assertThat(result.status()).isOne();
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains(message);
    }

    private CommandResult apply(String json, boolean isDryRun) throws IOException {
        Path file = Files.writeString(directory.resolve("topics.json"), json.replace('\'', '"'));
        return CommandResult.of("apply", file.toString(), "--url=" + SERVER.url(), "--dry-run=" + isDryRun);
    }
}
