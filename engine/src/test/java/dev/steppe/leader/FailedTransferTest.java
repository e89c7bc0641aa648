package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.leader.SteppedCluster.Server;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.raft.api.ChangeListener;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.server.ServerFixture;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A leader offers its leadership to a server that is cut off. Its log declines proposals meanwhile, and its term goes
 * on afterwards. The region gives up waiting before a lease expires.
 */
final class FailedTransferTest {
    private static final JobKey WEB = JobKey.of("web");

    private SteppedCluster region;
    private Server leader;
    private long term;

    @BeforeEach
    void open() throws OperatingFault {
        region = new SteppedCluster(true);
        leader = region.settledLeader();
        term = leader.node.status().term();
        leader.propose(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
        region.until(() -> leader.view().nodeCount() == 1 && leader.view().level() > 0);
        region.settledLeader();
    }

    @AfterEach
    void close() {
        region.close();
    }

    @Test
    void concludesAnEvaluationAfterwards() {
        leader.submit(ServerFixture.job(WEB, 9));
        beginTransfer();
        region.until(() -> leader.view().evaluationsOfJob(WEB).stream()
                .anyMatch(row -> row.status() == Evaluation.Status.BLOCKED));
        assertEquals(term, leader.node.status().term());
    }

    @Test
    void continuesADeploymentAfterwards() {
        leader.submit(JobFixture.job(WEB.id(), JobFixture.group("web", 1, JobFixture.rolling(1), "a")));
        region.until(() -> leader.view().allocationCountOf(WEB) == 1);
        region.settledLeader();
        Allocation row = leader.view().allocationsOfJob(WEB).get(0);
        ReportItem healthy = new ReportItem(row.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY);
        leader.propose(Command.Report.of(row.nodeId(), List.of(healthy)));
        beginTransfer();
        region.until(() -> leader.view().deploymentsOfJob(WEB).get(0).status() == DeploymentStatus.SUCCESSFUL);
        assertEquals(term, leader.node.status().term());
    }

    /** What the leader has been sent is appended before, and committed during the transfer. */
    private void beginTransfer() {
        leader.work();
        Server target = region.servers.get((region.servers.indexOf(leader) + 1) % region.servers.size());
        region.isolate(target);
        ProposeVerdict verdict =
                leader.node.transferLeadership(target.node.status().memberId(), new ChangeListener() {
                    @Override
                    public void onDone() {}

                    @Override
                    public void onRefused(String reason) {}

                    @Override
                    public void onUnknown(String reason) {}
                });
        assertEquals(ProposeVerdict.ACCEPTED, verdict);
    }
}
