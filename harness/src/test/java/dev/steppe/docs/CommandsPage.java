package dev.steppe.docs;

import static dev.steppe.docs.MarkdownPage.code;
import static dev.steppe.docs.MarkdownPage.link;
import static dev.steppe.docs.MarkdownPage.plain;
import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The reference of commands: what {@code --help} prints for each, with the options of many commands listed once. */
final class CommandsPage {
    private static final int SHARED_FROM_COMMANDS = 20;
    private static final List<String> HEADER = List.of("Argument", "Meaning");

    private final MarkdownPage page = new MarkdownPage();
    private final CommandSpec root;
    private final Help help;
    /** The rows of shared options, by the commands that have them. */
    private final Map<List<CommandSpec>, List<List<String>>> shared = new LinkedHashMap<>();

    private CommandsPage(CommandSpec root) {
        this.root = root;
        help = root.commandLine().getHelp();
        Map<List<String>, List<CommandSpec>> users = new LinkedHashMap<>();
        withDescendants(root)
                .forEach(command -> options(command)
                        .forEach(option -> users.computeIfAbsent(row(option), absent -> new ArrayList<>())
                                .add(command)));
        users.forEach((row, commands) -> {
            if (commands.size() >= SHARED_FROM_COMMANDS) {
                shared.computeIfAbsent(commands, absent -> new ArrayList<>()).add(row);
            }
        });
    }

    static String of(CommandSpec root) {
        return new CommandsPage(root).write();
    }

    /** The command and the visible commands below it. */
    static Stream<CommandSpec> withDescendants(CommandSpec command) {
        return Stream.concat(Stream.of(command), children(command).flatMap(CommandsPage::withDescendants));
    }

    /** Sorted, because reflection finds the commands that are methods in any order. */
    private static Stream<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .filter(child -> !child.usageMessage().hidden())
                .sorted(Comparator.comparing(CommandSpec::name));
    }

    private static Stream<OptionSpec> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .filter(option -> !option.inherited())
                .sorted(Comparator.comparing(OptionSpec::longestName));
    }

    private String write() {
        page.heading(1, "Commands");
        page.paragraph("Find a command and its options. The program prints the same with `--help`:");
        page.paragraph("```sh\nsteppe job run --help\n```");
        writeChildren(root);
        page.heading(2, "Exit codes");
        writeExitCodes(root);
        page.heading(2, "Conventions");
        paragraphs(root.usageMessage().footer());
        page.heading(2, "Shared options");
        page.paragraph("Every command takes `--help`, and these options:");
        page.table(HEADER, options(root).map(this::row).toList());
        shared.values().forEach(rows -> {
            page.heading(3, title(rows));
            page.table(HEADER, rows);
        });
        withDescendants(root).skip(1).forEach(this::writeCommand);
        return page.toString();
    }

    private static String title(List<List<String>> rows) {
        String first = code(rows.get(0).get(0).split("[`= ]", -1)[1]);
        return rows.size() == 1 ? first : first + " and related options";
    }

    private static String name(CommandSpec command) {
        return command.qualifiedName().substring(command.root().name().length() + 1);
    }

    private void writeCommand(CommandSpec command) {
        page.heading(command.parent() == root ? 2 : 3, name(command));
        page.paragraph(sentences(command.usageMessage().description()));
        writeChildren(command);
        page.table(
                HEADER,
                Stream.<ArgSpec>concat(command.positionalParameters().stream(), options(command))
                        .filter(argument -> !argument.hidden())
                        .map(this::row)
                        .filter(row -> shared.values().stream().noneMatch(rows -> rows.contains(row)))
                        .toList());
        String links = shared.entrySet().stream()
                .filter(group -> group.getKey().contains(command))
                .map(group -> link(title(group.getValue()), title(group.getValue())))
                .collect(joining(", "));
        page.paragraph(links.isEmpty() ? "" : "Shared options: " + links + ".");
        writeExitCodes(command);
        paragraphs(command.usageMessage().footer());
    }

    private void writeChildren(CommandSpec command) {
        page.table(
                List.of("Command", "Purpose"),
                children(command)
                        .map(child -> List.of(
                                link(code(name(child)), name(child)),
                                sentences(child.usageMessage().description()).split("(?<=\\.) ", 2)[0]))
                        .toList());
    }

    private void writeExitCodes(CommandSpec command) {
        page.table(
                List.of("Exit code", "Meaning"),
                command.usageMessage().exitCodeList().entrySet().stream()
                        .map(code -> List.of(code.getKey(), sentences(code.getValue())))
                        .toList());
    }

    private void paragraphs(String... lines) {
        for (String paragraph : String.join(" ", lines).split("%n", -1)) {
            page.paragraph(sentences(paragraph));
        }
    }

    private static String sentences(String... lines) {
        String text = String.join(" ", lines).replace("%n", " ").replace("%%", "%");
        return plain(text.replaceAll("\\s+", " ").replaceAll("(?<![\\w`-])--?[a-z][a-z-]*[a-z]", "`$0`"))
                .strip();
    }

    /** The accepted values and the default, which the help prints in parentheses below the description. */
    private String values(OptionSpec option) {
        Text[][] rows =
                help.createDefaultOptionRenderer().render(option, help.parameterLabelRenderer(), help.colorScheme());
        Text[] last = rows[rows.length - 1];
        String text = last[last.length - 1].plainString();
        if (String.join(" ", option.description()).matches("(?is).*\\bdefault(:| is).*")) {
            // A default that the description explains may depend on the machine.
            text = text.replaceFirst("(; )?default: .*", ")").replace("()", "");
        }
        return rows.length > 1 && text.startsWith("(") ? " " + plain(text) : "";
    }

    private List<String> row(ArgSpec argument) {
        String meaning = sentences(argument.description());
        if (argument instanceof OptionSpec option) {
            String name = option.negatable() ? "--[no-]" + option.longestName().substring(2) : option.longestName();
            String value = option.arity().max() == 0 || option.typeInfo().isBoolean() ? "" : "=" + option.paramLabel();
            String others = Stream.of(option.names())
                    .filter(other -> !other.equals(option.longestName()) && !("-" + other).equals(option.longestName()))
                    .map(other -> ", " + code(other))
                    .collect(joining());
            boolean isRequired = option.required() && option.group() == null;
            return List.of(code(name + value) + others, (isRequired ? "Required. " : "") + meaning + values(option));
        }
        String label = argument.paramLabel()
                + (argument.isMultiValue() && !argument.paramLabel().contains(" ") ? "..." : "");
        return List.of(code(argument.arity().min() == 0 ? "[" + label + "]" : label), meaning);
    }
}
