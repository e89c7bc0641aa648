package dev.steppe.cli.operator;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The content of a file that a command sends as it is. */
final class InputBytes {
    private InputBytes() {}

    /** {@code name} is that of a file, or a dash for standard input. More than {@code maxBytes} are refused. */
    static byte[] read(String name, int maxBytes) throws OperatingFault, IOException {
        boolean isStandardInput = name.equals("-");
        byte[] bytes;
        if (isStandardInput) {
            bytes = System.in.readNBytes(maxBytes + 1);
        } else if (Files.isDirectory(Path.of(name)) || !Files.isReadable(Path.of(name))) {
            throw new OperatingFault(name + " is no file that can be read: check its name and permissions");
        } else {
            try (InputStream in = Files.newInputStream(Path.of(name))) {
                bytes = in.readNBytes(maxBytes + 1);
            }
        }
        if (bytes.length > maxBytes) {
            throw new OperatingFault(
                    (isStandardInput ? "standard input" : name) + " has more than " + maxBytes + " bytes: send less");
        }
        return bytes;
    }
}
