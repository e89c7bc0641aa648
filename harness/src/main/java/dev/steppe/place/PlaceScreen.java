package dev.steppe.place;

import dev.steppe.jobspec.Times;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.place.PlaceResult.Noted;
import dev.steppe.place.PlaceResult.Placement;
import dev.steppe.place.PlaceResult.Stopped;
import dev.steppe.place.world.World;
import dev.steppe.planner.NodeVerdict;
import dev.steppe.planner.Remedy;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The result as text: first what would happen, then why the remaining allocations found no node. */
public final class PlaceScreen {
    private static final int MILLIONTHS = 1_000_000;

    private static final int NAMED_MAX = 10;

    private final PrintWriter out;

    /** Prints to {@code out}. */
    public PlaceScreen(PrintWriter out) {
        this.out = out;
    }

    /** Prints the answer about {@code world}. */
    public void print(World world, PlaceResult result) {
        Evaluation requested = world.evaluation();
        out.println("Job " + requested.job().id() + ", " + requested.trigger().text() + ": "
                + result.status().name().toLowerCase(Locale.ROOT) + ". "
                + result.placements().size()
                + " placed, " + result.stops().size() + " stopped, "
                + result.inPlace().size() + " updated in place.");
        placements(world, result.placements());
        stops(world, result.stops());
        disconnects(world, result.disconnects());
        deployment(result);
        for (GroupFailure failure : result.failures()) {
            failure(failure, result.remedies().get(failure.group()));
        }
        if (!result.evaluations().isEmpty()) {
            out.println();
            for (Evaluation row : result.evaluations()) {
                String when = row.waitUntilMs() == 0 ? "" : " at " + Times.text(row.waitUntilMs());
                out.println("Then job " + row.job().id() + " is asked again" + when + " ("
                        + row.trigger().text() + ", " + row.status().name().toLowerCase(Locale.ROOT) + ").");
            }
        }
        result.nodes().forEach(this::nodes);
    }

    private void placements(World world, List<Placement> placements) {
        List<List<String>> rows = new ArrayList<>();
        for (Placement placement : placements) {
            Allocation row = placement.row();
            List<String> notes = new ArrayList<>();
            row.held().ports().forEach(port -> notes.add(port.label() + "=" + port.number()));
            if (!row.held().cores().isEmpty()) {
                notes.add("cores " + row.held().cores());
            }
            row.held().devices().forEach(device -> notes.add(device.group() + " " + device.instances()));
            placement
                    .preempted()
                    .forEach(id -> notes.add("evicts " + world.ids().text(id)));
            if (row.previous() != null) {
                notes.add("replaces " + world.ids().text(row.previous()));
            }
            if (row.origin().canary()) {
                notes.add("canary");
            }
            String score = String.format(Locale.ROOT, "%.3f", row.score() / (double) MILLIONTHS);
            rows.add(List.of(placement.name(), row.nodeId(), score, String.join(", ", notes)));
        }
        table(List.of("PLACED", "NODE", "SCORE", "WITH"), rows);
    }

    private void stops(World world, List<Stopped> stops) {
        List<List<String>> rows = new ArrayList<>();
        for (Stopped stopped : stops) {
            rows.add(List.of(
                    world.ids().nameOf(stopped.row().id(), ""),
                    world.ids().text(stopped.row().id()),
                    stopped.row().status().causeText()));
        }
        table(List.of("STOPPED", "ALLOCATION", "BECAUSE"), rows);
    }

    private void disconnects(World world, List<Noted> disconnects) {
        List<List<String>> rows = new ArrayList<>();
        for (Noted noted : disconnects) {
            rows.add(List.of(
                    world.ids().nameOf(noted.id(), ""), world.ids().text(noted.id()), "its node is not heard of"));
        }
        table(List.of("WAITED FOR", "ALLOCATION", "BECAUSE"), rows);
    }

    private void deployment(PlaceResult result) {
        Deployment deployment = result.deployment();
        if (deployment != null) {
            List<List<String>> rows = new ArrayList<>();
            for (Deployment.GroupState group : deployment.groups()) {
                rows.add(List.of(
                        group.group(),
                        Integer.toString(group.desiredTotal()),
                        Integer.toString(group.canaries().desiredCount())));
            }
            table(List.of("DEPLOYMENT OF", "TO BRING UP", "CANARIES"), rows);
        }
        for (Deployment update : result.deploymentUpdates()) {
            out.println();
            out.println("A deployment becomes " + update.status().name().toLowerCase(Locale.ROOT)
                    + (update.description().isEmpty() ? "" : ": " + update.description()) + ".");
        }
    }

    private void failure(GroupFailure failure, @Nullable Remedy remedy) {
        out.println();
        out.println("Group " + failure.group() + ": no node for " + failure.unplacedCount() + ", of "
                + failure.nodesEvaluated() + " that were asked.");
        failure.reasons().forEach((reason, count) -> out.println("  " + count + " x " + reason));
        if (remedy != null) {
            out.println("  " + remedy.message());
        }
    }

    /** Groups nodes with the same verdict. */
    private void nodes(String group, List<NodeVerdict> verdicts) {
        Map<String, List<String>> byReason = new TreeMap<>();
        for (NodeVerdict verdict : verdicts) {
            String reason = verdict.kind().name().toLowerCase(Locale.ROOT)
                    + (verdict.reasons().isEmpty() ? "" : ": " + String.join("; ", verdict.reasons()));
            byReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(verdict.nodeId());
        }
        List<List<String>> rows = new ArrayList<>();
        byReason.forEach((reason, nodes) -> rows.add(List.of(reason, Integer.toString(nodes.size()), some(nodes))));
        table(List.of("GROUP " + group, "COUNT", "NODES"), rows);
    }

    /** The first few names, since a whole fleet does not fit on a screen. */
    private static String some(List<String> nodes) {
        int more = nodes.size() - NAMED_MAX;
        return more <= 0
                ? String.join(" ", nodes)
                : String.join(" ", nodes.subList(0, NAMED_MAX)) + " and " + more + " more (--json names them)";
    }

    private void table(List<String> head, List<List<String>> rows) {
        if (rows.isEmpty()) {
            return;
        }
        int[] widths = new int[head.size()];
        for (int column = 0; column < widths.length; column++) {
            widths[column] = head.get(column).length();
            for (List<String> row : rows) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        out.println();
        line(head, widths);
        rows.forEach(row -> line(row, widths));
    }

    private void line(List<String> row, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int column = 0; column < widths.length; column++) {
            line.append(row.get(column))
                    .append(" ".repeat(widths[column] - row.get(column).length() + 2));
        }
        out.println(line.toString().stripTrailing());
    }
}
