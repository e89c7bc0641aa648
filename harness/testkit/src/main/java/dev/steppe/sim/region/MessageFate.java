package dev.steppe.sim.region;

import java.util.List;

/** What happens to a message between regions. The first one is the fate on a calm day. */
enum MessageFate {
    /** It arrives once, about in the order of sending. */
    DELIVERED(RegionMark.MESSAGE_DELIVERED, "delivered"),
    /** Later messages overtake it; whoever waits for it sends it again. */
    LATE(RegionMark.MESSAGE_LATE, "late"),
    LOST(RegionMark.MESSAGE_LOST, "lost"),
    /** It arrives at once, and again later. */
    TWICE(RegionMark.MESSAGE_TWICE, "delivered twice");

    static final List<MessageFate> ALL = List.of(values());

    private final RegionMark mark;
    private final String text;

    MessageFate(RegionMark mark, String text) {
        this.mark = mark;
        this.text = text;
    }

    RegionMark mark() {
        return mark;
    }

    String text() {
        return text;
    }
}
