package dev.steppe.leader;

/**
 * Ends the requests that wait for a log which makes no progress, each with the reason of the {@link LogStall}. Owned by
 * the leader agent of every server.
 */
final class StalledWaits {
    private final LogStall stall;
    private final SettledJobs settled;
    private final PipelineRequests pipelines;
    private final Proposals proposals;
    private final GroupRequests group;

    StalledWaits(
            LogStall stall, SettledJobs settled, PipelineRequests pipelines, Proposals proposals, GroupRequests group) {
        this.stall = stall;
        this.settled = settled;
        this.pipelines = pipelines;
        this.proposals = proposals;
        this.group = group;
    }

    /**
     * Ends the waits if the log is stalled. A command that the log has not accepted goes back to its sender, whose next
     * attempt learns the reason.
     *
     * @param awaitsOtherPlanners whether jobs settle only through the entries of another server
     */
    void doWork(long clockMs, boolean awaitsOtherPlanners) {
        long passedMs = stall.check(clockMs);
        if (passedMs == 0) {
            return;
        }
        if (awaitsOtherPlanners) {
            settled.onSilence(passedMs);
        }
        String reason = stall.message();
        if (reason.isEmpty()) {
            return;
        }
        settled.giveUp(reason);
        pipelines.giveUp("the pipeline is resumed in part so far; " + reason);
        proposals.returnWaiting(reason);
        if (stall.isCommitOverdue()) {
            String unknown = "the request is not committed yet, and may still be; " + reason;
            proposals.abandonOpen(unknown);
            group.abandonChanges(unknown);
        }
    }
}
