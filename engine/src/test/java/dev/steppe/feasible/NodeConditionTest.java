package dev.steppe.feasible;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import java.util.Arrays;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rows name their case of {@code engine/docs/internals/invariants.md#test-cases}, or their rule. */
final class NodeConditionTest {
    private static final Node NODE = node();

    @ParameterizedTest(name = "{0}: {1} {2} {3} is {4}")
    @CsvSource(delimiter = '|', textBlock = """
            F01      | ${attr.kernel.name} | =  | linux          | true
            F01      | ${attr.kernel.name} | =  | windows        | false
            F01      | ${attr.none}        | =  | linux          | false
            operator | ${attr.none}        | =  | ${attr.none}   | false
            operator | ${attr.empty}       | =  | ''             | true
            operator | ${attr.none}        | =  | ''             | false
            operator | linux               | =  | ${attr.kernel.name} | true
            F02      | ${attr.none}        | != | linux          | true
            operator | linux               | != | ${attr.none}   | true
            operator | ${attr.none}        | != | ${meta.none}   | false
            operator | ${attr.kernel.name} | != | windows        | true
            operator | ${attr.kernel.name} | != | linux          | false
            F03      | 10    | <  | 9       | false
            F03      | 1.5   | <  | 1.25    | false
            F03      | 1     | <  | foo     | true
            F03      | 10    | <  | 1       | false
            operator | 9     | <  | 10      | true
            operator | +9    | <= | 9       | true
            operator | -1    | <  | 1       | true
            operator | 1     | >= | 1.0     | true
            operator | 1e3   | >  | 999     | true
            operator | 9223372036854775807 | > | 9223372036854775806 | true
            operator | 9223372036854775808 | >= | 9223372036854775809 | true
            operator | 10d   | <  | 9       | true
            operator | 0x10  | <  | 9       | true
            operator | 1e999 | <  | 2       | true
            operator | a     | >  | Z       | true
            operator | \uff5e | < | \ud83d\ude00 | true
            operator | ${attr.none} | < | 1 | false
            operator | ${attr.none} | > | '' | false
            operator | ${attr.kernel.name} | regexp | ^lin       | true
            operator | ${attr.kernel.name} | regexp | nu         | true
            operator | ${attr.kernel.name} | regexp | ^nu        | false
            operator | ${attr.kernel.name} | regexp | (nu        | false
            operator | ${attr.kernel.name} | regexp | (?i)LINUX  | true
            operator | ${attr.none}        | regexp | .*         | false
            operator | ${attr.list} | set_contains     | c,a     | true
            operator | ${attr.list} | set_contains     | ' b , a ' | true
            operator | ${attr.list} | set_contains     | a,d     | false
            operator | ${attr.list} | set_contains_any | a,d     | true
            operator | ${attr.list} | set_contains_any | d,e     | false
            operator | ${attr.none} | set_contains     | ''      | false
            operator | ${attr.empty} | is_set          | ''      | true
            operator | ${attr.none}  | is_set          | ''      | false
            operator | ${attr.empty} | is_not_set      | ''      | false
            operator | ${attr.none}  | is_not_set      | ''      | true
            operator | ${attr.none}  | distinct_hosts  | ''      | true
            operator | ${meta.rack}  | distinct_property | 3     | true
            target   | ${node.unique.id}   | = | n1         | true
            target   | ${node.unique.name} | = | name of n1 | true
            target   | ${node.datacenter}  | = | dc1        | true
            target   | ${node.class}       | = | big        | true
            target   | ${node.pool}        | = | gpu        | true
            target   | ${meta.tier}        | = | gold       | true
            target   | ${node.none}        | is_set | ''    | false
            target   | ${env.HOME}         | is_set | ''    | false
            target   | ${attr.kernel.name  | = | linux      | false
            target   | x${node.class}      | = | xbig       | false
            """)
    void holds(String rule, String left, String operator, String right, boolean expected) {
        for (ConditionParser conditionParser : ConditionParser.values()) {
            NodeCondition condition = NodeCondition.of(constraint(left, operator, right), conditionParser);
            assertEquals(expected, condition.holdsOn(NODE), rule + " " + conditionParser);
        }
    }

    @ParameterizedTest(name = "{0}: {1} {2} {3} is {4}")
    @CsvSource(delimiter = '|', textBlock = """
            version  | 1.2.3       | version | = 1.2.3           | true
            version  | 1.2.3       | version | 1.2.3             | true
            version  | 1.2         | version | = 1.2.0           | true
            version  | v1.2        | version | = 1.2             | true
            version  | 1.2.4       | version | >= 1.2, < 1.3     | true
            version  | 1.3.0       | version | >= 1.2, < 1.3     | false
            version  | 1.10        | version | > 1.9             | true
            version  | 1.2.9       | version | ~> 1.2.3          | true
            version  | 1.3.0       | version | ~> 1.2.3          | false
            version  | 1.2.2       | version | ~> 1.2.3          | false
            version  | 1.9         | version | ~> 1.2            | true
            version  | 2.0         | version | ~> 1.2            | false
            version  | 7.0         | version | ~> 1              | true
            version  | 1.3.0-beta1 | version | >= 0.6.1          | false
            version  | 1.3.0-beta2 | version | >= 1.3.0-beta1    | true
            version  | 1.3.1-beta2 | version | >= 1.3.0-beta1    | false
            version  | 1.3.0       | version | >= 1.3.0-beta1    | true
            version  | 1.3.0       | version | ~> 1.3.0-beta1    | false
            version  | 1.3.0-beta2 | version | ~> 1.3.0-beta1    | true
            version  | 1.3.0-beta1 | version | != 1.3.0          | true
            version  | 1.3.0beta1  | version | = 1.3.0-beta1     | true
            version  | 1.3.0+ent   | version | = 1.3.0           | true
            version  | one         | version | != 1.3.0          | false
            version  | 1.3.0       | version | >= one            | false
            version  | 1.3.0       | version | >= 1.2,           | false
            version  | 1.3.0       | version | ''                | false
            version  | 1.3.0       | version | => 1.2            | false
            version  | 1..3        | version | >= 0              | false
            version  | 1.3-        | version | >= 0              | false
            F05      | 1.3.0-beta1 | semver  | >= 0.6.1          | true
            F05      | 1.7.0-alpha1 | semver | >= 1.6.0-beta1    | true
            F05      | 1.7.0-beta  | semver  | >= 1.7.0          | false
            F05      | 1.7.0       | semver  | >= 1.7.0-dev      | true
            F05      | 1.3.0-beta1+ent | semver | = 1.3.0-beta1  | true
            F05      | 1.3.0       | semver  | ~> 1.3            | false
            F05      | 1.3.0       | semver  | >= 1.0, ~> 1.3    | false
            F05      | 1.4         | semver  | >= 1.0, < 1.4     | false
            version  | 1.4         | semver  | >= 1.0.0, < 1.5.0 | true
            version  | 1           | semver  | >= 0.9.0          | true
            version  | 1.0.0-rc.11 | semver  | > 1.0.0-rc.2      | true
            version  | 1.0.0-rc.1  | semver  | < 1.0.0-rc.beta   | true
            version  | 1.0.0-rc    | semver  | < 1.0.0-rc.1      | true
            """)
    void comparesVersions(String rule, String left, String operator, String right, boolean expected) {
        for (ConditionParser conditionParser : ConditionParser.values()) {
            NodeCondition condition = NodeCondition.of(constraint(left, operator, right), conditionParser);
            assertEquals(expected, condition.holdsOn(NODE), rule + " " + conditionParser);
        }
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({
        "${node.unique.id}, true",
        "${node.unique.none}, true",
        "${attr.unique.serial}, true",
        "${meta.unique.owner}, true",
        "${unique.hostname}, true",
        "${attr.kernel.name}, false",
        "${node.class}, false",
        "unique, false"
    })
    void knowsWhatEscapesClasses(String target, boolean expected) {
        assertEquals(
                expected,
                NodeCondition.of(constraint(target, "=", "x"), ConditionParser.NEWEST)
                        .isUnique());
        assertEquals(
                expected,
                NodeCondition.of(constraint("x", "=", target), ConditionParser.NEWEST)
                        .isUnique());
    }

    @ParameterizedTest
    @CsvSource({"${attr.kernel.name}, linux", "public, public", "${attr.none},"})
    void resolvesTargets(String written, String expected) {
        String value = NodeTarget.of(written).valueOn(NODE);
        if (expected == null) {
            assertNull(value);
        } else {
            assertEquals(expected, value);
        }
    }

    private static Constraint constraint(String left, String operator, String right) {
        Operator found = Arrays.stream(Operator.values())
                .filter(candidate -> candidate.text().equals(operator))
                .findFirst()
                .orElseThrow();
        return new Constraint(left, found, right);
    }

    private static Node node() {
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put("kernel.name", "linux");
        attributes.put("empty", "");
        attributes.put("list", "a, b,c");
        TreeMap<String, String> meta = new TreeMap<>();
        meta.put("tier", "gold");
        return new Node("n1", "name of n1", "dc1", "big", attributes, meta, Resources.NONE, "gpu", Equipment.PLAIN);
    }
}
