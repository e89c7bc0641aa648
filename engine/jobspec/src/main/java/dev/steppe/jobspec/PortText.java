package dev.steppe.jobspec;

import dev.steppe.model.node.Equipment.PortRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ports or cores, written as {@code 22,80,8500-8600}. */
public final class PortText {
    private static final int PORT_MAX = 65_535;
    private static final String PORT = "[0-9]{1,5}";

    private PortText() {}

    public static List<PortRange> ranges(ObjectReader owner, String name) {
        String text = owner.text(name, "").replace(" ", "");
        List<PortRange> ranges = parse(text);
        if (ranges == null) {
            owner.problem(name, "is " + JsonText.printable(text) + "; write numbers such as 22,80,8500-8600");
        }
        return ranges == null ? List.of() : ranges;
    }

    /** The ranges of {@code written}; null if it is no such list. */
    public static @Nullable List<PortRange> parse(String written) {
        List<PortRange> ranges = new ArrayList<>();
        String text = written.replace(" ", "");
        if (text.isEmpty()) {
            return ranges;
        }
        for (String part : text.split(",", -1)) {
            String[] ends = part.split("-", 2);
            int first = ends[0].matches(PORT) ? Integer.parseInt(ends[0]) : -1;
            String end = ends[ends.length - 1];
            int last = end.matches(PORT) ? Integer.parseInt(end) : -1;
            if (first < 0 || last < first || last > PORT_MAX) {
                return null;
            }
            ranges.add(new PortRange(first, last));
        }
        return ranges;
    }
}
