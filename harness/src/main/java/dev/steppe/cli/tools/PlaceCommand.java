package dev.steppe.cli.tools;

import dev.steppe.base.OperatingFault;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.ReadableFile;
import dev.steppe.place.PlaceDocument;
import dev.steppe.place.PlaceResult;
import dev.steppe.place.PlaceScreen;
import dev.steppe.place.WorldPlanning;
import dev.steppe.place.world.World;
import dev.steppe.place.world.WorldReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code steppe place}: shows what one evaluation would do in the world that a file describes. */
@Command(
        name = "place",
        description = "Shows what one evaluation would do in the world that a file describes; commits nothing.",
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class PlaceCommand implements Callable<Integer> {
    private static final int INCOMPLETE_EXIT_CODE = 2;

    @Option(
            names = "--world",
            required = true,
            paramLabel = "FILE",
            converter = ReadableFile.class,
            description = "The world file, in JSON.")
    private Path worldFile = Path.of("");

    @Option(
            names = "--explain",
            description = "Show for every node whether it could take one more allocation, or why not.")
    private boolean explains;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Override
    public Integer call() throws OperatingFault, IOException {
        World world = world();
        String refusal = world.submissionRefusal();
        if (!refusal.isEmpty()) {
            throw new OperatingFault(
                    worldFile + ": job " + world.evaluation().job() + " cannot be submitted: " + refusal);
        }
        PlaceResult result = WorldPlanning.result(world, explains);
        output.print(() -> new PlaceDocument(world, result).text(), out -> new PlaceScreen(out).print(world, result));
        return result.isComplete() ? 0 : INCOMPLETE_EXIT_CODE;
    }

    private World world() throws OperatingFault, IOException {
        try {
            return WorldReader.read(Files.readAllBytes(worldFile));
        } catch (WorldReader.Refused refusal) {
            throw new OperatingFault(worldFile + ": " + refusal.getMessage(), refusal);
        }
    }
}
