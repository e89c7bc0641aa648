package dev.steppe.hcl;

import dev.steppe.hcl.Expression.Call;
import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Sequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The functions that expressions may call: those of Nomad's job files. */
public final class Functions {
    /** Functions whose arguments are not always computed. */
    private static final Set<String> SPECIAL = Set.of("can", "convert", "try");

    /** Functions that do not visit the whole list or map. */
    private static final Set<String> LOOK_UPS = Set.of("element", "index", "length", "lookup");

    private final TreeMap<String, Entry> entries = new TreeMap<>();

    private Functions(boolean readsFiles, Map<String, String> givenFiles) {
        NumberFunctions.addTo(this);
        TextFunctions.addTo(this);
        CollectionFunctions.addTo(this);
        EncodingFunctions.addTo(this);
        DateFunctions.addTo(this);
        HashFunctions.addTo(this);
        NetworkFunctions.addTo(this);
        FileFunctions.addTo(this, readsFiles, givenFiles);
        addConversions();
    }

    /**
     * A function. Its arguments are charged before the call, and its result after it. A result that can outgrow the
     * arguments many times is built with {@link Arguments#budget}.
     */
    interface Function {
        HclValue apply(Arguments arguments) throws HclFault;
    }

    private record Entry(int least, int most, Function function) {}

    /** All functions, for a file of the user who runs this program: it may read other files. */
    public static Functions withFiles() {
        return new Functions(true, Map.of());
    }

    /** For a text from elsewhere: functions that touch the file system are refused. */
    public static Functions withoutFiles() {
        return withGivenFiles(Map.of());
    }

    /** The same, but these files exist: their texts, by the names that the expressions use. */
    public static Functions withGivenFiles(Map<String, String> files) {
        return new Functions(false, Map.copyOf(files));
    }

    /** Short forms of {@code convert}, as Terraform has them. */
    private void addConversions() {
        Map.of(
                        "tostring", new HclType.Simple("string"),
                        "tonumber", new HclType.Simple("number"),
                        "tobool", new HclType.Simple("bool"),
                        "tolist", new HclType.Of("list", HclType.Simple.ANY),
                        "toset", new HclType.Of("set", HclType.Simple.ANY),
                        "tomap", new HclType.Of("map", HclType.Simple.ANY))
                .forEach((name, type) ->
                        add(name, 1, 1, args -> type.convert(args.value(0), args.place(0), args.budget())));
    }

    /** Adds a function with {@code least} to {@code most} arguments; {@code most} -1 for any number. */
    void add(String name, int least, int most, Function function) {
        entries.put(name, new Entry(least, most, function));
    }

    /** The result of a call. */
    HclValue call(Call call, Scope scope, Evaluator evaluator) throws HclFault {
        if (SPECIAL.contains(call.name())) {
            return special(call, scope, evaluator);
        }
        Entry entry = entries.get(call.name());
        if (entry == null) {
            throw new HclFault(call.place(), () -> unknown(call.name()));
        }
        List<HclValue> values = new ArrayList<>();
        List<Place> places = new ArrayList<>();
        for (Expression argument : call.arguments()) {
            values.add(evaluator.evaluate(argument, scope));
            places.add(argument.place());
        }
        if (call.isSpread()) {
            HclValue rest = values.remove(values.size() - 1);
            if (!(rest instanceof Sequence list)) {
                throw new HclFault(
                        places.get(values.size()),
                        "The three dots follow " + rest.kind() + "; they must follow a list");
            }
            evaluator.spend(list.weight(), call.place());
            values.addAll(list.items());
        }
        if (values.size() < entry.least() || (entry.most() >= 0 && values.size() > entry.most())) {
            throw new HclFault(
                    call.place(), call.name() + " has " + values.size() + " arguments; it takes " + counts(entry));
        }
        long weight = 0;
        for (HclValue value : values) {
            weight += LOOK_UPS.contains(call.name()) && value.depth() > 0 ? 1 : value.weight();
        }
        evaluator.spend(weight, call.place());
        return entry.function()
                .apply(new Arguments(call.name(), List.copyOf(values), places, call.place(), evaluator.budget()));
    }

    List<String> names() {
        List<String> names = new ArrayList<>(entries.keySet());
        names.addAll(new TreeSet<>(SPECIAL));
        return names;
    }

    private String unknown(String name) {
        return "There is no function " + Excerpt.of(name) + NearestName.advice(name, names(), "remove the call");
    }

    private static String counts(Entry entry) {
        if (entry.most() < 0) {
            return entry.least() + " or more";
        }
        return entry.least() == entry.most() ? String.valueOf(entry.least()) : entry.least() + " to " + entry.most();
    }

    private static HclValue special(Call call, Scope scope, Evaluator evaluator) throws HclFault {
        List<Expression> arguments = call.arguments();
        boolean isTry = call.name().equals("try");
        int wanted = call.name().equals("can") ? 1 : 2;
        if (arguments.isEmpty() || (!isTry && arguments.size() != wanted)) {
            throw new HclFault(
                    call.place(),
                    call.name() + " has " + arguments.size() + " arguments; it takes "
                            + (isTry ? "1 or more" : wanted));
        }
        if (call.name().equals("convert")) {
            HclValue value = evaluator.evaluate(arguments.get(0), scope);
            HclType type = HclType.of(arguments.get(1), evaluator.budget());
            return evaluator.converted(value, type, arguments.get(0).place());
        }
        HclFault last = null;
        for (Expression argument : arguments) {
            try {
                HclValue value = evaluator.evaluate(argument, scope);
                return isTry ? value : new Bool(true);
            } catch (HclFault fault) {
                evaluator.drop(fault);
                last = fault;
            }
        }
        if (isTry && last != null) {
            HclFault cause = last;
            throw new HclFault(call.place(), () -> "No argument of try has a value; the last says: " + cause.message());
        }
        return new Bool(false);
    }
}
