package dev.steppe.reconcile;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A complete reconciliation result as lines of text.
 *
 * <pre>
 * counts web Place=5 Ignore=8   counters other than 0, as in the document of steppe place
 * place 5..9                    new names
 * replace 3                     replaces a lost or migrating allocation
 * retry 2                       replaces a failed allocation
 * update 0..3                   destructive update to the current version
 * canary 0,1                    runs beside the old version
 * … as v0                       if it runs another version than the current one
 * … uncounted                   if it is not part of the existing deployment
 * in place 0..9                 in-place update to the current version
 * stop lost 4 look=1            reason, ordinals, and the number of the follow-up
 * look 1 alloc-failure +15s     a follow-up
 * deploy 10 canaries 2, adjust 10 canaries 2, cancel v0, complete
 * </pre>
 */
final class CaseAnswer {
    private final CaseWorld world;
    private final ReconcileResult answer;
    private final Map<String, List<String>> names = new LinkedHashMap<>();

    private CaseAnswer(CaseWorld world, ReconcileResult result) {
        this.world = world;
        this.answer = result;
    }

    static List<String> lines(CaseWorld world, ReconcileResult result) {
        return new CaseAnswer(world, result).lines();
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>();
        answer.desiredUpdates().forEach((group, tally) -> lines.add(("counts " + group + " " + counts(tally)).strip()));
        answer.placements().forEach(this::add);
        answer.updates().forEach(update -> add("in place", update.id(), ""));
        answer.stops().forEach(stop -> add("stop " + word(stop.reason()), stop.id(), look(stop.followUp())));
        answer.marks().forEach(mark -> add(word(mark.kind()), mark.id(), look(mark.followUp())));
        names.forEach((key, ordinals) -> lines.add(key.replace("*", ranges(ordinals))));
        for (int i = 0; i < answer.followUps().size(); i++) {
            Plan.FollowUp followUp = answer.followUps().get(i);
            lines.add("look " + (i + 1) + " " + followUp.trigger().text() + " +"
                    + (followUp.waitUntilMs() - CaseWorld.NOW_MS) / 1_000 + "s");
        }
        for (Plan.GroupGoal goal : answer.deployment().create()) {
            lines.add("deploy " + prefix(goal.group()) + goal.desiredTotal()
                    + (goal.desiredCanaries() == 0 ? "" : " canaries " + goal.desiredCanaries()));
        }
        for (Plan.GroupGoal goal : answer.deployment().adjust()) {
            lines.add("adjust " + prefix(goal.group()) + goal.desiredTotal() + " canaries " + goal.desiredCanaries());
        }
        if (answer.deployment().cancelId() != 0) {
            lines.add("cancel v" + world.versionOf(answer.deployment().cancelId()));
        }
        if (answer.deployment().complete()) {
            lines.add("complete");
        }
        return lines;
    }

    private static String look(int followUp) {
        return followUp == 0 ? "" : " look=" + followUp;
    }

    private void add(Placement placement) {
        String verb = placement.canary() && placement.previous() == null
                ? "canary"
                : placement.rescheduled()
                        ? "retry"
                        : placement.stop() != null ? "update" : placement.previous() != null ? "replace" : "place";
        boolean isCurrent = placement.version().version() == world.current().version();
        String version = isCurrent ? "" : " as v" + placement.version().version();
        boolean isDeployed =
                answer.active() != null || !answer.deployment().create().isEmpty();
        String counted = isCurrent && isDeployed && !placement.inDeployment() ? " uncounted" : "";
        String canary = placement.canary() && placement.previous() != null ? " canary" : "";
        add(verb, placement.group(), placement.ordinal(), canary + version + counted);
    }

    private void add(String verb, AllocationId id, String suffix) {
        Allocation.Slot slot = world.allocation(id).slot();
        add(verb, slot.group(), slot.ordinal(), suffix);
    }

    private void add(String verb, String group, int ordinal, String suffix) {
        names.computeIfAbsent(verb + " " + prefix(group) + "*" + suffix, unused -> new ArrayList<>())
                .add(String.valueOf(ordinal));
    }

    private static String prefix(String group) {
        return group.equals("web") ? "" : group + " ";
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The counters other than 0, by the names that they have in the document of {@code steppe place}. */
    static String counts(Map<Change, Integer> tally) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        counts.put("Place", tally.getOrDefault(Change.PLACE, 0));
        counts.put("Stop", tally.getOrDefault(Change.STOP, 0));
        counts.put("Ignore", tally.getOrDefault(Change.IGNORE, 0));
        counts.put("Migrate", tally.getOrDefault(Change.MIGRATE, 0));
        counts.put("DestructiveUpdate", tally.getOrDefault(Change.DESTRUCTIVE_UPDATE, 0));
        counts.put("InPlaceUpdate", tally.getOrDefault(Change.IN_PLACE_UPDATE, 0));
        counts.put("Canary", tally.getOrDefault(Change.CANARY, 0));
        counts.put("Disconnect", tally.getOrDefault(Change.DISCONNECT, 0));
        counts.put("Reconnect", tally.getOrDefault(Change.RECONNECT, 0));
        counts.put("RescheduleNow", tally.getOrDefault(Change.RESCHEDULE_NOW, 0));
        counts.put("RescheduleLater", tally.getOrDefault(Change.RESCHEDULE_LATER, 0));
        return counts.entrySet().stream()
                .filter(count -> count.getValue() != 0)
                .map(count -> count.getKey() + "=" + count.getValue())
                .collect(Collectors.joining(" "));
    }

    /** {@code 0..3,7}; duplicates are listed as often as they occur. */
    private static String ranges(List<String> ordinals) {
        TreeMap<Integer, Integer> counts = new TreeMap<>();
        ordinals.forEach(ordinal -> counts.merge(Integer.valueOf(ordinal), 1, Integer::sum));
        StringBuilder text = new StringBuilder();
        TreeSet<Integer> left = new TreeSet<>(counts.keySet());
        while (!left.isEmpty()) {
            int first = left.first();
            int last = first;
            while (left.remove(last) && left.contains(last + 1)) {
                last++;
            }
            text.append(text.isEmpty() ? "" : ",").append(first).append(last == first ? "" : ".." + last);
        }
        counts.forEach((ordinal, count) -> text.append(("," + ordinal).repeat(count - 1)));
        return text.toString();
    }
}
