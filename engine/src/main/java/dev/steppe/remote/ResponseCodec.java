package dev.steppe.remote;

import dev.steppe.api.SessionResponse;
import dev.steppe.api.Work;
import dev.steppe.api.WorkerResponse;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The JSON of a response. A field that it does not know is ignored, so that later releases can add some. Stateless. */
final class ResponseCodec {
    private ResponseCodec() {}

    static byte[] encode(SessionResponse response) {
        return new JsonOutput()
                .put("version", WorkerProtocol.VERSION)
                .put("status", JsonOutput.word(response.status()))
                .put("index", Long.toString(response.index()))
                .put("leaseMs", response.leaseMs())
                .put("stored", response.isStored())
                .put(
                        "start",
                        response.start().stream().map(ResponseCodec::writeWork).toList())
                .put(
                        "stop",
                        response.stop().stream().map(AllocationId::toString).toList())
                .putIfSet("unknown", response.unknown(), AllocationId::toString)
                .putIfSet("message", response.message())
                .bytes();
    }

    /** Throws {@link JsonInput.Malformed}. */
    static SessionResponse decode(byte[] bytes) {
        return JsonInput.parse(bytes, false).object(ResponseCodec::read);
    }

    private static SessionResponse read(JsonInput in) {
        WorkerProtocol.requireVersion(in);
        return SessionResponse.builder(in.field("status").constant(WorkerResponse.Status.values()))
                .index(in.field("index").digits())
                .leaseMs(millis(in.field("leaseMs")))
                .stored(in.field("stored").flag())
                .start(in.field("start").objects(ResponseCodec::readWork))
                .stop(in.field("stop").list(JsonInput::id))
                .unknown(in.field("unknown").list(JsonInput::id))
                .message(in.field("message").textOr(""))
                .build();
    }

    private static long millis(JsonInput in) {
        return in.whole(WorkerResponse.UNLIMITED);
    }

    private static JsonOutput writeWork(Work work) {
        return new JsonOutput()
                .put("id", work.id().toString())
                .put("name", work.name())
                .put("namespace", work.namespace())
                .put("fence", Long.toString(work.fence()))
                .put("attempt", work.attempt())
                .putIfSet("handler", work.handler())
                .putIfSet("input", PayloadJson.write(work.input()))
                .putIfSet("awaited", List.copyOf(work.awaited().entrySet()), ResponseCodec::writeAwaited)
                .putIfSet("ordinal", work.ordinal())
                .putIfSet("tasks", work.tasks(), ResponseCodec::writePart)
                .putIfSet("meta", work.meta())
                .putIfSet("held", writeHeld(work.held()))
                .putIfSet("service", work.isService())
                .putIfSet("minHealthyTimeMs", work.minHealthyTimeMs())
                .putIfSet("healthyDeadlineMs", work.healthyDeadlineMs())
                .putIfSet("lostAfterMs", work.lostAfterMs())
                .putIfSet("stopAfterMs", work.stopAfterMs());
    }

    private static Work readWork(JsonInput in) {
        return Work.builder(in.field("id").id(), in.field("name").text())
                .namespace(in.field("namespace").text())
                .fence(in.field("fence").digits())
                .attempt(in.field("attempt").count())
                .handler(in.field("handler").textOr(""))
                .input(PayloadJson.read(in.field("input")))
                .awaited(readAwaited(in.field("awaited")))
                .ordinal(in.field("ordinal").count())
                .tasks(in.field("tasks").objects(ResponseCodec::readPart))
                .meta(in.field("meta").map(JsonInput::text))
                .held(in.field("held").or(Held.NONE, held -> held.object(ResponseCodec::readHeld)))
                .service(in.field("service").flag())
                .minHealthyTimeMs(millis(in.field("minHealthyTimeMs")))
                .healthyDeadlineMs(millis(in.field("healthyDeadlineMs")))
                .lostAfterMs(millis(in.field("lostAfterMs")))
                .stopAfterMs(millis(in.field("stopAfterMs")))
                .build();
    }

    private static JsonOutput writeAwaited(Map.Entry<String, Opaque> task) {
        return new JsonOutput().put("name", task.getKey()).put("result", PayloadJson.write(task.getValue()));
    }

    private static Map<String, Opaque> readAwaited(JsonInput in) {
        Map<String, Opaque> results = new LinkedHashMap<>();
        in.objects(task -> Map.entry(task.field("name").text(), PayloadJson.read(task.field("result"))))
                .forEach(task -> results.put(task.getKey(), task.getValue()));
        return results;
    }

    private static JsonOutput writePart(Work.Part task) {
        return new JsonOutput()
                .put("name", task.name())
                .putIfSet("env", task.env())
                .putIfSet("meta", task.meta())
                .putIfSet("config", PayloadJson.write(task.config()));
    }

    private static Work.Part readPart(JsonInput in) {
        return Work.Part.of(
                in.field("name").text(),
                in.field("env").map(JsonInput::text),
                in.field("meta").map(JsonInput::text),
                PayloadJson.read(in.field("config")));
    }

    private static JsonOutput writeHeld(Held held) {
        return new JsonOutput()
                .putIfSet("devices", held.devices(), ResponseCodec::writeDevice)
                .putIfSet("ports", held.ports(), ResponseCodec::writePort)
                .putIfSet("cores", held.cores())
                .putIfSet("memoryMaxMb", held.memoryMaxMb())
                .putIfSet("amounts", held.amounts().toMap())
                .putIfSet("limits", held.limits().toMap());
    }

    private static Held readHeld(JsonInput in) {
        return new Held(
                in.field("ports").objects(ResponseCodec::readPort),
                in.field("cores").list(JsonInput::count),
                in.field("devices").objects(ResponseCodec::readDevice),
                in.field("memoryMaxMb").or(0, limit -> (int) limit.whole(-1, Integer.MAX_VALUE)),
                readAmounts(in.field("amounts")),
                readAmounts(in.field("limits")));
    }

    private static NamedAmounts readAmounts(JsonInput in) {
        return NamedAmounts.of(in.map(amount -> amount.whole(WorkerResponse.UNLIMITED)));
    }

    private static JsonOutput writeDevice(Held.Device device) {
        return new JsonOutput()
                .put("task", device.task())
                .put("group", device.group())
                .put("instances", device.instances())
                .putIfSet("thousandths", device.thousandths());
    }

    private static Held.Device readDevice(JsonInput in) {
        return new Held.Device(
                in.field("task").text(),
                in.field("group").text(),
                in.field("instances").list(JsonInput::text),
                in.field("thousandths").count());
    }

    private static JsonOutput writePort(Held.Port port) {
        return new JsonOutput()
                .put("label", port.label())
                .put("number", port.number())
                .putIfSet("to", port.to())
                .putIfSet("address", port.address())
                .putIfSet("shared", port.shared());
    }

    private static Held.Port readPort(JsonInput in) {
        return new Held.Port(
                in.field("label").text(),
                in.field("number").count(),
                in.field("to").or(0, to -> (int) to.whole(-1, Integer.MAX_VALUE)),
                in.field("address").textOr(""),
                in.field("shared").flag());
    }
}
