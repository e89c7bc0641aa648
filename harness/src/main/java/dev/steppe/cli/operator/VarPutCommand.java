package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiVariable;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe var put}: replaces all items of a variable. */
@Command(name = "put", description = "Writes a variable with all its items. An existing one needs --force.")
final class VarPutCommand extends VariableWrite {
    /** More than an agent takes. */
    private static final int VALUE_MAX_BYTES = 1 << 20;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "NAME=VALUE",
            description = "An item. NAME=@FILE takes the text of a file, NAME=- that of standard input. Write secrets"
                    + " in one of these forms, so that other users cannot see them in the process list.")
    private List<String> items = new ArrayList<>();

    @Option(
            names = {"--force", "-force"},
            description = "Replace whatever the variable has.")
    private boolean isForced;

    VarPutCommand() {}

    @Override
    long defaultIndex() {
        return isForced ? -1 : 0;
    }

    @Override
    JsonNode send(AgentClient agent, String target) throws OperatingFault, InterruptedException {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        ObjectNode values = body.putObject("Items");
        for (String item : items) {
            int equals = item.indexOf('=');
            if (equals < 1) { // Not quoted: it may be a value.
                throw misused("write each item as NAME=VALUE");
            }
            values.put(item.substring(0, equals), value(item.substring(equals + 1)));
        }
        return agent.put(target, body);
    }

    private static String value(String given) throws OperatingFault {
        boolean isInput = given.equals("-");
        if (!isInput && !given.startsWith("@")) {
            return given.startsWith("\\@") || given.equals("\\-") ? given.substring(1) : given;
        }
        String name = isInput ? "standard input" : given.substring(1);
        try (InputStream in = isInput
                ? new ByteArrayInputStream(System.in.readNBytes(VALUE_MAX_BYTES))
                : Files.newInputStream(Path.of(name))) {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(in.readNBytes(VALUE_MAX_BYTES)))
                    .toString();
        } catch (CharacterCodingException binary) {
            throw new OperatingFault(name + " is no text in UTF-8: encode it, for instance in base64", binary);
        } catch (IOException fault) {
            throw new OperatingFault(name + " cannot be read: " + fault, fault);
        }
    }

    @Override
    int execute(AgentClient agent) throws OperatingFault, InterruptedException {
        ObjectNode written = (ObjectNode) write(agent);
        written.remove("Items");
        print(
                root -> root.set("variable", written),
                text -> text.line("variable " + path() + " written, index "
                        + ApiJson.read(written, ApiVariable.Stub.class).modifyIndex()));
        return 0;
    }
}
