package dev.steppe.cli.tools;

import dev.steppe.base.OperatingFault;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobFileReading;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.job.Job;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Reads a job file named on the command line. */
public final class JobFile {
    private JobFile() {}

    /**
     * The job in {@code file}, which is in HCL or JSON. The fault has one message for each problem, with the file, the
     * field and the position.
     */
    public static Job read(Path file, JobVariables variables) throws OperatingFault, IOException {
        JobFileReading reading = JobFileReader.read(file, variables);
        if (reading instanceof JobFileReading.Accepted accepted) {
            return accepted.job();
        }
        throw new OperatingFault(String.join(System.lineSeparator(), ((JobFileReading.Refused) reading).messages()));
    }

    /** The job in {@code document}, in JSON. The fault has one message for each problem, with {@code where}. */
    public static Job read(String where, byte[] document) throws OperatingFault {
        JobReading reading = JobDocumentReader.read(document);
        if (reading instanceof JobReading.Accepted accepted) {
            return accepted.job();
        }
        List<String> messages = ((JobReading.Refused) reading).messages();
        throw new OperatingFault(messages.stream()
                .map(message -> where + ": " + message)
                .collect(Collectors.joining(System.lineSeparator())));
    }
}
