package dev.steppe.pipeline;

import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders a set of jobs so that each job follows the jobs that it awaits. Works in portions, and is used by one thread.
 */
public final class ResumptionOrder {
    private final SortedMap<JobKey, JobVersion> jobs;
    private final Iterator<JobVersion> unvisited;
    private final Set<JobKey> visited = new HashSet<>(); // look-up only
    /** The path of a depth-first search, its last job first. */
    private final ArrayDeque<Visit> path = new ArrayDeque<>();

    private final List<JobKey> ordered = new ArrayList<>();

    private record Visit(JobKey job, Iterator<String> awaitedIds) {}

    public ResumptionOrder(SortedMap<JobKey, JobVersion> jobs) {
        this.jobs = jobs;
        unvisited = jobs.values().iterator();
    }

    /** Takes up to so many steps; returns the order once it is complete, and null before. */
    public @Nullable List<JobKey> advance(int stepCount) {
        for (int step = 0; step < stepCount && ordered.size() < jobs.size(); step++) {
            Visit last = path.peekFirst();
            if (last == null) {
                visit(unvisited.next());
            } else if (last.awaitedIds.hasNext()) {
                visit(jobs.get(new JobKey(last.job.namespace(), last.awaitedIds.next())));
            } else {
                ordered.add(path.removeFirst().job);
            }
        }
        return ordered.size() < jobs.size() ? null : ordered;
    }

    private void visit(@Nullable JobVersion job) {
        if (job != null && visited.add(job.key())) {
            path.addFirst(new Visit(job.key(), Dependency.allOf(job.spec()).iterator()));
        }
    }
}
