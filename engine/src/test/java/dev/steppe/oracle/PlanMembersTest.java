package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanCommitter;
import dev.steppe.command.Command;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateView;
import dev.steppe.verify.PlanVerdict;
import dev.steppe.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every member of every plan, altered alone, is refused by apply, wholly or in the row that has it; but for
 * {@link #LEGAL} alterations, which make another plan that would do.
 */
final class PlanMembersTest {
    private static final int STEPS = 50;

    /** What may be altered, how, and why nobody can mind. */
    private static final String LEGAL = """
            concludesAt most                        | no view is newer than the log, whatever the plan says
            deployment.adjust.desiredCanaries less  | how many nodes want a restart is the planner's to say
            deployment.adjust.desiredCanaries more  | the same
            deployment.adjust.desiredTotal less     | how many nodes could take it is counted anew by the next answer
            deployment.adjust.desiredTotal more     | the same
            deployment.adjust[] missing             | the next answer does it
            deployment.complete other               | the next answer does it
            deployment.create.desiredCanaries less  | how many nodes want a restart is the planner's to say
            deployment.create.desiredCanaries more  | the same
            deployment.create.desiredTotal less     | of what is still to come, the planner alone knows how much
            deployment.create.desiredTotal more     | the same
            deployment.create[] missing             | a group of which nothing comes now needs no goal
            evalId less                             | another evaluation of the same job is open
            evalId more                             | the same
            evictions.id foreign                    | another one on that node is as unimportant, and as large
            evictions.place less                    | an earlier place is on the same node
            evictions.place more                    | a later place is the first that needs the room
            followUps.trigger ALLOC_RESCHEDULE      | a look that no row names any more does no harm
            followUps.trigger MAX_DISCONNECT_TIMEOUT | the same
            followUps.waitUntilMs less              | looks within five seconds are one
            followUps.waitUntilMs more              | the same, or nobody names it
            followUps.waitUntilMs most              | nobody names it
            followUps[] missing                     | nobody names it
            followUps[] twice                       | a second look finds nothing to do
            marks.followUp less                     | another look comes within the same five seconds
            marks.followUp more                     | the same
            marks.id ended                          | another one failed as well
            marks.id sibling                        | the same, or is not heard of either
            marks.kind FOUND_NO_NODE                | it is one that is placed anew, and finds no node yet
            marks[] missing                         | the next answer does it
            places.canary other                     | what nothing precedes is placed as no canary
            places.held.cores less                  | another core that is free or coming free
            places.held.cores more                  | the same
            places.held.devices.instances another   | another free instance that is as good
            places.held.ports.address another       | another address of the same name where the port is free
            places.held.ports.number less           | another free port, for one that names none
            places.held.ports.number more           | the same
            places.jobVersion less                  | beside canaries, an older version that was released as well
            places.ordinal less                     | a name is as good as the next, and may be there twice for a while
            places.ordinal more                     | the same
            places.previous ended                   | whom it follows is remembered, and decides nothing more
            places.previous none                    | the same
            places.previous sibling                 | another one that the plan stops
            places.rescheduled other                | one that fell silent and failed is placed anew or afresh
            places.score less                       | only how good the node is: explained, never relied on
            places.score more                       | the same
            places[] missing                        | the next answer does it
            places[] twice                          | the group lacks two
            stops.followUp less                     | its client is given no more time
            stops.followUp more                     | another look comes within the same five seconds
            stops.id ended                          | another one that ended, and is given up
            stops.id sibling                        | another one of the job: which are too many is the planner's to say
            stops.reason CANARY                     | it is one
            stops.reason MIGRATING                  | it is to move
            stops.reason NOT_NEEDED                 | nobody can tell
            stops.reason RECONNECTED                | it replaced one that lives
            stops.reason RESCHEDULED                | it failed
            stops.reason UPDATED                    | it runs another version
            stops[] missing                         | the next answer does it
            updates.id sibling                      | another one that runs an older version
            updates[] missing                       | the next answer does it
            """;

    private final PlanVerifier verifier = new PlanVerifier();
    private final TreeMap<String, Long> accepted = new TreeMap<>();
    private final Set<String> refused = new TreeSet<>();

    @Test
    void areRefusedIfWrongAlone() {
        run(1, 25);
        assertTrue(refused.size() > 150, () -> "few alterations: " + refused);
    }

    @Test
    @Tag("extended")
    void areRefusedIfWrongAloneInManyRegions() {
        Set<String> stale = legal();
        stale.removeAll(run(1, 2_000));
        assertEquals(new TreeSet<>(), stale, "called legal, and never accepted");
    }

    /** Answers the alterations that were accepted, which are all legal ones. */
    private Set<String> run(long firstSeed, int count) {
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            live(seed);
        }
        Set<String> seen = new TreeSet<>(accepted.keySet());
        accepted.keySet().removeAll(legal());
        assertEquals(new TreeMap<>(), accepted, "accepted, by seed and step");
        return seen;
    }

    private static Set<String> legal() {
        Set<String> legal = new TreeSet<>();
        LEGAL.lines()
                .forEach(line -> legal.add(line.substring(0, line.indexOf('|')).strip()));
        return legal;
    }

    private void live(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        RegionHistory region = new RegionHistory(random);
        PlanCommitter queue = region.newCommitter();
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (int step = 0; step < STEPS; step++) {
            region.disturb();
            Evaluation evaluation = region.due();
            StateView view = region.view();
            PlanAttempt attempt = planner.attempt(evaluation, view);
            Plan plan = attempt.plan();
            if (plan != null) {
                List<Plan> wrong = alter(plan, region, seed * 1_000 + step);
                if (!wrong.isEmpty()) {
                    offer(wrong.get(random.nextInt(wrong.size())), region, queue);
                }
                queue.commit(plan, region::apply);
            }
            region.apply(new Command.ConcludeEvaluations(
                    RegionHistory.TERM,
                    List.of(new Command.ConcludeEvaluations.Conclusion(
                            evaluation.id(), attempt.conclusion(), attempt.snapshotIndex(), attempt.failures()))));
        }
    }

    /**
     * Verifies every alteration at the time of the view and at that of its commit; returns those of which nothing holds
     * at the commit.
     */
    private List<Plan> alter(Plan plan, RegionHistory region, long where) {
        StateView view = region.view();
        List<Plan> wrong = new ArrayList<>();
        for (AlteredPlans.Altered altered : AlteredPlans.of(plan, view)) {
            verify(altered, view, view.logTimeMs(), where);
            if (verify(altered, view, region.nowMs(), where) instanceof PlanVerdict.Refused) {
                wrong.add(altered.plan());
            }
        }
        return wrong;
    }

    private PlanVerdict verify(AlteredPlans.Altered altered, StateView view, long nowMs, long where) {
        PlanVerdict verdict = verifier.verify(altered.plan(), view, nowMs);
        if (verdict instanceof PlanVerdict.Accepted) {
            accepted.putIfAbsent(altered.change(), where);
        } else {
            refused.add(altered.change());
        }
        return verdict;
    }

    /** Apply refuses the plan, and nothing changes. */
    private static void offer(Plan wrong, RegionHistory region, PlanCommitter queue) {
        long stateHash = region.view().stateHash();
        assertInstanceOf(PlanAnswer.Refused.class, queue.commit(wrong, region::apply), wrong::toString);
        assertEquals(stateHash, region.view().stateHash(), wrong::toString);
    }
}
