package dev.steppe.sim.region;

import java.util.List;

/** What happens to an entry of a region's log. The first one is the fate on a calm day. */
enum EntryFate {
    /** It is committed at once. */
    COMMITTED,
    /** It takes long, and so do those after it. */
    SLOW,
    /** Its leader is lost before anybody learns that it is committed. */
    LEADER_LOST_BEFORE,
    /** Its leader is lost as soon as it is committed. */
    LEADER_LOST_AFTER;

    static final List<EntryFate> ALL = List.of(values());
}
