package dev.steppe.hcl;

import dev.steppe.hcl.HclValue.Sequence;
import java.util.ArrayList;
import java.util.List;

/** Functions that treat lists as sets. */
final class SetFunctions {
    private SetFunctions() {}

    static void addTo(Functions functions) {
        functions.add("setunion", 1, -1, args -> Sequence.setOf(Conversion.unified(all(args))));
        functions.add("setintersection", 1, -1, SetFunctions::intersection);
        functions.add("setproduct", 2, -1, SetFunctions::product);
    }

    private static List<HclValue> all(Arguments arguments) throws HclFault {
        List<HclValue> all = new ArrayList<>();
        for (int i = 0; i < arguments.count(); i++) {
            all.addAll(arguments.items(i));
        }
        return all;
    }

    private static HclValue intersection(Arguments arguments) throws HclFault {
        List<HclValue> typed = Conversion.unified(all(arguments));
        int start = arguments.items(0).size();
        Sequence common = Sequence.setOf(typed.subList(0, start));
        for (int i = 1; i < arguments.count(); i++) {
            int end = start + arguments.items(i).size();
            Sequence next = Sequence.setOf(typed.subList(start, end));
            List<HclValue> kept = new ArrayList<>();
            int at = 0;
            for (HclValue item : common.items()) {
                while (at < next.items().size()
                        && ValueOrder.INSTANCE.compare(next.items().get(at), item) < 0) {
                    at++;
                }
                if (at < next.items().size()
                        && ValueOrder.INSTANCE.compare(next.items().get(at), item) == 0) {
                    kept.add(item);
                }
            }
            common = Sequence.setOf(kept);
            start = end;
        }
        return common;
    }

    /** Each combination of one item of every list, the last one changing fastest. */
    private static HclValue product(Arguments arguments) throws HclFault {
        List<List<HclValue>> combinations = List.of(List.of());
        for (int i = 0; i < arguments.count(); i++) {
            List<HclValue> items = arguments.items(i);
            List<List<HclValue>> longer = arguments.budget().newList();
            for (List<HclValue> combination : combinations) {
                for (HclValue item : items) {
                    List<HclValue> next = arguments.budget().newList();
                    next.addAll(combination);
                    next.add(item);
                    longer.add(next);
                }
            }
            combinations = longer;
        }
        return Sequence.of(combinations.stream().map(Sequence::of).toList());
    }
}
