package dev.steppe.hcl;

import dev.steppe.budget.MeteredText;
import dev.steppe.hcl.Expression.Loop;
import dev.steppe.hcl.Expression.Result;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One run of a loop. */
final class LoopRun {
    private static final long WORK_OF_ROUND = 64;

    private final Evaluator evaluator;
    private final Scope scope;
    private final Loop loop;

    LoopRun(Evaluator evaluator, Scope scope, Loop loop) {
        this.evaluator = evaluator;
        this.scope = scope;
        this.loop = loop;
    }

    /** A key and its value. Of a list the key is the index, and of a set the value itself. */
    record Entry(HclValue key, HclValue value) {}

    /** What a loop over {@code collection} sees; all rounds are charged. */
    static List<Entry> entries(HclValue collection, Place place, Evaluator evaluator) throws HclFault {
        Collection<HclValue> items = Conversion.items(collection);
        evaluator.spend(items == null ? 0 : WORK_OF_ROUND * items.size(), place);
        List<Entry> entries = new ArrayList<>();
        if (collection instanceof Sequence list) {
            for (HclValue item : list.items()) {
                entries.add(new Entry(list.isSet() ? item : Num.of(entries.size()), item));
            }
        } else if (collection instanceof Mapping map) {
            map.fields().forEach((key, value) -> entries.add(new Entry(new Text(key), value)));
        } else {
            throw new HclFault(place, "The loop runs over " + Excerpt.of(collection) + "; it must be a list or a map");
        }
        return entries;
    }

    HclValue result() throws HclFault {
        Expression source = loop.binding().collection();
        List<HclValue> results = new ArrayList<>();
        Map<String, List<HclValue>> groups = new TreeMap<>(ValueOrder.OF_TEXTS);
        for (Entry entry : entries(evaluator.evaluate(source, scope), source.place(), evaluator)) {
            Scope inner = scope.with(
                    loop.binding().key() == null
                            ? Map.of(loop.binding().value(), entry.value())
                            : named(loop.binding().key(), entry));
            if (loop.condition() != null && !isWanted(loop.condition(), inner)) {
                continue;
            }
            HclValue result = evaluator.evaluate(loop.result(), inner);
            if (loop.resultKey() == null) {
                results.add(result);
            } else {
                String key = evaluator.key(
                        evaluator.evaluate(loop.resultKey(), inner),
                        loop.resultKey().place());
                List<HclValue> group = groups.computeIfAbsent(key, _ -> new ArrayList<>());
                if (!group.isEmpty() && !loop.isGrouped()) {
                    throw new HclFault(
                            loop.resultKey().place(),
                            "The key " + Excerpt.of(key)
                                    + " comes twice; write … => value... to get a list for each key");
                }
                group.add(result);
            }
        }
        return loop.kind() == Result.LIST
                ? Sequence.of(results)
                : loop.kind() == Result.TEXT ? joined(results) : map(groups);
    }

    private Map<String, HclValue> named(String key, Entry entry) {
        Map<String, HclValue> names = new TreeMap<>();
        names.put(key, entry.key());
        names.put(loop.binding().value(), entry.value());
        return names;
    }

    private boolean isWanted(Expression condition, Scope inner) throws HclFault {
        HclValue value = evaluator.evaluate(condition, inner);
        Boolean flag = Conversion.flag(value);
        if (flag == null) {
            throw new HclFault(
                    condition.place(), "The condition is " + Excerpt.of(value) + "; it must be true or false");
        }
        return flag;
    }

    private HclValue map(Map<String, List<HclValue>> groups) {
        Map<String, HclValue> fields = new TreeMap<>(ValueOrder.OF_TEXTS);
        groups.forEach((key, values) -> fields.put(key, loop.isGrouped() ? Sequence.of(values) : values.get(0)));
        return Mapping.of(fields);
    }

    /** The text of a loop in a template, whose results are texts. */
    private HclValue joined(List<HclValue> results) {
        MeteredText text = evaluator.budget().newText();
        for (HclValue result : results) {
            text.append(String.valueOf(Conversion.text(result)));
        }
        return new Text(text.toString());
    }
}
