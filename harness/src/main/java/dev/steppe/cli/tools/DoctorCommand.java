package dev.steppe.cli.tools;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.DataDirectory;
import dev.steppe.cli.options.DirectoryOption;
import dev.steppe.console.Console;
import dev.steppe.console.OutputOptions;
import dev.steppe.console.Range;
import dev.steppe.doctor.AgentJvm;
import dev.steppe.doctor.Check;
import dev.steppe.doctor.Doctor;
import dev.steppe.doctor.MachineFiles;
import dev.steppe.runtime.SystemClocks;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code steppe doctor}: what this machine is fit for. */
@Command(
        name = "doctor",
        description = {
            "Checks what slows down servers on this machine, and how fast its disk forces.",
            "Writes to a new directory below --dir, and leaves what is there alone."
        },
        mixinStandardHelpOptions = true,
        exitCodeOnInvalidInput = Console.USAGE_EXIT_CODE)
public final class DoctorCommand implements Callable<Integer> {
    private static final int UNFIT_EXIT_CODE = 5;

    @Mixin
    private OutputOptions output = new OutputOptions();

    @Mixin
    private DirectoryOption directory = new DirectoryOption();

    @Option(names = "--strict", description = "Exit with code 5 if the machine is unfit.")
    private boolean strict;

    @Option(
            names = "--pid",
            paramLabel = "PID",
            description = "Judge the control group, command line, JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS of this"
                    + " running agent, as its user or as root. Flags in an @ file are not seen, and the heap is"
                    + " known only from -Xmx or -XX:MaxHeapSize. Default: those that an agent started from here"
                    + " would have, with STEPPE_JAVA_OPTIONS.")
    @Range
    private @Nullable Long pid;

    DoctorCommand() {}

    @Override
    public Integer call() throws OperatingFault, IOException {
        AgentJvm jvm = pid == null ? AgentJvm.own() : AgentJvm.of(MachineFiles.REAL, pid);
        List<Check> checks;
        try (DataDirectory data = directory.openBelow()) {
            checks = new Doctor(MachineFiles.REAL, SystemClocks.nano(), jvm).examine(data.path());
        }
        output.print(() -> document(checks), out -> print(out, checks));
        return strict && !Doctor.isFit(checks) ? UNFIT_EXIT_CODE : 0;
    }

    private static String document(List<Check> checks) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        root.put("schema", "steppe/doctor/v1");
        root.put("fit", Doctor.isFit(checks));
        Check.write(checks, root.putArray("checks"));
        return root.toPrettyString();
    }

    private static void print(PrintWriter out, List<Check> checks) {
        for (Check check : checks) {
            out.printf("%-16s %-8s %s%n", check.name(), check.verdict().text(), check.value());
            if (!check.advice().isEmpty()) {
                out.printf("%25s %s%n", "", check.advice());
            }
        }
        out.println(Doctor.isFit(checks) ? "fit" : "unfit: see the lines above");
    }
}
