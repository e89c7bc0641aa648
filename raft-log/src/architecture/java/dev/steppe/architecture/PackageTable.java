package dev.steppe.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The packages of a module, their kinds, and which packages each may use.
 *
 * <p>A row is {@code name | KIND | packages it may use}; the name is relative to the root. A row may only name rows
 * above it, so there are no cycles. Every package may use {@code base}; {@code model.*} stands for all such rows above,
 * {@code *} for all rows above. Generated code ({@code …sbe}) belongs to the package that contains it.
 */
public final class PackageTable {
    private static final String USED_BY_ALL = "base";
    private static final String GENERATED_SUFFIX = "\\.(sbe|jmh_generated)$";

    private record Row(String name, PackageKind kind, List<String> used, boolean isOfModuleBelow) {}

    private final String root;
    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final Set<String> ofOtherModules = new TreeSet<>();

    private PackageTable(String root) {
        this.root = root;
    }

    /** An empty table of the packages under {@code root}. */
    public static PackageTable under(String root) {
        return new PackageTable(root);
    }

    /** Adds packages of the modules below; what those may use is for their own tables. */
    public PackageTable below(String table) {
        parse(table, true);
        return this;
    }

    /** Names the packages of other modules that this module's packages of kind {@link PackageKind#IO} may use. */
    public PackageTable ofOtherModules(String names) {
        ofOtherModules.addAll(List.of(names.strip().split("\\s+")));
        return this;
    }

    /** Adds the packages of this module. */
    public PackageTable packages(String table) {
        parse(table, false);
        return this;
    }

    /** Packages without a row, and rows without a class, one message each. */
    public List<String> unmatched(JavaClasses classes) {
        TreeMap<String, String> violations = new TreeMap<>();
        TreeSet<String> found = new TreeSet<>();
        for (JavaClass type : classes) {
            String name = packageOf(type);
            Row row = rows.get(name);
            found.add(name);
            if (row == null || row.isOfModuleBelow) {
                violations.putIfAbsent(name, " has no row in the table but contains " + type.getName());
            }
        }
        for (Row row : rows.values()) {
            if (!row.isOfModuleBelow && !found.contains(row.name)) {
                violations.put(row.name, " has a row in the table but no class");
            }
        }
        Set<String> unused = new TreeSet<>(ofOtherModules);
        classes.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .forEach(dependency ->
                        unused.remove(packageOf(dependency.getTargetClass().getBaseComponentType())));
        unused.forEach(name -> violations.put(name, " is listed as a package of another module but is not used"));
        return messages(violations);
    }

    /** Uses that the table does not allow, one message for each pair of packages. */
    public List<String> forbiddenUses(JavaClasses classes) {
        TreeMap<String, String> violations = new TreeMap<>();
        classes.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .forEach(dependency -> {
                    JavaClass used = dependency.getTargetClass().getBaseComponentType();
                    Row user = rows.get(packageOf(dependency.getOriginClass()));
                    if (user != null && isOurs(used) && !mayUse(user, used)) {
                        String pair = user.name + " may not use " + packageOf(used);
                        violations.merge(pair, ": " + dependency.getDescription(), PackageTable::first);
                    }
                });
        return messages(violations);
    }

    /**
     * Uses of clocks, threads, files, sockets, random numbers and loggers by deterministic packages; agents may log.
     */
    public List<String> forbiddenApis(JavaClasses classes) {
        TreeSet<String> violations = new TreeSet<>();
        for (JavaClass type : classes) {
            Row row = rows.get(packageOf(type));
            if (row != null && row.kind.isDeterministic() && !isGenerated(type)) {
                ForbiddenApis.usesBy(type)
                        .filter(use -> row.kind != PackageKind.AGENT || !use.contains("java.lang.System$Logger"))
                        .forEach(use -> violations.add(row.name + " is " + row.kind + ": " + use));
            }
        }
        return new ArrayList<>(violations);
    }

    private boolean mayUse(Row user, JavaClass type) {
        String used = packageOf(type);
        if (used.equals(user.name) || used.equals(USED_BY_ALL) || user.used.contains(used)) {
            return true;
        }
        return user.kind == PackageKind.IO && ofOtherModules.contains(used);
    }

    private static String first(String left, String right) {
        return left.compareTo(right) <= 0 ? left : right;
    }

    private static List<String> messages(SortedMap<String, String> violations) {
        return violations.entrySet().stream()
                .map(entry -> entry.getKey() + entry.getValue())
                .toList();
    }

    private static boolean isGenerated(JavaClass type) {
        return !type.getPackageName().replaceFirst(GENERATED_SUFFIX, "").equals(type.getPackageName());
    }

    private boolean isOurs(JavaClass type) {
        return (type.getPackageName() + ".").startsWith(root + ".");
    }

    private String packageOf(JavaClass type) {
        String packageName = type.getPackageName();
        String name = packageName.startsWith(root + ".") ? packageName.substring(root.length() + 1) : packageName;
        return name.replaceFirst(GENERATED_SUFFIX, "");
    }

    private void parse(String table, boolean isOfModuleBelow) {
        table.lines().filter(line -> !line.isBlank()).forEach(line -> {
            String[] cells = line.strip().split("\\s*\\|\\s*", -1);
            if (cells.length != 3) {
                throw new IllegalArgumentException("a row is 'name | KIND | packages it may use': " + line);
            }
            PackageKind kind = PackageKind.valueOf(cells[1]);
            Row row = new Row(cells[0], kind, expand(cells[0], kind, cells[2]), isOfModuleBelow);
            if (rows.putIfAbsent(row.name, row) != null) {
                throw new IllegalArgumentException("two rows for " + row.name);
            }
        });
    }

    private List<String> expand(String name, PackageKind kind, String cell) {
        List<String> used = new ArrayList<>();
        for (String word : cell.isBlank() ? new String[0] : cell.split("\\s+", -1)) {
            if (word.endsWith("*")) {
                String prefix = word.substring(0, word.length() - 1);
                rows.keySet().stream().filter(above -> above.startsWith(prefix)).forEach(used::add);
            } else {
                used.add(word);
            }
        }
        used.forEach(above -> check(name, kind, above));
        return List.copyOf(used);
    }

    private void check(String name, PackageKind kind, String used) {
        Row above = rows.get(used);
        if (above == null) {
            throw new IllegalArgumentException(name + " uses " + used + ", which has no row above it");
        }
        if (!kind.mayUse(above.kind)) {
            throw new IllegalArgumentException(
                    name + " is " + kind + " and may not use " + used + ", which is " + above.kind);
        }
    }
}
