package dev.steppe.jobspec;

import dev.steppe.model.job.Job;
import java.util.List;

/** The result of reading a job document. */
public sealed interface JobReading {
    /**
     * A valid job.
     *
     * @param warnings one for each field of the document that the job does not have
     */
    record Accepted(Job job, List<String> warnings) implements JobReading {
        /** Takes an ordered copy. */
        public Accepted {
            warnings = List.copyOf(warnings);
        }
    }

    /** The document was rejected, for at least one problem; problems are in document order. */
    record Refused(List<DocumentProblem> problems) implements JobReading {
        /** Takes an ordered copy. */
        public Refused {
            problems = List.copyOf(problems);
        }

        /** The messages of all problems. */
        public List<String> messages() {
            return problems.stream().map(DocumentProblem::message).toList();
        }
    }
}
