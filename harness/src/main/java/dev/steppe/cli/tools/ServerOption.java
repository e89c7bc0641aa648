package dev.steppe.cli.tools;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --servers}, also called {@code --replicas}: how many servers a region has. */
final class ServerOption {
    private static final int MOST = 7;

    @Option(
            names = {"--servers", "--replicas"},
            paramLabel = "N",
            converter = OddCount.class,
            description = "Servers of each region: 1, 3, 5 or 7.")
    private int count = 3;

    ServerOption() {}

    int count() {
        return count;
    }

    /** Converts a number of servers. An even one needs a larger majority and survives no more failures. */
    static final class OddCount implements ITypeConverter<Integer> {
        OddCount() {}

        @Override
        public Integer convert(String text) {
            for (int count = 1; count <= MOST; count += 2) {
                if (text.equals(String.valueOf(count))) {
                    return count;
                }
            }
            throw new TypeConversionException("a region has 1, 3, 5 or 7 servers, not " + text);
        }
    }
}
