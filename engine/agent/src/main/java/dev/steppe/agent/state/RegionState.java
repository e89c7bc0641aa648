package dev.steppe.agent.state;

import dev.steppe.agent.api.RegionRows;
import dev.steppe.state.StateView;
import dev.steppe.state.TableIndexes;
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

    /** Log indexes, from 1: of the stored tables, and of the catalog. */
    public record Changes(TableIndexes stored, long servicesIndex) {
        /** The last change of {@code table}. */
        public long of(Table table) {
            long index = switch (table) {
                case JOBS -> stored.of(TableIndexes.Table.JOBS);
                case ALLOCATIONS -> stored.of(TableIndexes.Table.ALLOCATIONS);
                case EVALUATIONS -> stored.of(TableIndexes.Table.EVALUATIONS);
                case DEPLOYMENTS -> stored.of(TableIndexes.Table.DEPLOYMENTS);
                case NODES -> stored.of(TableIndexes.Table.NODES);
                case SETTINGS -> stored.of(TableIndexes.Table.SETTINGS);
                case KEY_VALUES -> stored.of(TableIndexes.Table.KEY_VALUES);
                case SERVICES -> servicesIndex;
            };
            return Math.max(1, index);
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
