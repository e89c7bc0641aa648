package dev.steppe.check.scheduling;

import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;
import java.util.Locale;

/** Tests whether a {@link Scorer} keeps the contract that planners rely on. */
public final class ScorerContract {
    private static final int SCORE_MAX = 1_000_000;

    private final Scorer scorer;
    private final SampleFleet fleet;
    private final Violations breaches = new Violations();

    private ScorerContract(Scorer scorer, long seed) {
        this.scorer = scorer;
        fleet = new SampleFleet(seed);
    }

    /**
     * The violations of the contract that {@code scorer} shows on a fleet generated from {@code seed}, each once: an
     * invalid name; a score out of range; an answer that changes between calls or depends on the insertion order of
     * nodes and allocations; a modified proposal; more than {@link Violations#BYTES_MAX} allocated per answer; or an
     * exception. Takes some milliseconds.
     */
    public static List<String> breaches(Scorer scorer, long seed) {
        ScorerContract contract = new ScorerContract(scorer, seed);
        contract.breaches.unlessThrown(contract::exercise);
        return contract.breaches.found();
    }

    private void exercise() {
        String name = scorer.name();
        breaches.addIf(name.isBlank() || !name.equals(name.toLowerCase(Locale.ROOT)), "its name is not in lower case");
        breaches.addIf(!name.equals(scorer.name()), "its name changes");
        StateView view = fleet.view(false);
        ProposedState proposal = new ProposedState(view);
        ProposedState reversed = new ProposedState(fleet.view(true));
        for (JobVersion job : fleet.jobs()) {
            Wish request =
                    new Wish(job, job.spec().groups().get(0), 0, SchedulerConfig.DEFAULT, Wish.Where.ANYWHERE, false);
            int[] scores = new int[fleet.nodes().size()];
            for (int i = 0; i < scores.length; i++) {
                scores[i] = scoreOf(i, request, proposal);
                breaches.addIf(
                        scores[i] != Scorer.ABSENT && (scores[i] < -SCORE_MAX || scores[i] > SCORE_MAX),
                        "a score is out of range");
            }
            for (int i = scores.length - 1; i >= 0; i--) {
                breaches.addIf(scoreOf(i, request, proposal) != scores[i], "the same question gets another answer");
                breaches.addIf(
                        scoreOf(i, request, reversed) != scores[i],
                        "the answer hangs on the order of machines or allocations");
            }
        }
        for (int ordinal = 0; ordinal < fleet.nodes().size(); ordinal++) {
            boolean isSame = proposal.liveOn(ordinal).equals(new ProposedState(view).liveOn(ordinal));
            breaches.addIf(!isSame, "it changes the proposal");
        }
        Wish wanted = new Wish(
                fleet.jobs().get(0),
                fleet.jobs().get(0).spec().groups().get(0),
                0,
                SchedulerConfig.DEFAULT,
                Wish.Where.ANYWHERE,
                false);
        NodeRow row = view.nodeAt(0);
        breaches.addIfCostly(() -> scorer.score(wanted, row, proposal));
    }

    private int scoreOf(int position, Wish request, ProposedState proposal) {
        Node node = fleet.nodes().get(position);
        NodeRow row = proposal.view().node(node.id());
        if (row == null) {
            throw new IllegalStateException("the fleet has no " + node.id());
        }
        return scorer.score(request, row, proposal);
    }
}
