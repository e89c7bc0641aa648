package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.command.CommandTypes;
import dev.steppe.command.Role;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CommandTableTest {
    static Stream<Class<?>> commands() {
        return CommandTypes.all().stream().sorted(Comparator.comparing(Class::getName));
    }

    /** A row cannot be built without a format, a role and a handler. */
    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandHasARowWhoseRoleAgreesWithItsInterface(Class<?> type) {
        Role role = CommandTable.of(type).role();
        assertEquals(role == Role.NODE || role == Role.JOB_OWNER, Command.OfClient.class.isAssignableFrom(type));
        assertEquals(role == Role.OPERATOR, Command.OfOperator.class.isAssignableFrom(type));
    }

    @Test
    void thePageOfBoundsHasExactlyOneRowForEachCommand() throws IOException {
        String page = Files.readString(Path.of("docs/internals/bounds.md"));
        String table = page.substring(page.indexOf("## Commands"), page.indexOf("## After each command"));
        List<String> listed = table.lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(line -> Stream.of(line.split("\\|")[1].split(",")))
                .map(name -> name.strip().replace("`", ""))
                .sorted()
                .toList();

        assertEquals(commands().map(Class::getSimpleName).distinct().sorted().toList(), listed);
    }

    @Test
    void refusesOnlyWhatTheLevelOfTheRegionCannotDecode() {
        Command hold = move(RolloutVerb.HOLD);
        Command run = move(RolloutVerb.RUN);
        assertEquals(
                Refusal.of(RefusalCode.LEVEL_TOO_LOW, "complete, pause, resume or drop its part of a rollout"),
                CommandTable.of(hold).checkLevel(hold, 0));
        assertNull(CommandTable.of(hold).checkLevel(hold, 1));
        assertNull(CommandTable.of(run).checkLevel(run, 0));
    }

    private static Command move(RolloutVerb verb) {
        return new Command.MoveRollout(verb, "rollout", JobKey.of("web"), 1, StatusReason.NONE, "east");
    }
}
