package dev.steppe.remote;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerResponse;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The JSON of a request. A field that it does not know is refused, so that no part of a request is silently ignored.
 * Stateless.
 */
final class RequestCodec {
    private RequestCodec() {}

    static byte[] encode(SessionRequest request) {
        Node node = request.node();
        return new JsonOutput()
                .put("version", WorkerProtocol.VERSION)
                .put("nodeId", request.nodeId())
                .put("session", request.session())
                .put("index", Long.toString(request.index()))
                .putIfSet("node", node == null ? null : NodeJson.write(node))
                .putIfSet("reports", request.reports(), RequestCodec::writeReport)
                .putUnless("startsMax", request.startsMax(), Integer.MAX_VALUE, count -> count)
                .putIfSet("waitMs", request.waitMs())
                .putIfSet("leaving", request.isLeaving())
                .bytes();
    }

    /** Throws {@link JsonInput.Malformed}. */
    static SessionRequest decode(byte[] bytes) {
        return JsonInput.parse(bytes, true).object(RequestCodec::read);
    }

    private static SessionRequest read(JsonInput in) {
        WorkerProtocol.requireVersion(in);
        String nodeId = in.field("nodeId").text();
        SessionRequest.Builder request = SessionRequest.builder(
                        nodeId, in.field("session").text())
                .index(in.field("index").digits());
        JsonInput node = in.field("node");
        if (node.isPresent()) {
            request.node(node.object(fields -> NodeJson.read(nodeId, fields)));
        }
        return request.reports(readReports(in.field("reports")))
                .startsMax(in.field("startsMax").or(Integer.MAX_VALUE, JsonInput::count))
                .waitMs(in.field("waitMs").whole(WorkerResponse.UNLIMITED))
                .leaving(in.field("leaving").flag())
                .build();
    }

    private static List<WorkReport> readReports(JsonInput in) {
        List<WorkReport> reports = in.objects(RequestCodec::readReport);
        Set<AllocationId> ids = new HashSet<>(); // look-up only
        for (WorkReport report : reports) {
            if (!ids.add(report.id())) {
                throw in.malformed("names " + report.id() + " twice; send one report for each id");
            }
        }
        return reports;
    }

    private static JsonOutput writeReport(WorkReport report) {
        Outcome outcome = report.outcome();
        return new JsonOutput()
                .put("id", report.id().toString())
                .putIfSet("outcome", outcome == null ? null : JsonOutput.word(outcome))
                .putIfSet("result", PayloadJson.write(report.result()))
                .putIfSet("message", report.message())
                .putIfSet("permanent", report.isPermanent())
                .putIfSet("progress", report.progress())
                .putIfSet("stopping", report.isStopping())
                .putUnless("health", report.health(), Health.UNKNOWN, JsonOutput::word)
                .putIfSet("failing", report.isFailing());
    }

    private static WorkReport readReport(JsonInput in) {
        WorkReport.Builder report = WorkReport.builder(in.field("id").id());
        JsonInput stated = in.field("outcome");
        Outcome outcome = stated.isPresent() ? stated.constant(Outcome.values()) : null;
        JsonInput result = in.field("result");
        report.message(in.field("message").textOr(""))
                .permanent(in.field("permanent").flag());
        if (outcome == Outcome.SUCCEEDED && PayloadJson.isBrokenText(result)) {
            // The data of one task must not end its worker, and then the next one.
            report.outcome(Outcome.FAILED).permanent(true).message("its result " + PayloadJson.HALF_PAIR);
        } else {
            report.outcome(outcome).result(PayloadJson.read(result));
        }
        return report.progress(in.field("progress").textOr(""))
                .stopping(in.field("stopping").flag())
                .health(in.field("health").or(Health.UNKNOWN, health -> health.constant(Health.values())))
                .failing(in.field("failing").flag())
                .build();
    }
}
