package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Behaviour common to all commands. */
final class SteppeMainTest {
    @Test
    void everyCommandCanBeQuiet() {
        assertTrue(check(SteppeMain.commandLine()) > 10);
    }

    @Test
    void describesACalledCommandAloneAsAmongAll() {
        Map<String, CommandLine> all = SteppeMain.commandLine().getSubcommands();
        all.forEach((name, command) -> {
            CommandLine called = SteppeMain.commandLineFor("--debug", name, "place");
            assertEquals(
                    name.equals("status") ? all.keySet() : Set.of(name),
                    called.getSubcommands().keySet());
            assertEquals(
                    command.getUsageMessage(),
                    Objects.requireNonNull(called.getSubcommands().get(name)).getUsageMessage());
        });
        assertTrue(SteppeMain.commandLineFor("--help").getSubcommands().size() > 10);
    }

    private static int check(CommandLine command) {
        assertNotNull(
                command.getCommandSpec().findOption("--quiet"),
                () -> command.getCommandSpec().qualifiedName());
        return 1
                + command.getSubcommands().values().stream()
                        .mapToInt(SteppeMainTest::check)
                        .sum();
    }
}
