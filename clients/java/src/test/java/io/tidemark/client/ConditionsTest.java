package io.tidemark.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConditionsTest {
    private static final String STORED = "{'successes':[{'id':'0','partition_id':0,'offset':9}],'failures':[]}";
    private static final String CONFLICT = "{'error_code':41200,'partition_id':0,'offset':8}";
    private static final String UNFINISHED = "{'error_code':40901,'partition_id':0,'offset':6}";

    @AutoClose
    private final ScriptedApi api = new ScriptedApi();

    @Test
    void writeGoesOnAfterAnUnfinishedCheck() {
        Records history = history(5, "");
        history.forEach(_ -> {});
        api.answer(409, UNFINISHED);
        api.answer(207, STORED);

        assertThat(api.topic.withoutIdempotencyKey().unlessChanged(history).write("v", "k"))
                .isEqualTo(new Position(0, 9, false));

        String condition = "{'scope':'key','topic_id':'id','end_offsets':[{'partition_id':0,'offset':%d}]}";
        assertThat(conditions()).containsExactly(condition.formatted(5), condition.formatted(6));
        assertThat(api.keys()).hasSize(2).containsOnly(api.keys().get(0));
    }

    @Test
    void latestLoopMustEndAndFirstLoopGivesTheOffsets() {
        Records history = history(5, "");
        Topic guarded = api.topic.unlessChanged(history);
        history.forEach(_ -> {});
        history(7, "");
        assertThat(history.iterator().next().offset()).isEqualTo(2);

        assertThatThrownBy(() -> guarded.write("v", "k")).hasMessageContaining("has not reached its end");

        history(8, "");
        history.forEach(_ -> {});
        api.answer(207, STORED);
        guarded.write("v", "k");
        assertThat(api.last().at("/condition/end_offsets/0/offset").asLong()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"20700, 9", "41200, 9", "40902, 9", "41602, 9", "40301, 5", "50000, 5"})
    void onlyALoopAfterASuccessOrAFailedConditionGivesNewOffsets(int code, long lastOffset) {
        Records history = history(5, "");
        history.forEach(_ -> {});
        history(7, "");
        history.forEach(_ -> {});

        assertThat(offsetOfWrite(history, code)).isEqualTo(5);
        assertThat(offsetOfWrite(history, code)).isEqualTo(5);
        history(9, "");
        history.forEach(_ -> {});
        assertThat(offsetOfWrite(history, code)).isEqualTo(lastOffset);
    }

    private long offsetOfWrite(Records history, int code) {
        api.answer(code / 100, code == 20700 ? STORED : "{'error_code':" + code + "}");
        Throwable failure =
                catchThrowable(() -> api.topic.unlessChanged(history).write("v", "k"));
        assertThat(failure instanceof WriteException).isEqualTo(code != 20700);
        return api.last().at("/condition/end_offsets/0/offset").asLong();
    }

    @Test
    void conflictAfterALostReplyIsCertain() {
        api.answer(504, "{}");
        api.answer(412, CONFLICT);

        assertThatThrownBy(() -> api.topic.unlessChanged(4).write("v", "k"))
                .isInstanceOfSatisfying(ConflictException.class, conflict -> {
                    assertThat(conflict.offset()).isEqualTo(8);
                    assertThat(conflict.refused()).containsOnlyKeys(0L);
                });
    }

    @Test
    void lostReplyStaysUnknownAfterAnUnfinishedCheck() {
        api.answer(504, "{}");
        api.answer(409, UNFINISHED);
        api.answer(412, "{'message':'of a gateway'}");

        assertThatThrownBy(() -> api.topic.unlessChanged(4).write("v", "k"))
                .isExactlyInstanceOf(WriteException.class)
                .hasMessageContaining("1 unknown");
    }

    @Test
    void unknownOutcomeNamesTheKeyThatRepeatsTheCall() {
        api.answer(504, "{}");
        api.answer(403, "{}");
        api.answer(207, STORED);

        Throwable unknown = catchThrowable(() -> api.topic.unlessChanged(4).write("v", "k"));
        String key = String.valueOf(unknown.getMessage())
                .replaceAll(".*Do not read and decide again\\. .* key (\\S+)\\.$", "$1");
        api.topic.withIdempotencyKey(key).unlessChanged(4).write("v", "k");

        assertThat(api.keys()).hasSize(3).containsOnly(key + "-1");
    }

    @Test
    void openTransactionLeavesNoDoubt() {
        api.answer(503, "{'error_code':50301}");
        api.answer(403, "{}");

        assertThatThrownBy(() -> api.topic.unlessChanged(4).write("v", "k")).hasMessageContaining("1 refused");
    }

    @Test
    void readThatHasLostRecordsVouchesForNothing() {
        Records history = history(5, "'lost':[{'partition_id':0,'from_offset':0,'to_offset':2}],");
        history.forEach(_ -> {});

        assertThatThrownBy(() -> api.topic.unlessChanged(history).write("v", "k"))
                .hasMessageContaining("has lost records");
    }

    @Test
    void producerTakesNoCondition() {
        assertThatThrownBy(api.topic.unlessChanged(4)::producer).hasMessageContaining("does not accept a condition");
    }

    private Records history(int end, String others) {
        String ends = "'end_offsets':[{'partition_id':0,'offset':%d},{'partition_id':1,'offset':3}]".formatted(end);
        api.page(
                "'next','caught_up':true,'topic_id':'id'," + others + ends,
                ScriptedApi.fields(2, "'v'", "'key':{'type':'STRING','data':'k'}"));
        return api.topic.read(Query.all().key("k").onLost(_ -> {}));
    }

    private List<String> conditions() {
        return api.requests.stream()
                .filter(request -> request.path().endsWith(":batch"))
                .map(request ->
                        request.documents().get(0).path("condition").toString().replace('"', '\''))
                .toList();
    }
}
