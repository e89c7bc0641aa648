package dev.steppe.gateway;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.gateway.GatewayMessage.ChangeMembers;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.gateway.GatewayMessage.Proxy;
import dev.steppe.gateway.GatewayMessage.ReadRights;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.Relayed;
import dev.steppe.gateway.GatewayMessage.RelayedResponse;
import dev.steppe.gateway.GatewayMessage.Servers;
import dev.steppe.gateway.GatewayMessage.Spec;
import dev.steppe.model.config.ApplyRule;
import java.util.List;

/** What a peer can read, by the level that its build has announced. */
final class OlderPeers {
    private static final int CATALOG_LEVEL = 2;
    private static final int ENVELOPE_LEVEL = 3;
    private static final int CANARY_LEVEL = 2;
    private static final int PATHS_LEVEL = 2;
    private static final int TASK_VARIABLE_LEVEL = 3;
    private static final int SPECS_LEVEL = 4;

    private OlderPeers() {}

    /**
     * A build that does not know the code of a refusal gets its message. To a client below level 2, a non-voting server
     * is the only server and the leader, and no allocation is a canary.
     */
    static Answer readable(Answer response, int peerLevel) {
        if (peerLevel >= ApplyRule.NEWEST_LEVEL) {
            return response;
        } else if (response instanceof Refused refused
                && !refused.refusal().code().isKnownAt(peerLevel)) {
            return new Refused(refused.requestId(), refused.sentence());
        } else if (response instanceof Spec spec && peerLevel < CANARY_LEVEL) {
            return new Spec(spec.requestId(), spec.jobVersion(), spec.deploymentId(), spec.job());
        } else if (response instanceof RelayedResponse relayed) {
            return new RelayedResponse(relayed.requestId(), readable(relayed.response(), peerLevel));
        } else if (response instanceof Proxy found && !ApplyRule.KEEPS_NON_VOTERS.holdsAt(peerLevel)) {
            return new Servers(found.requestId(), found.proxy().memberId(), List.of(found.proxy()));
        }
        return response;
    }

    /**
     * The request in a form that the peer can read: a watch without specifications, if the peer sends none; the request
     * without the task of a variable, if the peer decides for whole groups; a report with what the peer can store.
     */
    static Ask readable(Ask request, int peerLevel) {
        if (peerLevel >= ApplyRule.NEWEST_LEVEL) {
            return request;
        } else if (request instanceof GatewayMessage.Propose propose
                && propose.command() instanceof Command.Report report) {
            return new GatewayMessage.Propose(propose.requestId(), report.readableAt(peerLevel));
        } else if (request instanceof GatewayMessage.WatchWithSpecs withSpecs && peerLevel < SPECS_LEVEL) {
            return withSpecs.watch();
        } else if (request instanceof Relayed relayed) {
            return new Relayed(
                    relayed.requestId(),
                    relayed.clientId(),
                    relayed.ownsJobs(),
                    readable(relayed.request(), peerLevel));
        } else if (request instanceof GatewayMessage.ReadTaskVariable read && peerLevel < TASK_VARIABLE_LEVEL) {
            // Such a peer refuses all paths, and sends the variables of the job unasked.
            return peerLevel < PATHS_LEVEL && read.path().startsWith("nomad/jobs")
                    ? new GatewayMessage.ReadVariables(read.requestId(), read.allocation())
                    : read.ofGroup();
        }
        return request;
    }

    /** Whether the request is about a token or workload identity, and the peer knows neither. */
    static boolean lacksTokens(Ask request, int peerLevel) {
        return (request instanceof ReadRights || request instanceof GatewayMessage.SignIdentity)
                && !ApplyRule.KEEPS_ACLS.holdsAt(peerLevel);
    }

    /** Whether the request is for services, and the peer has no catalog. */
    static boolean lacksCatalog(Ask request, int peerLevel) {
        return request instanceof GatewayMessage.WatchServices && peerLevel < CATALOG_LEVEL;
    }

    /** Whether the request is of a non-voting server, and the peer knows no such servers. */
    static boolean lacksNonVoters(Ask request, int peerLevel) {
        return !ApplyRule.KEEPS_NON_VOTERS.holdsAt(peerLevel)
                && (request instanceof Relayed
                        || (request instanceof ChangeMembers change && change.change() == MemberChange.ADD_NON_VOTING));
    }

    /** Whether the request is a report with task states, and the peer cannot decode it. */
    static boolean lacksReportsWithStates(Ask request, int peerLevel) {
        if (ApplyRule.TASK_STATES_ARE_A_COLUMN.holdsAt(peerLevel)) {
            return false;
        }
        Ask carried = request instanceof GatewayMessage.Envelope envelope ? envelope.request() : request;
        return carried instanceof GatewayMessage.Propose propose
                && propose.command() instanceof Command.Report report
                && report.has(ReportItem.TASK_STATES);
    }

    /** Whether the peer knows {@code WithEffect} and {@code ViaFollower}. */
    static boolean knowsEnvelopes(int peerLevel) {
        return peerLevel >= ENVELOPE_LEVEL;
    }
}
