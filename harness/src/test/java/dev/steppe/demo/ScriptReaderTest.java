package dev.steppe.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a script may contain, and the messages about what it may not. */
final class ScriptReaderTest {
    private static RolloutScript read(String... lines) throws OperatingFault {
        return ScriptReader.read("a.txt", List.of(lines));
    }

    @Test
    void readsStepsWithAlternatives() throws OperatingFault {
        RolloutScript script =
                read("# why", "regions a=2 b", "", "submit v1 at=b canary=1 -> running  pending | refused: ...");
        ScriptStep step = script.steps().get(0);
        assertEquals(4, step.line());
        assertEquals(List.of("v1"), step.operands());
        assertTrue(step.accepts("running pending"));
        assertTrue(step.accepts("refused: because"));
        assertFalse(step.accepts("running"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "submit v1|line 1: the regions are missing: begin with a line such as 'regions tokyo=3 amsterdam=2'",
                "regions A|line 1: 'A' cannot be a region: use each name once, with small letters, digits and -",
                "regions a=x|line 1: a must be a number from 0 to 10000, not 'x'",
                "regions a;servers 4|line 2: a region has 1, 3, 5 or 7 servers, not 4",
                "regions a;job size=3|line 2: the job has no setting 'size'; there are approval, auto_promote, ...",
                "regions a;submit v1 bake=soon|line 2: bake must be a duration such as 90s or 10m, not 'soon'",
                "regions a;submit v1 on_failure=x|line 2: on_failure must be fail_all or fail_local, not 'x'",
                "regions a;submit|line 2: write 'submit RELEASE [at=REGION] [SETTING=VALUE…]'",
                "regions a;cut b|line 2: there is no region 'b'; there are a",
                "regions a;after noon -> running|line 2: after must be a duration such as 90s or 10m, not 'noon'",
                "regions a;clock a soon|line 2: the change of the clock must be a duration such as 90s or 10m, not 'soon'",
                "regions a;job cron=now|line 2: cron must be one word such as @hourly, not 'now'",
                "regions a;launch|line 2: there is no step 'launch'; there are submit, race, ...",
                "regions a;-> running|line 2: a step begins with what it does, such as 'wait -> successful'",
                "regions a -> running|line 1: 'regions' describes the regions and has no output: leave out the arrow"
            })
    void namesTheLineThatIsWrong(String lines, String message) {
        List<String> text = new ArrayList<>(List.of(lines.split(";")));
        OperatingFault fault = assertThrows(OperatingFault.class, () -> ScriptReader.read("a.txt", text));
        String expected = "a.txt, " + message;
        String actual = String.valueOf(fault.getMessage());
        assertEquals(expected, expected.endsWith("...") ? actual.substring(0, expected.length() - 3) + "..." : actual);
    }
}
