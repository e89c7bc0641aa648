package dev.steppe.cli.options;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.console.ReadableFile;
import dev.steppe.hcl.HclFile;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobFileReading;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The job file that a command sends to an agent, and the values of its variables. */
public final class JobFileArgument {
    private static final String STANDARD_INPUT = "-";
    private static final int INPUT_MAX_BYTES = 4 << 20;

    @Parameters(
            paramLabel = "FILE",
            converter = Name.class,
            description = "A job file in HCL or JSON; - for standard input.")
    private String name = "";

    @Mixin
    private VariableOptions variables = new VariableOptions();

    public JobFileArgument() {}

    /** Accepts a readable file, and a dash. */
    public static final class Name implements ITypeConverter<String> {
        Name() {}

        @Override
        public String convert(String text) {
            return text.equals(STANDARD_INPUT)
                    ? text
                    : new ReadableFile().convert(text).toString();
        }
    }

    /**
     * A valid job.
     *
     * @param body {@code {"Job": …}}, as an agent takes it
     * @param file the content of the job file
     */
    @SuppressWarnings("ArrayRecordComponent") // Nothing compares submissions.
    public record Submission(Job job, ObjectNode body, byte[] file) {
        /** The field {@code region} of the file; empty if it has none. */
        public String region() {
            // Like an agent, takes the name of a field in any letter case.
            return body.path("Job")
                    .propertyStream()
                    .filter(field -> field.getKey().equalsIgnoreCase("Region"))
                    .map(field -> field.getValue().asText(""))
                    .findFirst()
                    .orElse("");
        }

        /** The regions of its {@code multiregion} block, in their order. */
        public List<String> regions() {
            Multiregion multiregion = job.multiregion();
            return multiregion == null ? List.of() : multiregion.regionNames();
        }
    }

    /** Reads the file. The fault has a message for each problem, with its line and column. */
    public Submission read() throws OperatingFault, IOException {
        return read(name);
    }

    /** As it was given. */
    public String name() {
        return name;
    }

    /** Reads another file, with the same variables. */
    public Submission read(String file) throws OperatingFault, IOException {
        boolean isPiped = file.equals(STANDARD_INPUT);
        byte[] content = isPiped ? System.in.readNBytes(INPUT_MAX_BYTES) : HclFile.load(Path.of(file));
        JobFileReading reading = JobFileReader.read(isPiped ? "standard input" : file, content, variables.variables());
        if (reading instanceof JobFileReading.Accepted accepted) {
            return new Submission(accepted.job(), parsed(accepted.document()), content);
        }
        throw new OperatingFault(String.join(System.lineSeparator(), ((JobFileReading.Refused) reading).messages()));
    }

    /** Adds the file and its variables to the body, so that the region keeps them, unless the file is JSON anyway. */
    public void attachSource(Submission submission) throws IOException {
        ObjectNode source = JobSourceDocument.of(submission.file(), variables.variables());
        if (source != null) {
            submission.body().set("Submission", source);
        }
    }

    private static ObjectNode parsed(String document) {
        try {
            return (ObjectNode) Jackson.MAPPER.readTree(document);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a document that was written cannot be read", e);
        }
    }
}
