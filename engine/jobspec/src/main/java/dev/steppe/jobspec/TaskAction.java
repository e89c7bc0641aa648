package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** A command that the author of a job has named, for operators to run beside a task. */
public record TaskAction(String name, String command, List<String> arguments) {
    /** The field of a task that lists them. */
    static final String FIELD = "Actions";

    private static final int NAME_MAX_CHARS = 128;

    /** Takes a copy. */
    public TaskAction {
        arguments = List.copyOf(arguments);
    }

    /** The actions of {@code task}, in their order. */
    public static List<TaskAction> of(Task task) {
        return of(task, (field, message) -> {});
    }

    /** The same; {@code problems} gets each field that is wrong, with a message. */
    public static List<TaskAction> of(Task task, BiConsumer<String, String> problems) {
        if (!mayName(task.opaque()) && !mayName(task.loose())) {
            return List.of();
        }
        Map<String, Json> fields;
        try {
            fields = CanonicalFields.MEANING.of(
                    JobBlocks.TASK, KeptFields.together(task.opaque(), task.loose(), Set.of()));
        } catch (OperatingFault unreadable) {
            return List.of(); // GroupSettingsReader reports it.
        }
        ObjectReader reader = new ObjectReader(new Json.Obj(fields, Json.Place.START), "", Problems.forgiving());
        List<TaskAction> actions = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (ObjectReader block : reader.objects(FIELD)) {
            TaskAction action =
                    new TaskAction(block.text("Name", ""), block.text("Command", ""), block.texts("Args", List.of()));
            if (!isName(action.name)) {
                block.problem("Name", "must have 1 to " + NAME_MAX_CHARS + " characters, and no space");
            } else if (!names.add(action.name)) {
                block.problem(
                        "Name", "is " + JsonText.printable(action.name) + " for the second time; names must differ");
            }
            if (action.command.isEmpty()) {
                block.problem("Command", "is missing; name a program");
            }
            actions.add(action);
        }
        reader.problems().found().forEach(problem -> problems.accept(problem.field(), problem.violation()));
        return Collections.unmodifiableList(actions);
    }

    /** Spares most tasks the parsing of their kept fields. An escape could spell the name too. */
    private static boolean mayName(Opaque kept) {
        String text = kept.text().toLowerCase(Locale.ROOT);
        return text.contains("action") || text.contains("\\u");
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= NAME_MAX_CHARS
                && name.chars().noneMatch(letter -> letter == 0 || Character.isWhitespace(letter));
    }

    /** The program and its arguments. */
    public List<String> words() {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(arguments);
        return words;
    }
}
