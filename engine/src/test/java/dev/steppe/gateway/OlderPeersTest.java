package dev.steppe.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A server of an earlier release closes the link on a message that it cannot decode. */
final class OlderPeersTest {
    private static GatewayMessage.Ask report(boolean isFailing) {
        ReportItem item =
                new ReportItem(new AllocationId(1, 1), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY);
        return new GatewayMessage.Propose(7, Command.Report.of("n1", List.of(item.withFailing(isFailing))));
    }

    @Test
    void learnOnlyFromLevelFiveOnWhichReplicasAreFailing() {
        assertEquals(report(true), OlderPeers.readable(report(true), 5));
        assertEquals(report(false), OlderPeers.readable(report(true), 4));
        assertEquals(
                new GatewayMessage.Relayed(1, 2, false, report(false)),
                OlderPeers.readable(new GatewayMessage.Relayed(1, 2, false, report(true)), 4));
    }
}
