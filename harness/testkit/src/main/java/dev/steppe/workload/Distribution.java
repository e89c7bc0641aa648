package dev.steppe.workload;

import dev.steppe.fault.SeededRandom;
import java.util.List;

/**
 * A histogram of a public trace: each line has a frequency and then its values. {@code DistributionTest} derives the
 * tables, and {@code engine/docs/measure/load.md} credits the traces.
 *
 * <p>That test needs {@code -Dsteppe.data}, a directory with the traces in {@code openb} and {@code azure_v1_arrivals}.
 */
enum Distribution {
    /** Nodes of Alibaba's GPU trace of 2023: thousandths of a CPU, MiB, GPUs and their model. */
    NODES("""
            549 96000 393216 8 G2
            387 104000 524288 2 T4
            107 16000 122880 2 P100
            39 128000 786432 8 G3
            28 32000 131072 4 V100M16
            22 64000 262144 2 P100
            21 96000 786432 8 V100M32
            19 8000 32768 1 V100M16
            17 96000 393216 4 T4
            9 48000 376832 4 V100M32
            7 64000 262144 8 V100M16
            3 8000 61440 1 P100
            2 128000 1048576 1 A10
            2 8000 61440 2 P100
            1 82000 344064 8 V100M16
            """),
    /** Its pods by thousandths of a GPU, rounded up to a quarter: mean thousandths of a CPU, mean MiB, the GPU. */
    GPU_REQUESTS("""
            4989 9371 34511 1000
            1292 7903 30535 500
            400 8658 31869 750
            308 4678 23612 250
            44 80272 338944 8000
            16 16925 80678 2000
            15 37760 169574 4000
            """),
    /** Orders in Azure's trace of virtual machines: thousandths of a CPU and MiB of each machine. */
    REQUESTS("""
            31904 1000 1792
            13647 2000 3584
            5799 4000 7168
            3842 8000 14336
            2846 1000 768
            453 8000 57344
            46 2000 14336
            31 4000 28672
            21 2000 4096
            15 4000 8192
            9 1000 2048
            9 16000 114688
            5 8000 16384
            2 2000 16384
            1 4000 32768
            1 8000 65536
            """),
    /** The same orders: the range of the number of machines. */
    COUNTS("""
            34236 1 1
            14758 2 3
            5276 4 7
            2250 8 15
            979 16 31
            530 32 63
            272 64 127
            228 128 255
            100 256 511
            2 512 1023
            """),
    /** Their machines: the range of the lifetime in seconds. */
    LIFETIMES("""
            69244 1201 2400
            58763 601 1200
            22773 301 600
            21858 2401 4800
            20717 4801 9600
            17386 9601 19200
            17165 38401 76800
            14232 19201 38400
            7756 153601 307200
            7029 1 300
            1756 76801 153600
            480 307201 614400
            """);

    /** One line of a table. */
    record Row(int frequency, List<String> values) {
        int number(int column) {
            return Integer.parseInt(values.get(column));
        }
    }

    @SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
    private final List<Row> rows;

    private final int total;

    Distribution(String table) {
        rows = table.lines()
                .map(line -> List.of(line.split(" ")))
                .map(words -> new Row(Integer.parseInt(words.get(0)), words.subList(1, words.size())))
                .toList();
        total = rows.stream().mapToInt(Row::frequency).sum();
    }

    List<Row> rows() {
        return rows;
    }

    /** A row, as often as in the trace. */
    Row draw(SeededRandom random) {
        int rest = random.below(total);
        int index = 0;
        while (rest >= rows.get(index).frequency()) {
            rest -= rows.get(index++).frequency();
        }
        return rows.get(index);
    }

    /** A number from a table of ranges, evenly distributed within its range. */
    int drawInRange(SeededRandom random) {
        Row range = draw(random);
        return (int) random.between(range.number(0), range.number(1));
    }
}
