package dev.steppe.hcl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.budget.WorkBudget;
import java.util.List;
import org.junit.jupiter.api.Test;

final class YamlReaderTest {
    private static String json(String yaml) throws HclFault {
        WorkBudget budget = new WorkBudget(Evaluator.STEPS_MAX);
        return JsonWriter.text(YamlReader.value(yaml, budget), budget).replace('"', '\'');
    }

    @Test
    void readsAwkwardDocuments() throws HclFault {
        assertEquals("{'a':{'b':[1,2],'d':'e'}}", json("a: {b: [1,\n  2], # c\n  d: e}"));
        assertEquals("{'a':'onetwo'}", json("a: \"one\\\n  two\""));
        assertEquals("{'a':'t\\n'}", json("a: | # note - x\n  t\n"));
        assertEquals("{'a':'  x\\ny\\n'}", json("a: |2\n    x\n  y\n"));
        assertEquals("{'a':1}", json("? a\n: 1"));
        assertEquals("{'a':1,'b':[2]}", json("a:\t1\r\nb: [\t2]\r\n"));
        assertEquals("{'a':'😀'}", json("\uFEFF%YAML 1.1\n---\na: 😀\n...\n"));
        assertEquals("null", json("---\n"));
    }

    @Test
    void prefersOwnKeysToMergedOnesAndEarlierMapsToLaterOnes() throws HclFault {
        assertEquals("{'base':{'x':1},'c':{'x':1,'y':2}}", json("base: &b {x: 1}\nc:\n  <<: [*b]\n  y: 2"));
        assertEquals("{'x':0,'y':1,'z':2}", json("x: 0\n<<: [{x: 1, y: 1}, {y: 2, z: 2}]"));
    }

    @Test
    void typesScalarsByTheirTagsAndQuotes() throws HclFault {
        assertEquals(
                "['010',3,'1','yes',true,'2001-13-45']", json("[!!str 010, !!int '3', ! 1, 'yes', yes, 2001-13-45]"));
    }

    @Test
    void refusesWhatHasNoValue() {
        for (String yaml : List.of(
                "# nothing",
                "a: 1\n---\nb: 2",
                "a: !foo x",
                "a: !!bool x",
                "a: !!set {x}",
                "a: .nan",
                "[a]: 1",
                "a: &a [*a]",
                "<<: 1",
                "a: \"\\UFFFFFFFF\"",
                "a: \0",
                "[".repeat(10_000),
                "- ".repeat(10_000))) {
            assertTrue(
                    assertThrows(HclFault.class, () -> json(yaml), yaml)
                                    .message()
                                    .length()
                            > 10,
                    yaml);
        }
    }

    @Test
    void chargesAliasesForWhatTheyStandFor() {
        StringBuilder yaml = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i < 60; i++) {
            yaml.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        assertThrows(
                WorkBudget.Exhausted.class,
                () -> YamlReader.value(yaml.toString(), new WorkBudget(Evaluator.STEPS_MAX)));
    }
}
