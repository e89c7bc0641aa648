package dev.steppe.agent.api;

import dev.steppe.jobspec.PublicIds;
import dev.steppe.state.StateView;

/**
 * One state of a region, with everything that is needed to write its rows.
 *
 * @param region name of the region
 * @param ids identifiers of the region
 * @param times when entries were applied
 */
public record RegionRows(String region, StateView view, PublicIds ids, EntryTimes times) {
    /** Binds identifiers and times to the timeline of the view. */
    public RegionRows {
        ids = ids.with(view.timeline());
        times = times.with(view.timeline());
    }
}
