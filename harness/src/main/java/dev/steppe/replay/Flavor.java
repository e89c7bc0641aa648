package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.text.table.Column;
import dev.steppe.text.table.TableOptions;
import dev.steppe.text.table.TableReader;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The resources of a type of virtual machine. */
record Flavor(String name, int vcpuCount, int memoryMb) {
    private static final int VCPU_MAX = 1_000;
    private static final BigDecimal MB_PER_GB = BigDecimal.valueOf(1_024);
    private static final int MEMORY_MAX_GB = 100_000;

    private static final Column FLAVOR = Column.text("flavor");
    private static final Column VCPU = Column.number("vcpu");
    private static final Column MEMORY = Column.number("memory_gb");

    /** Reads the table {@code flavor,vcpu,memory_gb}. */
    static List<Flavor> read(Path file, TableOptions options) throws OperatingFault, IOException {
        Set<String> names = new HashSet<>(); // looked up, never iterated
        return TableReader.all(file, List.of(FLAVOR, VCPU, MEMORY), options, row -> {
            String name = row.text(FLAVOR);
            if (name.isEmpty() || !names.add(name)) {
                throw row.fault(FLAVOR, "is empty or there twice; every flavor needs a name of its own");
            }
            int memoryMb = row.amount(MEMORY, MEMORY_MAX_GB).multiply(MB_PER_GB).intValue();
            return new Flavor(name, (int) row.whole(VCPU, 1, VCPU_MAX), Math.max(1, memoryMb));
        });
    }
}
