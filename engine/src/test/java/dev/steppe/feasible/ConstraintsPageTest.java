package dev.steppe.feasible;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** {@code engine/docs/jobs/constraints.md} lists exactly the operators and targets that exist. */
final class ConstraintsPageTest {
    private final List<String> lines;

    ConstraintsPageTest() throws IOException {
        lines = Files.readAllLines(Path.of("docs/jobs/constraints.md"));
    }

    @Test
    void namesEveryTarget() {
        assertEquals(new TreeSet<>(NodeTarget.NAMES.written()), firsts("| of machines"));
        assertEquals(new TreeSet<>(DeviceTargets.NAMES.written()), firsts("| of devices"));
    }

    @Test
    void namesEveryOperatorWithItsOtherSpellings() {
        assertEquals(new TreeSet<>(Operator.words()), firsts("| operator"));
        for (List<String> row : table("| operator")) {
            for (String other : quoted(row.get(1))) {
                assertEquals(
                        new Constraint("", quoted(row.get(0)).get(0), "").operator(),
                        new Constraint("", other, "").operator(),
                        other);
            }
        }
    }

    @Test
    void namesEveryUnit() {
        String page = String.join(" ", lines);
        int from = page.indexOf("Units are ");
        Set<String> named = new TreeSet<>();
        for (String unit : quoted(page.substring(from, page.indexOf("##", from)))) {
            named.add(unit);
            if (unit.endsWith("B")) {
                named.add(unit + "/s");
            }
        }
        named.remove("/s");
        assertEquals(DeviceUnit.names(), named);
    }

    @Test
    void showsVersionsAsTheyAreCompared() {
        List<List<String>> rows = table("| reported");
        assertTrue(rows.size() > 3);
        for (List<String> row : rows) {
            String version = quoted(row.get(0)).get(0);
            String bound = quoted(row.get(1)).get(0);
            assertEquals(row.get(2), answer(Operator.VERSION, bound, version), row::toString);
            assertEquals(row.get(3), answer(Operator.SEMVER, bound, version), row::toString);
        }
    }

    private static String answer(Operator operator, String bound, String version) {
        return ValuePredicate.of(operator, bound, ConditionParser.NEWEST).accepts(version) ? "yes" : "no";
    }

    /** The quoted texts in the first column. */
    private Set<String> firsts(String head) {
        Set<String> firsts = new TreeSet<>();
        table(head).forEach(row -> firsts.addAll(quoted(row.get(0))));
        return firsts;
    }

    /** Cells of the table whose header starts with {@code head}. */
    private List<List<String>> table(String head) {
        List<List<String>> rows = new ArrayList<>();
        int at = 0;
        while (!lines.get(at).startsWith(head)) {
            at++;
        }
        for (at += 2; at < lines.size() && lines.get(at).startsWith("|"); at++) {
            List<String> cells = new ArrayList<>();
            for (String cell : lines.get(at).substring(1).split("\\|", -1)) {
                cells.add(cell.strip());
            }
            rows.add(cells);
        }
        return rows;
    }

    private static List<String> quoted(String text) {
        List<String> quoted = new ArrayList<>();
        String[] parts = text.split("`", -1);
        for (int i = 1; i < parts.length; i += 2) {
            quoted.add(parts[i]);
        }
        return quoted;
    }
}
