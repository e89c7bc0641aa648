package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.move.FailedSuccessors;
import dev.steppe.move.WatchedSuccessor;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader stores the watch of a healthy successor for as long as it lasts. */
final class WatchedSuccessorsTest {
    private static final JobKey WEB = JobKey.of("web");

    private final ManualLog log = ManualLog.withNode();
    private final ManualServer server = new ManualServer(log, 1, 0, -1);

    private Allocation healNewest() {
        List<Allocation> rows = log.view().allocationsOfJob(WEB);
        Allocation row = rows.get(rows.size() - 1);
        log.write(Command.Report.of(
                row.nodeId(),
                List.of(new ReportItem(row.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY))));
        server.pass(1_000);
        return row;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletesTheRowWhenTheWatchEnds(boolean fails) {
        log.submit(Job.of(
                "web", TaskGroup.of("g", 1, Task.of("t", "exec", 100, 100)).withUpdate(Update.NONE)));
        server.lead();
        Allocation first = healNewest();
        log.register("n2");
        server.propose(
                new Command.QueueMoves(List.of(new Command.ChangeMoves.Change(first.id(), "n2")), List.of(), null));
        Allocation successor = healNewest();
        assertEquals(List.of(successor.id()), WatchedSuccessor.TABLE.keys(log.view()));

        if (fails) {
            log.report(successor, Allocation.ClientStatus.FAILED);
        }
        server.pass(fails ? 1_000 : 1_000_000);
        server.pass(1_000);

        assertEquals(List.of(), WatchedSuccessor.TABLE.keys(log.view()));
        assertEquals(fails, FailedSuccessors.on(log.view(), "n2").refuses(WEB));
    }
}
