package dev.steppe.cli.options;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.hcl.HclBody;
import dev.steppe.hcl.HclFault;
import dev.steppe.hcl.HclFile;
import dev.steppe.jobfile.JobVariables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Writes the field {@code Submission} of a request: a job file and its variables. Stateless. */
final class JobSourceDocument {
    private static final String ENVIRONMENT_PREFIX = "NOMAD_VAR_";

    private JobSourceDocument() {}

    /** Null for a file in JSON, and if variables came from a pipe, which cannot be read again. */
    static @Nullable ObjectNode of(byte[] file, JobVariables variables) throws IOException {
        if (HclFile.isJson(file) || !variables.files().stream().allMatch(Files::isRegularFile)) {
            return null;
        }
        try {
            return document(file, variables);
        } catch (HclFault changed) {
            throw new IOException("a file of variables changed while it was read", changed);
        }
    }

    private static ObjectNode document(byte[] file, JobVariables variables) throws IOException, HclFault {
        StringJoiner variableFiles = new StringJoiner("\n");
        for (Path variableFile : variables.files()) {
            variableFiles.add(HclFile.decoded(HclFile.load(variableFile)));
        }
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.put("Source", HclFile.decoded(file)).put("Format", "hcl2").put("Variables", variableFiles.toString());
        ObjectNode flags = document.putObject("VariableFlags");
        // Other values of the environment may be secrets of other jobs.
        for (String name : declaredVariables(file)) {
            String value = variables.environment().get(ENVIRONMENT_PREFIX + name);
            if (value != null) {
                flags.put(name, value);
            }
        }
        variables.assignments().forEach(flags::put);
        return document;
    }

    private static List<String> declaredVariables(byte[] file) throws HclFault {
        List<String> names = new ArrayList<>();
        for (HclBody.Block block : HclFile.parse(file).blocks()) {
            if (block.type().equals("variable")) {
                block.labels().forEach(label -> names.add(label.text()));
            } else if (block.type().equals("variables")) {
                names.addAll(block.body().attributes().keySet());
            }
        }
        return names;
    }
}
