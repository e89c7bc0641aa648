package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.state.StateView;
import java.util.SortedMap;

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

    static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static void counts(ObjectNode node, SortedMap<String, Integer> counts) {
        counts.forEach(node::put);
    }
}
