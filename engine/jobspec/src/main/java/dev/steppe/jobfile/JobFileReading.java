package dev.steppe.jobfile;

import dev.steppe.hcl.HclProblem;
import dev.steppe.model.job.Job;
import java.util.List;

/** The result of reading a job file. */
public sealed interface JobFileReading {
    /**
     * The job, for callers that expect a valid file.
     *
     * @throws IllegalArgumentException if the file was rejected; the message has one line for each problem
     */
    default Job orElseThrow() {
        if (this instanceof Refused refused) {
            throw new IllegalArgumentException(String.join("\n", refused.messages()));
        }
        return ((Accepted) this).job();
    }

    /**
     * A valid job.
     *
     * @param document the job in Nomad's JSON format, as a server takes it: {@code {"Job": …}}
     */
    record Accepted(Job job, String document) implements JobFileReading {}

    /** The file was rejected, for at least one problem; problems are in the order of the files. */
    record Refused(List<HclProblem> problems) implements JobFileReading {
        /** Takes an ordered copy. */
        public Refused {
            problems = List.copyOf(problems);
        }

        /** One message for each problem, with file, line and column. */
        public List<String> messages() {
            return problems.stream().map(HclProblem::text).toList();
        }

        /**
         * The former name of {@link #messages}.
         *
         * @deprecated use {@link #messages}
         */
        @Deprecated
        @SuppressWarnings("InlineMeSuggester") // Its annotation is no dependency.
        public List<String> sentences() {
            return messages();
        }
    }
}
