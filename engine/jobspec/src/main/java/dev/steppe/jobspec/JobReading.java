package dev.steppe.jobspec;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import java.util.List;

/** The result of reading a job document. */
public sealed interface JobReading {
    /**
     * A valid job.
     *
     * @param warnings one for each field of the document that the job does not have
     * @param literalGroups the groups without what {@link TaskPorts} adds; empty if no task has ports of its own
     */
    record Accepted(Job job, List<String> warnings, List<TaskGroup> literalGroups) implements JobReading {
        /** Takes an ordered copy. */
        public Accepted {
            warnings = List.copyOf(warnings);
            literalGroups = List.copyOf(literalGroups);
        }

        /** Creates the result for a job whose tasks have no ports of their own. */
        public Accepted(Job job, List<String> warnings) {
            this(job, warnings, List.of());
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
