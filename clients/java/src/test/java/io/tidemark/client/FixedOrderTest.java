package io.tidemark.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class FixedOrderTest {
    private static final Map<String, Integer> MAP =
            Map.of("tea", 1, "milk", 2, "rice", 3, "salt", 4, "egg", 5, "oil", 6);
    private static final String SORTED = "{'egg':5,'milk':2,'oil':6,'rice':3,'salt':4,'tea':1}";

    record Order(
            Set<String> tags,
            Map<String, Integer> items,

            @JsonSerialize(contentUsing = ToStringSerializer.class)
            Set<Integer> ids) {}

    @Test
    void mapOfIsSortedWhereverItStands() {
        assertThat(text(MAP)).isEqualTo(SORTED);
        assertThat(text(List.of(Optional.of(MAP), 1))).isEqualTo("[" + SORTED + ",1]");
        assertThat(text(Json.object().putPOJO("data", MAP))).isEqualTo("{'data':" + SORTED + "}");
        assertThat(text(new Order(Set.copyOf(MAP.keySet()), MAP, Set.of(70, 31, 55, 12, 98))))
                .isEqualTo("{'tags':['egg','milk','oil','rice','salt','tea'],'items':" + SORTED
                        + ",'ids':['12','31','55','70','98']}");
    }

    @Test
    void setOfIsSortedForAnyMembersAndSize() {
        List<Integer> many = IntStream.range(10_000, 15_000).boxed().toList();

        assertThat(List.of(text(Set.of(1, 2)), text(Set.of(2, 1)))).containsOnly("[1,2]");
        assertThat(text(Set.copyOf(many))).isEqualTo(text(many));
        assertThat(text(Set.of(MAP, "z,a", "b\\", "c\",[", List.of(2, 1), Set.of(), 7)))
                .isEqualTo("['b\\\\','c\\',[','z,a',7,[2,1],[]," + SORTED + "]");
    }

    @Test
    void otherMapsAndSetsKeepTheirOrder() {
        Map<String, Integer> backwards = new TreeMap<>(Comparator.reverseOrder());
        backwards.putAll(Map.of("a", 1, "b", 2));

        assertThat(text(Map.<String, Object>of(
                        "m", new LinkedHashMap<>(backwards), "s", new LinkedHashSet<>(backwards.keySet()))))
                .isEqualTo("{'m':{'b':2,'a':1},'s':['b','a']}");
    }

    private static String text(Object data) {
        return Json.text(data).replace('"', '\'');
    }
}
