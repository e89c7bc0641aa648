package dev.steppe.agent.state;

import dev.steppe.agent.api.RegionRows;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.DisplacedRows;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.Set;

/**
 * One state of a region with the log index at which each of its tables last changed. Immutable.
 *
 * @param rows the state, ready to be written
 * @param changes the last change of each table
 */
public record RegionState(RegionRows rows, Changes changes) {
    /** The tables of a state. */
    public enum Table {
        JOBS,
        ALLOCATIONS,
        EVALUATIONS,
        DEPLOYMENTS,
        NODES,
        /** Scheduler configuration, node pools and volumes. */
        SETTINGS,
        KEY_VALUES,
        /** The catalog, which is derived from the others. */
        SERVICES
    }

    /** Log indexes, from 1. A change before the first view that was seen counts as made by that view. */
    public record Changes(
            long jobs,
            long allocations,
            long evaluations,
            long deployments,
            long nodes,
            long settings,
            long keyValues,
            long services) {
        static Changes allAt(long index) {
            long at = Math.max(1, index);
            return new Changes(at, at, at, at, at, at, at, at);
        }

        /** The changes after {@code view}, whose journal begins where {@code before} ends. */
        Changes next(StateView before, StateView view, boolean hasServices) {
            Journal journal = view.journal();
            long at = view.index();
            boolean isSameConfig = before.sharesSettingsWith(view)
                    || (before.config().equals(view.config())
                            && before.pools().equals(view.pools())
                            && before.volumes().equals(view.volumes()));
            // To readers, the states of tasks are part of their allocations.
            long taskStateCount = journal.keys().stream()
                    .filter(key -> key.startsWith(TaskStateKeys.PREFIX))
                    .count();
            DisplacedRows gone = journal.displaced();
            boolean hasAllocations = !journal.allocations().isEmpty() || taskStateCount > 0;
            return new Changes(
                    journal.hasJobs() ? at : jobs,
                    !hasAllocations && gone.removedAllocations().isEmpty() ? allocations : at,
                    journal.evaluations().length + gone.removedEvaluations().size() == 0 ? evaluations : at,
                    journal.deployments().length + gone.removedDeployments().size() == 0 ? deployments : at,
                    before.nodeHash() == view.nodeHash() ? nodes : at,
                    isSameConfig ? settings : at,
                    journal.keys().size() == taskStateCount ? keyValues : at,
                    hasServices ? at : services);
        }

        private long of(Table table) {
            return switch (table) {
                case JOBS -> jobs;
                case ALLOCATIONS -> allocations;
                case EVALUATIONS -> evaluations;
                case DEPLOYMENTS -> deployments;
                case NODES -> nodes;
                case SETTINGS -> settings;
                case KEY_VALUES -> keyValues;
                case SERVICES -> services;
            };
        }

        /** The last change of any of these tables. */
        public long of(Set<Table> tables) {
            long last = 1;
            for (Table table : tables) {
                last = Math.max(last, of(table));
            }
            return last;
        }
    }

    /** The last entry of this state as Raft numbers it, without the shift that a restore adds. */
    public long raftIndex() {
        return view().index() - view().shift().index();
    }

    public StateView view() {
        return rows.view();
    }
}
