package dev.steppe.console;

import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the name of a file that a command will read; rejects a directory and a file that cannot be read. */
public final class ReadableFile implements ITypeConverter<Path> {
    public ReadableFile() {}

    @Override
    public Path convert(String name) {
        Path file = Path.of(name);
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new TypeConversionException("cannot read " + name + ": name a readable file");
        }
        return file;
    }
}
