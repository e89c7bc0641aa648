package dev.steppe.sim.region;

import dev.steppe.sim.Course;
import dev.steppe.sim.Scene;
import dev.steppe.sim.SceneFormat;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.Simulation;
import dev.steppe.sim.World;
import java.io.PrintWriter;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The worlds of several regions, for {@link Simulation}. Each seed plays rollouts, and then replication.
 *
 * <p>They run the engine's agents on a simplified log that commits in order.
 */
public final class RegionSimulation {
    static final World<Setting> ROLLOUTS = new Rollouts();
    static final World<ReplicationRun.Setup> REPLICATION = new Replication();
    static final List<World<?>> WORLDS = List.of(ROLLOUTS, REPLICATION);

    private RegionSimulation() {}

    /** {@link Simulation#run} for these worlds. */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        return Simulation.run(WORLDS, firstSeed, seedCount, safetyNs, lines, narrator);
    }

    /** {@link Simulation#replay} for these worlds. */
    public static Map<String, Object> replay(String scene, @Nullable PrintWriter lines, Consumer<String> narrator)
            throws ParseException {
        return Simulation.replay(WORLDS, scene, lines, narrator);
    }

    /** The setup fixes the regions and their nodes, so any other name is a mistake. */
    private static String objection(List<String> regions, Scene.Step step) {
        if (!(step instanceof Scene.Timed timed)) {
            return step instanceof Scene.Given ? "this world has no given steps" : "";
        }
        return switch (timed.action()) {
            case RegionRun.Action.InRegion action -> objection("region", action.region(), regions);
            case ReplicationRun.Action.Operate action -> objection("region", action.region(), regions);
            case ReplicationRun.Action.Disturb action -> objection("region", action.region(), regions);
            case RegionRun.Action.OnNode action -> {
                List<String> nodes = regions.stream()
                        .flatMap(region -> RandomFleet.nodeIds(region).stream())
                        .toList();
                yield objection("node", action.node(), nodes);
            }
            default -> "";
        };
    }

    private static String objection(String kind, String name, List<String> known) {
        return known.contains(name) ? "" : "there is no " + kind + " \"" + name + "\" among " + known;
    }

    private static final class Rollouts implements World<Setting> {
        private final SceneFormat<Setting> format = new SceneFormat<>(
                "region",
                Setting.class,
                List.of(RegionRun.Action.class),
                List.of(Setting.calm(1)),
                (setting, step) -> objection(setting.regions(), step));

        @Override
        public SceneFormat<Setting> format() {
            return format;
        }

        @Override
        public Setting drawSetup(Course course) {
            return Setting.draw(course);
        }

        @Override
        public SeedOutcome play(Setting setup, Course course, long faultsMs, @Nullable PrintWriter lines) {
            return new RegionRun(setup, course, faultsMs, lines, SimPlugin.OWN).play();
        }

        @Override
        public List<Setting> smallerSetups(Setting setup) {
            return IntStream.range(1, setup.regions().size())
                    .mapToObj(setup::withFirstRegions)
                    .toList();
        }
    }

    private static final class Replication implements World<ReplicationRun.Setup> {
        private final SceneFormat<ReplicationRun.Setup> format = new SceneFormat<>(
                "replication",
                ReplicationRun.Setup.class,
                List.of(ReplicationRun.Action.class),
                List.of(),
                (setup, step) -> objection(ReplicationRun.SETTING.regions(), step));

        @Override
        public SceneFormat<ReplicationRun.Setup> format() {
            return format;
        }

        @Override
        public ReplicationRun.Setup drawSetup(Course course) {
            return new ReplicationRun.Setup();
        }

        @Override
        public SeedOutcome play(ReplicationRun.Setup setup, Course course, long faultsMs, @Nullable PrintWriter lines) {
            return new ReplicationRun(course, faultsMs, lines).play();
        }
    }
}
