package dev.steppe.leader;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.metrics.StageTimer;
import dev.steppe.model.job.JobKey;
import dev.steppe.runtime.CallbackFault;
import dev.steppe.server.planning.ServerWatch;

/** Forwards to another watch, and keeps its exceptions away from the calling agents. */
public record GuardedWatch(ServerWatch watch) implements ServerWatch {
    @Override
    public void written(int memberId, long lastIndex, int byteCount) {
        // The log itself catches the exceptions of this and the next two methods.
        watch.written(memberId, lastIndex, byteCount);
    }

    @Override
    public void forced(int memberId, long tookNs) {
        watch.forced(memberId, tookNs);
    }

    @Override
    public void committed(int memberId, long index) {
        watch.committed(memberId, index);
    }

    @Override
    public void reached(Station station, JobKey job) {
        try {
            watch.reached(station, job);
        } catch (Throwable e) {
            CallbackFault.threw(watch, e);
        }
    }

    @Override
    public void answered(JobKey job, PlanAnswer response, StageTimer timer) {
        try {
            watch.answered(job, response, timer);
        } catch (Throwable e) {
            CallbackFault.threw(watch, e);
        }
    }

    @Override
    public void repaired(JobKey job, String change) {
        try {
            watch.repaired(job, change);
        } catch (Throwable e) {
            CallbackFault.threw(watch, e);
        }
    }

    @Override
    public void searchFailed(Throwable fault) {
        try {
            watch.searchFailed(fault);
        } catch (Throwable e) {
            CallbackFault.threw(watch, e);
        }
    }

    @Override
    public void applied(int memberId, long index) {
        try {
            watch.applied(memberId, index);
        } catch (Throwable e) {
            CallbackFault.threw(watch, e);
        }
    }
}
