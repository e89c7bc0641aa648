package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Lets nodes fail, return, join and change, and drains them. */
final class NodeOperator {
    private static final long SILENCE_MAX_MS = 40_000;
    private static final long CLOSED_MS = 200;
    private static final int CHANGED_MAX = 8;

    private final EngineWorld world;
    private final SimFleet fleet;

    NodeOperator(EngineWorld world, SimFleet fleet) {
        this.world = world;
        this.fleet = fleet;
    }

    void act(SeededRandom random) {
        SimClient client = random.of(fleet.clients());
        int dice = random.below(100);
        if (dice < 35) {
            fail(List.of(client), random);
        } else if (dice < 42) {
            world.findings().met(EngineMark.MASS_LOSS);
            fail(some(random, (int) random.between(300, 900)), random);
        } else if (dice < 65) {
            drain(random.hits(700) ? List.of(client) : some(random, 250), random);
        } else if (dice < 85) {
            NodeRow.Eligibility eligibility =
                    random.hits(750) ? NodeRow.Eligibility.ELIGIBLE : NodeRow.Eligibility.INELIGIBLE;
            propose(new Command.SetEligibility(ids(some(random, 300)), eligibility));
        } else if (dice < 93) {
            world.tell(fleet.add().nodeId(), "joins");
        } else {
            move(List.of(client), random);
        }
    }

    /** Changes many nodes without harm to their allocations, so that plans in flight no longer hold. */
    void invalidatePlans(SeededRandom random) {
        List<SimClient> clients =
                some(random, Math.min(500, 1_000 * CHANGED_MAX / fleet.clients().size()));
        if (random.hits(500)) {
            move(clients, random);
        } else {
            propose(new Command.SetEligibility(ids(clients), NodeRow.Eligibility.INELIGIBLE));
            world.after(
                    CLOSED_MS, () -> propose(new Command.SetEligibility(ids(clients), NodeRow.Eligibility.ELIGIBLE)));
        }
    }

    private void move(List<SimClient> clients, SeededRandom random) {
        String rack = "r" + random.below(RandomJobs.RACK_COUNT);
        world.tell("fleet", ids(clients) + " move to rack " + rack);
        clients.forEach(client -> client.moveTo(rack));
    }

    /** At least this share of the nodes. */
    private List<SimClient> some(SeededRandom random, int permille) {
        List<SimClient> chosen = new ArrayList<>(fleet.clients());
        int count = (chosen.size() * permille + 999) / 1_000;
        while (chosen.size() > count) {
            chosen.remove(random.below(chosen.size()));
        }
        return chosen;
    }

    private void fail(List<SimClient> clients, SeededRandom random) {
        boolean losesTasks = random.hits(400);
        long silenceMs = random.hits(150) ? SimClient.FOR_EVER : 500 + random.skewed(SILENCE_MAX_MS);
        String duration = silenceMs == SimClient.FOR_EVER ? "for ever" : "for " + silenceMs + " ms";
        world.tell("fleet", ids(clients) + (losesTasks ? " lose power " : " are cut off ") + duration);
        clients.forEach(client -> client.fallSilent(silenceMs, losesTasks));
        if (random.hits(250)) {
            world.leadership().declaredDown(ids(clients));
            propose(new Command.SetNodeStatus(ids(clients), NodeStatus.DOWN));
        }
    }

    private void drain(List<SimClient> clients, SeededRandom random) {
        DrainSpec spec = random.hits(150)
                ? DrainSpec.atOnce()
                : DrainSpec.within(Duration.ofMillis(random.between(2_000, 30_000)));
        propose(new Command.DrainNodes(ids(clients), random.hits(300) ? spec.ignoringSystemJobs() : spec));
    }

    private static List<String> ids(List<SimClient> clients) {
        return clients.stream().map(SimClient::nodeId).toList();
    }

    private void propose(Command command) {
        world.tell("operator", command.toString());
        world.propose(command);
    }
}
