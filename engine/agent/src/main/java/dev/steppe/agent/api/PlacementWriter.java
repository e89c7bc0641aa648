package dev.steppe.agent.api;

import dev.steppe.agent.object.ApiPlacement;
import dev.steppe.agent.object.ApiPlacement.Amounts;
import dev.steppe.agent.object.ApiPlacement.Candidate;
import dev.steppe.agent.object.ApiPlacement.Obstacle;
import dev.steppe.api.DryRun;
import dev.steppe.api.DryRun.GroupPlan;
import dev.steppe.api.DryRun.NodeVerdict;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Restriction;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes why the groups of a dry run find no node, in a size that does not grow with the fleet. */
public final class PlacementWriter {
    private static final int CANDIDATES_MAX = 20;

    private final RegionRows rows;
    private final boolean namesNodes;

    /** {@code namesNodes}: whether the reader may see nodes. */
    public PlacementWriter(RegionRows rows, boolean namesNodes) {
        this.rows = rows;
        this.namesNodes = namesNodes;
    }

    /** The groups with allocations that found no node, in the order of the job. */
    public List<ApiPlacement.Group> unplaced(DryRun run) {
        List<ApiPlacement.Group> groups = new ArrayList<>();
        for (GroupPlan plan : run.groups()) {
            GroupFailure failure = plan.failure();
            if (failure != null) {
                QuotaShortage shortage = failure.quotaShortage();
                List<NodeVerdict> verdicts = plan.nodes();
                groups.add(new ApiPlacement.Group(
                        plan.group(),
                        failure.unplacedCount(),
                        verdicts.isEmpty()
                                ? null
                                : Amounts.of(verdicts.get(0).amounts().asked()),
                        shortage == null ? null : shortage.detail(),
                        restrictions(failure),
                        obstacles(verdicts),
                        plan.remedy() == null ? null : remedy(plan.remedy())));
            }
        }
        return groups;
    }

    /** The restrictions that stopped the group without being counted for any node, except the quota. */
    private static List<String> restrictions(GroupFailure failure) {
        return failure.exhaustedReasons().entrySet().stream()
                .filter(counted -> counted.getValue() == 0)
                .map(Map.Entry::getKey)
                .filter(reason -> reason.code() != ReasonCode.QUOTA && Restriction.of(reason) != null)
                .map(CodedReason::text)
                .sorted()
                .toList();
    }

    /** The most frequent reasons come first. */
    private List<Obstacle> obstacles(List<NodeVerdict> verdicts) {
        Map<List<String>, List<NodeVerdict>> byReasons = verdicts.stream()
                .filter(verdict -> !verdict.fits())
                .collect(Collectors.groupingBy(NodeVerdict::reasons, LinkedHashMap::new, Collectors.toList()));
        return byReasons.entrySet().stream()
                .map(entry -> new Obstacle(entry.getKey(), entry.getValue().size(), nearest(entry.getValue())))
                .sorted(Comparator.comparingInt(Obstacle::nodeCount).reversed())
                .toList();
    }

    private List<Candidate> nearest(List<NodeVerdict> verdicts) {
        return !namesNodes
                ? List.of()
                : verdicts.stream()
                        .sorted(Comparator.comparingDouble(verdict -> shortfall(verdict.amounts())))
                        .limit(CANDIDATES_MAX)
                        .map(verdict -> candidate(verdict.nodeId(), verdict.amounts()))
                        .toList();
    }

    /** The sum of the fractions of the request that the node lacks. */
    private static double shortfall(DryRun.Amounts amounts) {
        Resources requested = amounts.asked();
        Resources free = amounts.free();
        return shortfall(requested.cpuMhz(), free.cpuMhz())
                + shortfall(requested.memoryMb(), free.memoryMb())
                + shortfall(requested.diskMb(), free.diskMb());
    }

    private static double shortfall(int requested, int free) {
        return Math.max(0, (double) requested - free) / Math.max(1, requested);
    }

    private ApiPlacement.Remedy remedy(DryRun.Remedy remedy) {
        Map<String, Double> devices = new LinkedHashMap<>();
        remedy.lessDeviceThousandths().forEach((name, thousandths) -> devices.put(name, thousandths / 1_000.0));
        return new ApiPlacement.Remedy(
                Amounts.of(remedy.less()),
                remedy.lessCores(),
                devices,
                remedy.lessAmounts().toMap(),
                remedy.lessLimits().toMap(),
                remedy.conditions(),
                namesNodes ? candidate(remedy.nodeId(), remedy.amounts()) : null);
    }

    private Candidate candidate(String nodeId, DryRun.Amounts amounts) {
        NodeRow row = rows.view().node(nodeId); // The dry run may have read a newer state.
        return new Candidate(
                rows.ids().nodeText(nodeId), row == null ? "" : row.node().name(), Amounts.of(amounts.free()));
    }
}
