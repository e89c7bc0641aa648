package dev.steppe.jobfile;

import dev.steppe.base.Internal;
import dev.steppe.hcl.Functions;
import dev.steppe.hcl.HclFile;
import dev.steppe.hcl.HclProblem;
import dev.steppe.hcl.Place;
import dev.steppe.jobspec.DocumentProblem;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads a job file in HCL or in Nomad's JSON format; see {@code engine/docs/reference/job-file.md}. The content decides
 * which of them it is, not the name of the file.
 */
public final class JobFileReader {
    private JobFileReader() {}

    /** The job in {@code file} with the defaults of its variables, or every problem found in it. */
    public static JobFileReading read(Path file) throws IOException {
        return read(file, JobVariables.NONE);
    }

    /** The job in {@code file}, or every problem found in it. Expressions may read other files. */
    public static JobFileReading read(Path file, JobVariables variables) throws IOException {
        return read(file.toString(), HclFile.load(file), variables);
    }

    /** The job in a document of the user who runs this program, such as standard input. */
    public static JobFileReading read(String name, byte[] document, JobVariables variables) {
        return read(name, document, variables, Functions.withFiles());
    }

    /**
     * The job in {@code document}.
     *
     * @param name of the document in messages
     * @param functions that expressions may call; without files for a document from elsewhere
     */
    @Internal
    public static JobFileReading read(String name, byte[] document, JobVariables variables, Functions functions) {
        if (!HclFile.isJson(document)) {
            return new HclJob(name, functions).read(document, variables);
        }
        if (variables.areGiven()) {
            return new JobFileReading.Refused(List.of(new HclProblem(
                    name,
                    Place.START,
                    "The file is in JSON, which has no variables; write the job in HCL to use them")));
        }
        JobReading reading = JobDocumentReader.read(document);
        if (reading instanceof JobReading.Accepted accepted) {
            return new JobFileReading.Accepted(accepted.job(), JobDocumentReader.plain(document, accepted.job()));
        }
        return new JobFileReading.Refused(((JobReading.Refused) reading)
                .problems().stream().map(problem -> plain(name, problem)).toList());
    }

    private static HclProblem plain(String name, DocumentProblem problem) {
        String subject = problem.field().isEmpty() ? "The document" : problem.field();
        return new HclProblem(name, new Place(problem.line(), problem.column()), subject + " " + problem.violation());
    }
}
