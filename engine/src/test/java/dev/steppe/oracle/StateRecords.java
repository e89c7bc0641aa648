package dev.steppe.oracle;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The result of every public read of a view, under the name of the read: by id, by job, by node and by table. */
final class StateRecords {
    private final StateView view;
    private final SortedMap<String, Object> results = new TreeMap<>();

    private StateRecords(StateView view) {
        this.view = view;
    }

    /** Reads that return null are omitted. */
    static SortedMap<String, Object> of(StateView view) {
        StateRecords records = new StateRecords(view);
        StateContent content = view.content();
        for (int i = content.jobFrom(0); i != StateContent.NONE; i = content.jobFrom(i + 1)) {
            records.readJob(content.jobKeyAt(i));
        }
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            records.readNode(view.nodeAt(ordinal));
        }
        records.readAllocations(content);
        records.readEvaluations(content);
        records.readDeployments(content);
        records.readRegion();
        return records.results;
    }

    private void readJob(JobKey key) {
        String job = " of job " + key.namespace() + "/" + key.id();
        put("current version" + job, view.job(key));
        put("stable version" + job, view.stableVersion(key));
        put("staged version" + job, view.staged(key));
        put("versions" + job, view.jobVersions(key));
        for (JobVersion version : view.jobVersions(key)) {
            put("version " + version.version() + job, view.jobVersion(key, version.version()));
        }
        put("allocations" + job, view.allocationsOfJob(key));
        put("evaluations" + job, view.evaluationsOfJob(key));
        put("deployments" + job, view.deploymentsOfJob(key));
        put("activity" + job, List.of(view.isUnderWay(key), view.lastLaunchMs(key)));
    }

    private void readNode(NodeRow row) {
        String id = row.node().id();
        int ordinal = row.ordinal();
        NodeColumns.Page page = view.nodes().page(ordinal >> NodeColumns.PAGE_SHIFT);
        int place = ordinal % NodeColumns.PAGE_ROWS;
        put("node " + id, view.node(id));
        put("live allocations on " + id, view.liveAllocationsOn(ordinal));
        put("allocations shutting down on " + id, view.shuttingDownOn(ordinal));
        put(
                "free capacity and live count of " + id,
                List.of(
                        view.freeCpuMhz(ordinal),
                        view.freeMemoryMb(ordinal),
                        view.freeDiskMb(ordinal),
                        view.liveCountOn(ordinal)));
        put(
                "columns of " + id,
                List.of(
                        page.freeCpuMhz()[place],
                        page.freeMemoryMb()[place],
                        page.freeDiskMb()[place],
                        page.capacityCpuMhz()[place],
                        page.capacityMemoryMb()[place],
                        page.capacityDiskMb()[place],
                        page.eligible()[place],
                        view.className(page.nodeClass()[place])));
    }

    private void readAllocations(StateContent content) {
        List<Allocation> table = new ArrayList<>();
        for (int i = content.allocationFrom(0); i != StateContent.NONE; i = content.allocationFrom(i + 1)) {
            Allocation row = content.allocationAt(i);
            table.add(row);
            String name = "allocation " + row.id().term() + "." + row.id().sequence();
            Allocation.Origin origin = row.origin();
            put(name, view.allocation(row.id()));
            put("version of " + name, view.jobVersion(row.slot().job(), origin.jobCreateIndex(), origin.jobVersion()));
        }
        put("table of allocations", List.of(content.allocationCount(), table));
    }

    private void readEvaluations(StateContent content) {
        List<Evaluation> table = new ArrayList<>();
        for (int i = content.evaluationFrom(0); i != StateContent.NONE; i = content.evaluationFrom(i + 1)) {
            Evaluation row = content.evaluationAt(i);
            table.add(row);
            put("evaluation " + row.id(), Arrays.asList(view.evaluation(row.id()), view.hasAllocationsOf(row)));
        }
        List<Evaluation> open = new ArrayList<>();
        view.forEachOpenEvaluation(open::add);
        put("table of evaluations", List.of(content.evaluationCount(), table));
        put("open evaluations", open);
    }

    private void readDeployments(StateContent content) {
        List<Deployment> table = new ArrayList<>();
        for (int i = content.deploymentFrom(0); i != StateContent.NONE; i = content.deploymentFrom(i + 1)) {
            Deployment row = content.deploymentAt(i);
            table.add(row);
            put("deployment " + row.id(), view.deployment(row.id()));
        }
        List<Deployment> open = new ArrayList<>();
        view.forEachOpenDeployment(open::add);
        put("table of deployments", List.of(content.deploymentCount(), table));
        put("open deployments", open);
    }

    private void readRegion() {
        List<JobVersion> jobs = new ArrayList<>();
        view.forEachJob(jobs::add);
        put("table of jobs", jobs);
        put("configuration", view.config());
        put("pools", view.pools());
        put("volumes", view.volumes());
        put("key-value table", view.content().keyValues());
    }

    private void put(String name, @Nullable Object result) {
        if (result != null) {
            results.put(name, result);
        }
    }
}
