package dev.steppe.agent.routes.job;

import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Region.Done;
import dev.steppe.command.EntryEffect;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/** The responses to writes of jobs. None has the index of a later write, with which its sender could overwrite that. */
final class JobResponses {
    private JobResponses() {}

    /** No evaluation was created. */
    static Written unchanged(long jobModifyIndex, long index) {
        return new Written(index, new ApiJob.Changed("", 0, jobModifyIndex, "", index));
    }

    static Written written(ApiJob.Changed change) {
        return new Written(change.index(), change);
    }

    /** The response to a write that is one log entry of this region. */
    static ApiJob.Changed changed(JobKey key, Done done) {
        long modifyIndex = subject(key, done).modifyIndex();
        return change(
                done,
                done.evaluationOf(key),
                modifyIndex == 0 ? done.index() : Math.min(modifyIndex, done.index()),
                done.index());
    }

    /** A purge is the last change of its job. */
    static ApiJob.Changed stopped(JobKey key, Done done, boolean isPurged) {
        return isPurged ? change(done, done.evaluationOf(key), done.index(), done.index()) : changed(key, done);
    }

    /** The job after the entry. A leader of an older build reports only the version, which is then looked up. */
    static EntryEffect.Subject subject(JobKey key, Done done) {
        EntryEffect effect = done.effect();
        return effect != null
                ? effect.subject()
                : EntryEffect.Subject.ofJob(
                        done.version() < 0 ? done.state().view().job(key) : version(key, done));
    }

    /**
     * The response to a submission to several regions, which takes several entries after {@code beforeIndex}. Its
     * version identifies the rows that they wrote here. There is no evaluation while this region waits for its turn.
     */
    static ApiJob.Changed rolledOut(JobKey key, Done done, long beforeIndex) {
        StateView view = done.state().view();
        JobVersion own = version(key, done);
        // If the version was superseded before it started, only its deployment is left.
        long index = own != null
                ? own.indexes().jobModifyIndex()
                : view.deploymentsOfJob(key).stream()
                        .filter(deployment -> deployment.version().jobVersion() == done.version())
                        .mapToLong(Deployment::createIndex)
                        .max()
                        .orElse(1);
        long nextIndex = view.jobVersions(key).stream()
                .filter(row -> row.version() > done.version())
                .mapToLong(row -> row.indexes().jobModifyIndex())
                .min()
                .orElse(Long.MAX_VALUE);
        long evaluation = view.evaluationsOfJob(key).stream()
                .filter(row -> row.trigger() == Evaluation.Trigger.JOB_REGISTER
                        && row.createIndex() >= Math.max(index, beforeIndex + 1)
                        && row.createIndex() < nextIndex)
                .mapToLong(Evaluation::id)
                .findFirst()
                .orElse(0);
        return change(done, evaluation, index, index);
    }

    /** The version that the request has written; null if it is no longer kept. */
    static @Nullable JobVersion version(JobKey key, Done done) {
        return new JobWriter(done.state().rows())
                .versions(key).stream()
                        .filter(row -> row.version() == done.version()
                                && (done.index() == 0 || row.indexes().createIndex() <= done.index()))
                        .findFirst()
                        .orElse(null);
    }

    private static ApiJob.Changed change(Done done, long evaluation, long jobModifyIndex, long index) {
        String evalId = done.state().rows().ids().evaluationText(evaluation);
        return new ApiJob.Changed(evalId, Evaluation.indexOf(evaluation), jobModifyIndex, /* warnings= */ "", index);
    }
}
