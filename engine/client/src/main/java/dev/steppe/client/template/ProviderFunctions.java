package dev.steppe.client.template;

import static java.util.Map.entry;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.NilList;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.provider.RecordValue;
import dev.steppe.client.provider.Rendezvous;
import dev.steppe.client.provider.TypedMap;
import dev.steppe.client.template.Functions.Known;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The functions that read services, keys and secrets from providers, and those that regroup their results. */
final class ProviderFunctions {
    private static final int QUERY_STEPS = 512;

    private static final RecordValue NO_NODE = RecordValue.pointer("the result of node")
            .add("Node", RecordValue.NIL)
            .add("Services", NilList.INSTANCE)
            .build();

    private ProviderFunctions() {}

    static Map<String, Known> all() {
        return Map.ofEntries(
                entry("nomadService", new Known(1, 3, ProviderFunctions::nomadService)),
                entry("nomadServices", list(Providers.NOMAD, "nomadServices", 0, 0)),
                entry("service", list(Providers.CONSUL, "service", 1, 2)),
                entry("services", list(Providers.CONSUL, "services", 0, 1)),
                entry("nodes", list(Providers.CONSUL, "nodes", 0, 1)),
                entry("datacenters", list(Providers.CONSUL, "datacenters", 0, 0)),
                entry("ls", list(Providers.CONSUL, "ls", 1, 1)),
                entry("tree", list(Providers.CONSUL, "tree", 1, 1)),
                entry("safeLs", filledList("ls")),
                entry("safeTree", filledList("tree")),
                entry(
                        "node",
                        new Known(
                                0,
                                1,
                                (given, names) -> Objects.requireNonNullElse(
                                        read(Providers.CONSUL, "node", given, names), NO_NODE))),
                entry("key", new Known(1, 1, (given, names) -> required(key(given, names), given))),
                entry("keyExists", new Known(1, 1, (given, names) -> key(given, names) != null)),
                entry("keyOrDefault", new Known(2, 2, (given, names) -> {
                    Object value = key(given, names);
                    return Values.isTrue(value) ? value : given.text(1);
                })),
                entry("secret", secret("secret")),
                entry("pkiCert", secret("pkiCert")),
                entry("secrets", list(Providers.VAULT, "secrets", 1, 1)),
                entry("byKey", new Known(1, 1, (given, names) -> byKey(given))),
                entry("byTag", new Known(1, 1, (given, names) -> byTag(given))),
                entry("byMeta", new Known(2, 2, (given, names) -> byMeta(given))),
                entry("explode", new Known(1, 1, (given, names) -> explode(given))));
    }

    /** A function whose result is an empty list where the provider has nothing. */
    private static Known list(String provider, String query, int least, int most) {
        return new Known(least, most, (given, names) -> orEmpty(read(provider, query, given, names)));
    }

    /** A function that waits while the list is empty. */
    private static Known filledList(String query) {
        return new Known(1, 1, (given, names) -> {
            Object pairs = read(Providers.CONSUL, query, given, names);
            return required(Values.isTrue(pairs) ? pairs : null, given);
        });
    }

    /** A function that waits until Vault has the secret. */
    private static Known secret(String query) {
        return new Known(
                1, Functions.ANY, (given, names) -> required(read(Providers.VAULT, query, given, names), given));
    }

    private static Object orEmpty(@Nullable Object list) {
        return list == null ? List.of() : list;
    }

    private static Object required(@Nullable Object value, Arguments given) throws TemplateFault {
        if (value == null) {
            throw TemplateFault.lacking(
                    "needs " + given.function() + " \"" + given.text(0) + "\", which does not exist");
        }
        return value;
    }

    private static @Nullable Object key(Arguments given, Template.Variables variables) throws TemplateFault {
        return read(Providers.CONSUL, new DataQuery("key", List.of(given.unicode(0))), given, variables);
    }

    private static @Nullable Object read(String provider, String query, Arguments given, Template.Variables variables)
            throws TemplateFault {
        List<String> arguments = new ArrayList<>();
        for (int i = 0; i < given.count(); i++) {
            arguments.add(given.unicode(i));
        }
        return read(provider, new DataQuery(query, arguments), given, variables);
    }

    /** A copy, since templates can change maps and other tasks share the result. */
    private static @Nullable Object read(
            String provider, DataQuery query, Arguments given, Template.Variables variables) throws TemplateFault {
        given.budget().spend(QUERY_STEPS);
        return Values.ordered(variables.data(provider, query));
    }

    /** All instances, or with a count and a key before the name, those that the key chooses. */
    private static Object nomadService(Arguments given, Template.Variables variables) throws TemplateFault {
        if (given.count() == 2) {
            throw new TemplateFault("gives nomadService 2 values; it takes a name, or a count, a key and a name");
        }
        DataQuery query = new DataQuery("nomadService", List.of(given.unicode(given.count() - 1)));
        long count = given.count() == 1 ? 0 : given.whole(0);
        if (count < 0) {
            throw new TemplateFault("lets nomadService choose " + count + " instances; write 1 or more");
        }
        List<?> instances = (List<?>) orEmpty(read(Providers.NOMAD, query, given, variables));
        return given.count() == 1
                ? instances
                : Rendezvous.choose(
                        instances, instance -> String.valueOf(((Map<?, ?>) instance).get("ID")), count, given.text(1));
    }

    /** Pairs by the first folder of their keys, and then by the rest. Pairs outside of folders are left out. */
    private static Object byKey(Arguments given) throws TemplateFault {
        Map<String, Map<String, Object>> groups = new TreeMap<>();
        for (Object pair : given.list(0)) {
            String key = textOf(pair, "Key", given);
            int slash = key.indexOf('/');
            if (slash >= 0 && pair instanceof RecordValue record) {
                String rest = key.substring(slash + 1);
                given.budget().spend(16L * WorkBudget.VALUE_STEPS);
                groups.computeIfAbsent(key.substring(0, slash), absent -> new TreeMap<>())
                        .put(rest, record.with("Key", rest));
            }
        }
        TypedMap map = TypedMap.ofMaps();
        map.putAll(groups);
        return map;
    }

    private static Object byTag(Arguments given) throws TemplateFault {
        Map<String, List<Object>> groups = new TreeMap<>();
        for (Object service : given.list(0)) {
            for (Map.Entry<Object, Object> tag : Values.entries(Values.field(service, "Tags", false, given.budget()))) {
                add(groups, Values.text(tag.getValue(), given.budget()), service, given);
            }
        }
        return typed(groups);
    }

    /** Services by the values of meta keys such as {@code version,shard|int}, joined by underscores. */
    private static Object byMeta(Arguments given) throws TemplateFault {
        Map<String, List<Object>> groups = new TreeMap<>();
        for (Object service : given.list(1)) {
            Object meta = Values.field(service, "ServiceMeta", false, given.budget());
            List<String> values = new ArrayList<>();
            for (String written : given.budget().split(given.text(0), ",")) {
                boolean isNumber = written.endsWith("|int");
                String name = isNumber ? written.substring(0, written.length() - "|int".length()) : written;
                String value = meta instanceof Map<?, ?> map && map.get(name) instanceof String text ? text : "";
                if (isNumber) {
                    values.add("0".repeat(Math.max(0, 5 - value.length())) + value);
                } else {
                    values.add(value.isEmpty() ? "_no_" + name + "_" : value);
                }
            }
            add(groups, sanitized(given.budget().join("_", values)), service, given);
        }
        return typed(groups);
    }

    /** With an underscore for each character but the letters and digits of ASCII and the minus. */
    private static String sanitized(String text) {
        StringBuilder name = new StringBuilder();
        text.codePoints()
                .forEach(code -> name.append(
                        code == '-' || (code <= 'z' && Character.isLetterOrDigit(code)) ? (char) code : '_'));
        return name.toString();
    }

    private static Object typed(Map<String, List<Object>> groups) {
        TypedMap map = TypedMap.ofLists();
        map.putAll(groups);
        return map;
    }

    private static void add(Map<String, List<Object>> groups, String name, Object element, Arguments given) {
        given.budget().spend(4L * WorkBudget.VALUE_STEPS);
        groups.computeIfAbsent(name, absent -> new ArrayList<>()).add(element);
    }

    private static Object explode(Arguments given) throws TemplateFault {
        Map<String, String> flat = new TreeMap<>();
        for (Object pair : given.list(0)) {
            flat.put(textOf(pair, "Key", given), textOf(pair, "Value", given));
        }
        return Maps.exploded(flat, given.budget());
    }

    private static String textOf(Object pair, String field, Arguments given) throws TemplateFault {
        if (pair instanceof RecordValue record && record.get(field) instanceof String text) {
            return text;
        }
        throw new TemplateFault("gives " + given.function() + " a list that does not come from ls or tree");
    }
}
