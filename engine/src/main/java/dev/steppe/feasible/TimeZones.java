package dev.steppe.feasible;

import dev.steppe.model.timetable.Timetable;
import java.time.ZoneId;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Validates time zone names. Every JDK has its own list, so only the server that accepts a job checks them, never
 * apply.
 */
final class TimeZones {
    private TimeZones() {}

    /** What is wrong with {@code name}, and a suggestion; empty if this JDK knows it. */
    static String violation(String name) {
        if (Timetable.isTimeZone(name)) {
            return "";
        }
        String nearest = nearest(name);
        return "is " + name + ", which the JDK of this server does not know; "
                + (nearest.isEmpty() ? "write one such as Europe/Amsterdam" : "did you mean " + nearest + "?");
    }

    /** Compares the whole name first, then only the city, which people often write alone; empty if none is similar. */
    private static String nearest(String name) {
        TreeSet<String> all = new TreeSet<>(ZoneId.getAvailableZoneIds());
        String whole = SpellingSuggestion.to(name, all);
        if (!whole.isEmpty()) {
            return whole;
        }
        SortedMap<String, String> byPlace = new TreeMap<>();
        all.forEach(zone -> byPlace.putIfAbsent(zone.substring(zone.lastIndexOf('/') + 1), zone));
        String place = SpellingSuggestion.to(name.substring(name.lastIndexOf('/') + 1), byPlace.keySet());
        return byPlace.getOrDefault(place, "");
    }
}
