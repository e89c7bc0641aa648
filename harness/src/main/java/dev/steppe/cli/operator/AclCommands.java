package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code steppe acl}, and what its commands share. */
@Command(
        name = "acl",
        description = "Shows and changes policies, roles and tokens.",
        subcommands = {
            AclTokenCommands.Bootstrap.class,
            AclPolicyCommands.class,
            AclReplicationCommands.class,
            AclRoleCommands.class,
            AclTemplatesCommand.class,
            AclTokenCommands.class
        })
public final class AclCommands extends CommandGroup {
    private static final int INPUT_MAX_BYTES = 1 << 20;

    /** The text of a file, or of standard input for {@code -}. */
    static String read(String file) throws IOException, OperatingFault {
        try (InputStream input = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            byte[] bytes = input.readNBytes(INPUT_MAX_BYTES + 1);
            if (bytes.length > INPUT_MAX_BYTES) {
                throw new OperatingFault(file + " has more than " + INPUT_MAX_BYTES + " bytes: split it");
            }
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    /** References to policies or roles, as the API takes them. */
    static ArrayNode links(List<String> names) {
        ArrayNode links = JsonNodeFactory.instance.arrayNode();
        names.forEach(name -> links.addObject().put("Name", name));
        return links;
    }

    /** A table of these fields of each row. */
    static void table(ReportText text, JsonNode rows, String... fields) {
        text.table(
                Arrays.stream(fields)
                        .map(field -> field.toUpperCase(Locale.ROOT))
                        .toList(),
                rows.valueStream()
                        .map(row -> Arrays.stream(fields)
                                .map(field -> shown(row.path(field)))
                                .toList())
                        .toList());
    }

    /** One line for each of these fields that has a value. */
    static void lines(ReportText text, JsonNode row, String... fields) {
        for (String field : fields) {
            if (!shown(row.path(field)).isEmpty()) {
                text.line(field + ": " + shown(row.path(field)));
            }
        }
    }

    private static String shown(JsonNode value) {
        if (value.isArray()) {
            return value.valueStream().map(AclCommands::shown).collect(Collectors.joining(", "));
        }
        return (value.isObject() ? value.path("Name") : value).asText("");
    }
}
