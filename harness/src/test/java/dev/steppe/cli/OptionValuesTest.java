package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.console.Range;
import java.io.StringWriter;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

final class OptionValuesTest {
    private static final CommandLine STEPPE = SteppeMain.commandLine();

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String arguments) {
        return CommandRun.execute(out, err, List.of(arguments.split(" ", -1)));
    }

    private static Stream<CommandLine> withSubcommands(CommandLine line) {
        return Stream.concat(
                Stream.of(line), line.getSubcommands().values().stream().flatMap(OptionValuesTest::withSubcommands));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "load --nodes 0               | --nodes must be 1 to 100000, not 0",
                "load --nodes many            | --nodes must be 1 to 100000, not many",
                "load --nodes 99999999999     | --nodes must be 1 to 100000, not 99999999999",
                "load --rate 0                | --rate must be above 0 and at most 10000000, not 0",
                "load --rate NaN              | --rate must be above 0 and at most 10000000, not NaN",
                "load --closed 0              | --closed must be at least 1, not 0",
                "load --warm-up -1            | --warm-up must be at least 0, not -1",
                "load --jobs 5 --warm-up 6    | --warm-up must be 0 to 5 jobs, not 6",
                "load --planners 65           | --planners must be 1 to 64, not 65",
                "load --seed x                | --seed must be a whole number, not x",
                "load --layout=odd            | --layout must be dedicated, shared or invoked, not odd",
                "load --replicas 2            | --replicas: a region has 1, 3, 5 or 7 servers, not 2",
                "demo --servers=4             | --servers: a region has 1, 3, 5 or 7 servers, not 4",
                "demo --speed 0.5             | --speed must be 1 to 10000, not 0.5",
                "demo --on-failure fail       | --on-failure must be default, fail_all or fail_local, not fail",
                "sim --world moon             | --world must be raft, region, engine or pipeline, not moon",
                "sim --world raft --seconds 0 | --seconds must be above 0 and at most 3600, not 0",
                "place --world nowhere.json   | --world: cannot read nowhere.json: name a readable file",
                "replay azure --flavors .     | --flavors: cannot read .: name a readable file",
                "replay openb --decimal-mark x| --decimal-mark: write point or comma, not x",
            })
    void refusalNamesTheOptionAndWhatItAccepts(String arguments, String message) {
        assertEquals(64, run(arguments));
        String command = arguments.substring(0, arguments.indexOf(" --"));
        assertEquals(
                message + " (see steppe " + command + " --help)", err.toString().strip());
        assertEquals("", out.toString());
    }

    @Test
    void helpSaysWhatIsAcceptedAndWhatIsUsual() {
        assertEquals(0, run("load --nodes 0 --help"));
        String unwrapped = out.toString().replaceAll("\\s+", " ");
        assertTrue(
                unwrapped.contains("(c1m, c2m, steady, single, dispatch, backlog, services or mixed; default: c1m)"),
                out::toString);
        assertTrue(out.toString().contains("(0 to 90; default: 0)"), out::toString);
        assertTrue(out.toString().contains("(1 to 100000)"), out::toString);
    }

    /**
     * An option that several commands share is one field, so that it reads, checks and explains itself the same. Those
     * of {@code tls create} are about files, not about servers that it starts.
     */
    @ParameterizedTest
    @ValueSource(strings = {"--json", "--seed", "--dir", "--planners", "--servers", "--replicas", "--decimal-mark"})
    void sharedOptionIsDeclaredOnce(String name) {
        List<Object> fields = withSubcommands(STEPPE)
                .filter(line -> !line.getCommandSpec().qualifiedName().contains(" tls "))
                .map(line -> line.getCommandSpec().findOption(name))
                .filter(Objects::nonNull)
                .map(OptionSpec::userObject)
                .toList();
        assertTrue(fields.size() > 1, name);
        assertEquals(1, Set.copyOf(fields).size(), fields::toString);
    }

    @Test
    void everyNumberOfATestRunHasARange() {
        for (String name : new String[] {"load", "demo", "sim"}) {
            for (OptionSpec option :
                    STEPPE.getSubcommands().get(name).getCommandSpec().options()) {
                boolean isNumber = (option.type().isPrimitive() && option.type() != boolean.class)
                        || Number.class.isAssignableFrom(option.type());
                if (isNumber
                        && option.converters().length == 0
                        && !option.longestName().equals("--seed")) {
                    assertTrue(((Field) option.userObject()).isAnnotationPresent(Range.class), option.longestName());
                }
            }
        }
    }
}
