package dev.steppe.demo;

import dev.steppe.agent.object.ApiRehearsal;
import dev.steppe.agent.routes.job.Rehearser;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.sim.region.Rehearsal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Offers {@code steppe rehearse} to the agent, which finds this class as a service. */
public final class SimulatedRehearser implements Rehearser {
    @Override
    public ApiRehearsal rehearse(Scenario scenario, BooleanSupplier isOverdue) throws OperatingFault {
        Job job = scenario.job();
        Optional<String> hindrance = DemoJob.hindrance(job);
        if (hindrance.isPresent()) {
            throw new OperatingFault(hindrance.get());
        }
        List<Rehearsal.Planned> faults =
                scenario.faults().stream().map(SimulatedRehearser::planned).toList();
        Rehearsal.Result result = new Rehearsal(
                        job, DemoNodes.byRegion(job, scenario.nodeCount()), faults, scenario.seed())
                .run(isOverdue);
        return new ApiRehearsal(
                result.outcome(),
                result.elapsedMs(),
                result.parts().stream().map(SimulatedRehearser::region).toList(),
                result.events().stream().map(SimulatedRehearser::event).toList());
    }

    private static Rehearsal.Planned planned(Fault fault) {
        String constant = fault.kind().toUpperCase(Locale.ROOT).replace('-', '_');
        return new Rehearsal.Planned(Rehearsal.Fault.valueOf(constant), fault.region(), fault.at());
    }

    private static ApiRehearsal.Region region(Rehearsal.Part part) {
        DemoReport.Region region = DemoReport.Region.of(part);
        return new ApiRehearsal.Region(
                region.name(),
                region.status(),
                region.statusDescription(),
                region.counts().desired(),
                region.counts().healthy(),
                region.revertStatus());
    }

    private static ApiRehearsal.Event event(Rehearsal.Event event) {
        return event.status() == null
                ? new ApiRehearsal.Event(event.atMs(), event.region(), null, event.event(), event.detail())
                : new ApiRehearsal.Event(
                        event.atMs(), event.region(), event.status().text(), null, event.detail());
    }
}
