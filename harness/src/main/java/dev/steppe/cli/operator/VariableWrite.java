package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.ApiVariable;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RefusedByAgent;
import dev.steppe.base.OperatingFault;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that changes a variable, unless somebody else has changed it before. */
abstract class VariableWrite extends RemoteCommand {
    @Parameters(index = "0", paramLabel = "PATH", description = "Path of the variable, such as nomad/jobs/shop.")
    private String path = "";

    @Option(
            names = {"--check-index", "-check-index"},
            paramLabel = "N",
            description = "Write only if the variable has this modify index; 0 if it must be new.")
    private long checkIndex = -1;

    /** {@code path}: where to send the change, and under which condition. */
    abstract JsonNode send(AgentClient agent, String target) throws OperatingFault, InterruptedException;

    /** The condition if the user gives none; -1 = none. */
    abstract long defaultIndex();

    String path() {
        return path;
    }

    JsonNode write(AgentClient agent) throws OperatingFault, InterruptedException {
        long index = checkIndex >= 0 ? checkIndex : defaultIndex();
        try {
            return send(agent, target(path) + (index < 0 ? "" : "?cas=" + index));
        } catch (RefusedByAgent refusal) {
            if (refusal.isConflict()) {
                throw new OperatingFault(conflict(agent, index), refusal);
            }
            throw refusal;
        }
    }

    static String target(String path) {
        return "/v1/var/" + AgentClient.encoded(path);
    }

    private String conflict(AgentClient agent, long index) throws OperatingFault, InterruptedException {
        JsonNode similar = agent.read("/v1/vars?prefix=" + AgentClient.encoded(path));
        for (ApiVariable.Stub stub : ApiJson.readList(similar, ApiVariable.Stub.class)) {
            if (stub.path().equals(path)) {
                long current = stub.modifyIndex();
                return index == 0
                        ? "variable " + path + " exists: replace it with --force or --check-index " + current
                        : "variable " + path + " has the index " + current + ", not " + index + ": read it again";
            }
        }
        return "variable " + path + " does not exist: leave out --check-index";
    }
}
